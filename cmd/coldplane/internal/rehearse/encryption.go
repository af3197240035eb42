//go:build linux

package rehearse

import (
	"crypto/rand"
	"encoding/base64"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"sigs.k8s.io/yaml"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/internal/evidence/masked"
)

// An encryption is an EncryptionConfiguration that works inside the sandbox.
type encryption struct {
	text    []byte
	newKeys bool     // the input lacks its keys
	kms     []string // the names of the KMS providers that were replaced
	unknown bool     // there is no file, although the cluster may have one
}

// adaptEncryption replaces masked keys and KMS providers. A file that needs neither stays as it is, also an invalid one.
func adaptEncryption(text []byte) (e encryption) {
	doc := document(text)
	for _, group := range items(doc["resources"]) {
		for _, provider := range items(group["providers"]) {
			for _, settings := range provider {
				for _, key := range items(mapping(settings)["keys"]) {
					if secret, _ := key["secret"].(string); isMasked(secret) {
						key["secret"], e.newKeys = newSecret(), true
					}
				}
			}
			if provider["kms"] != nil {
				name, _ := mapping(provider["kms"])["name"].(string)
				e.kms = append(e.kms, name)
				delete(provider, "kms")
				// identity would read plain values, which the KMS provider refuses.
				provider["secretbox"] = map[string]any{"keys": []any{map[string]any{"name": "kms-stand-in", "secret": newSecret()}}}
			}
		}
	}
	if e.text = text; e.newKeys || e.kms != nil {
		e.text, _ = yaml.Marshal(doc) // it was read from YAML
	}
	return e
}

func isMasked(value string) bool {
	return strings.Contains(value, "REDACTED") || masked.Value(value) != value
}

func newSecret() string {
	return base64.StdEncoding.EncodeToString([]byte(rand.Text() + rand.Text())[:32])
}

// A lock is a reason of the rehearsal, and not of the input, for which a value cannot be decrypted.
type lock int

const (
	unlocked lock = iota
	scrubbed
	inKMS
	noKeys
	maskedKeys
)

func (e encryption) lockOf(f etcdstore.Format, isScrubbed bool) lock {
	switch {
	case f.Provider == "":
		return unlocked
	case isScrubbed:
		return scrubbed
	case f.Provider == "kms":
		if e.unknown || slices.Contains(e.kms, f.Key) || slices.ContainsFunc(e.kms, isMasked) {
			return inKMS
		}
	case e.unknown:
		return noKeys
	case e.newKeys:
		return maskedKeys
	}
	return unlocked
}

// locked tells of the values that were deleted from the copy for a lock.
type locked struct {
	counts   map[string]map[lock]int64 // by type
	revision int64                     // the first without them
}

// removeLocked deletes the values that have a lock. The others of their type stay, so that a fault in those is still found.
func (r *rehearsal) removeLocked(set *objects.Set, e encryption) (locked, error) {
	l := locked{counts: map[string]map[lock]int64{}}
	etcd, err := r.plainClient()
	if err != nil {
		return l, err
	}
	defer etcd.Close()
	isScrubbed := set.DB.Scrubbed()
	for _, t := range set.Types() {
		if !slices.ContainsFunc(t.Formats, func(f etcdstore.FormatStats) bool { return e.lockOf(f.Format, isScrubbed) != unlocked }) {
			continue
		}
		l.counts[t.Type] = map[lock]int64{}
		prefix := keysOf(set, t.Type)
		for from, more := prefix, true; more; {
			const maxOperations = 128 // of one transaction
			page, err := etcd.Get(r.ctx, from, clientv3.WithRange(clientv3.GetPrefixRangeEnd(prefix)), clientv3.WithLimit(maxOperations))
			if err != nil {
				return l, err
			}
			var deletes []clientv3.Op
			for _, kv := range page.Kvs {
				if why := e.lockOf(etcdstore.FormatOf(kv.Value), isScrubbed); why != unlocked {
					deletes = append(deletes, clientv3.OpDelete(string(kv.Key)))
					l.counts[t.Type][why]++
				}
				from = string(kv.Key) + "\x00"
			}
			done, err := etcd.Txn(r.ctx).Then(deletes...).Commit()
			if err != nil {
				return l, err
			}
			l.revision, more = done.Header.Revision, page.More
		}
	}
	return l, nil
}

// document returns the first mapping of a YAML or JSON file, or nil.
func document(text []byte) (doc map[string]any) {
	if yaml.Unmarshal(text, &doc) != nil {
		return nil // the program will say why
	}
	return doc
}

func mapping(v any) map[string]any {
	m, _ := v.(map[string]any)
	return m
}

// items returns the mappings of a list.
func items(v any) (out []map[string]any) {
	list, _ := v.([]any)
	for _, item := range list {
		if m := mapping(item); m != nil {
			out = append(out, m)
		}
	}
	return out
}

const keysAdvice = "Its encryption configuration needs every key that they were written with, and identity for those that are not encrypted."
