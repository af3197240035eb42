package dbcheck

import (
	"bytes"
	"cmp"
	"encoding/binary"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/evidence/etcdrecord"
)

// values is what the values of a file without a checksum show.
type values struct {
	overwritten      int
	firstOverwritten int64 // revision

	// A scrubbed copy of such a file has no mark, so its filler must tell.
	filled, plainSecrets int
	anyFiller            bool
}

func (p *pass) inspect(r record, offset int64) {
	p.countFiller(r.Key, r.Value)
	if etcdrecord.Malformed(r.Key, r.Value) || holdsOtherPage(r.Value, offset, p.file.PageSize()) {
		p.overwritten++
		p.firstOverwritten = cmp.Or(p.firstOverwritten, r.revision)
	}
}

// holdsOtherPage reports whether a page that a value runs over was zeroed, or replaced by a leaf or a branch.
// Values may hold any bytes, so zeros count only if they begin and end with a page.
func holdsOtherPage(value []byte, offset, pageSize int64) bool {
	const header, element = 16, 16
	le := binary.LittleEndian
	for at := pageSize - offset%pageSize; at+header+element <= int64(len(value)); at += pageSize {
		page := value[at:]
		if page[0] == 0 && value[at-1] != 0 {
			if rest := len(bytes.TrimLeft(page, "\x00")); rest == 0 || int64(len(page)-rest)%pageSize == 0 {
				return true
			}
		}
		// The first key lies right behind the elements. A leaf's element has its flags first.
		kind, count := int(le.Uint16(page[8:])), uint32(le.Uint16(page[10:]))
		if (kind == 1 || kind == 2) && count > 0 && le.Uint64(page) < 1<<32 && le.Uint32(page[header+4*(kind-1):]) == element*count {
			return true
		}
	}
	return false
}

func (v *values) countFiller(key, value []byte) {
	v.anyFiller = v.anyFiller || bytes.Contains(value, []byte("xxxx"))
	secret := bytes.Contains(key, []byte("/secrets/"))
	if !secret && !bytes.Contains(key, []byte("/configmaps/")) {
		return
	}
	const dataField = 2 // of both kinds
	filled, plain := false, false
	if prefix := kubevalue.EncryptionPrefix(value); prefix != nil {
		filled = bytes.HasSuffix(value, []byte("xxxxxxxxxxxx"))
		plain = !filled
	} else if e, ok := kubevalue.Unwrap(value); ok {
		for _, data := range kubevalue.MapEntries(e.Object, dataField) {
			if len(data) > 3 {
				filled, plain = filled || kubevalue.IsFiller(data) && data[len(data)-1] == 'x', true
			}
		}
	}
	if filled {
		v.filled++
	} else if plain && secret {
		v.plainSecrets++
	}
}

func (p *pass) looksScrubbed() bool {
	return p.filled > p.plainSecrets || p.anyFiller && p.walk.Clean() && p.freePagesZeroed()
}
