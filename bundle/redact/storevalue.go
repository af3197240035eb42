package redact

import (
	"coldplane/bundle/decode/kubevalue"
)

// maxWhole is the largest element that is rewritten; of larger ones only the key
// stays. etcd's own limit for a request is 1.5 MiB.
const maxWhole = kubevalue.MaxValue + 64<<10

// element scrubs the key and the value of one element of a bucket in place. A defect
// at one element costs its value: it is overwritten whole, and counted.
func (s *storeScrub) element(bucket string, key, v []byte) {
	defer func() {
		if recover() != nil {
			kubevalue.FillText(v)
			s.defects.Add(1)
		}
	}()
	fits := bucketShapes[bucket]
	switch known := fits != nil && fits(key, v); {
	case known && bucket == "authUsers":
		// authpb.User: 1 name, 2 password, 3 roles, 4 options
		p := &kubevalue.Policy{Action: kubevalue.Descend, Fields: []*kubevalue.Policy{
			1: {Action: kubevalue.Keep}, 3: {Action: kubevalue.Keep}, 4: {Action: kubevalue.Keep}}}
		if kubevalue.ScrubMessage(v, p, kubevalue.Options{}) != nil {
			kubevalue.FillText(v)
		}
	case known:
		Check(v)
	case bucket != "key" && (schemaName.Match(key) || len(key) >= 15 && memberID(key)):
		kubevalue.FillText(v) // the key says what is damaged, or of a later etcd
	case keepRevision(key) && bucket == "key":
		s.record(key, v)
	default:
		kubevalue.FillText(v)
	}
}

// record scrubs the value of an element of the key bucket.
func (s *storeScrub) record(rev, b []byte) {
	key, value, ok := splitRecord(b, len(rev) == 18)
	if !ok {
		kubevalue.FillText(b)
		return
	}
	s.values.Scrub(key, value)
	scrubKey(key)
	if s.o.Scrubbed != nil {
		s.o.Scrubbed(rev, key, value)
	}
}

// scrubKey overwrites what is secret in a key.
func scrubKey(key []byte) {
	if kubevalue.IsBootstrapKey(key) {
		kubevalue.MaskBootstrapHash(key)
	}
	if !harmless(key) { // a name with the shape of a secret would raise the alarm
		find(key, true, func(start, end int, _ string) { maskApart(key[start:end]) })
	}
}

// ScrubRow overwrites in place the values of a key, and what is secret in the key
// itself. If the scrub of a value fails, all of that value is overwritten.
func (v *Values) ScrubRow(key []byte, values ...[]byte) {
	for _, value := range values {
		func() {
			defer func() {
				if recover() != nil {
					kubevalue.FillText(value)
				}
			}()
			v.Scrub(key, value)
		}()
	}
	scrubKey(key)
}
