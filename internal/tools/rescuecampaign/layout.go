package rescuecampaign

import (
	"bytes"
	"encoding/binary"
	"reflect"

	bolt "go.etcd.io/bbolt"
	"google.golang.org/protobuf/encoding/protowire"
)

// An extent is the bytes of a file from start up to end.
type extent struct{ start, end int }

func (e extent) overlaps(o extent) bool { return e.start < o.end && o.start < e.end }
func (e extent) contains(o extent) bool { return e.start <= o.start && o.end <= e.end }

// A layout says where things are in an undamaged database, according to bbolt.
type layout struct {
	pageSize int
	pages    int   // up to the high-water mark
	used     []int // the pages of the tree
	records  []storedRecord
}

// A storedRecord is an entry of the bucket "key".
type storedRecord struct {
	key      string
	revision int64
	entry    extent // bbolt's key and value
	message  extent // bbolt's value, an mvccpb.KeyValue
	name     extent // the message's key
	value    extent // the message's value; empty in a tombstone
}

func readLayout(path string) (*layout, error) {
	db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true, PreLoadFreelist: true})
	if err != nil {
		return nil, err
	}
	defer db.Close()
	l := &layout{pageSize: db.Info().PageSize}
	return l, db.View(func(tx *bolt.Tx) error {
		l.pages = int(tx.Size()) / l.pageSize
		for id := 2; id < l.pages; id++ {
			page, err := tx.Page(id)
			if err != nil {
				return err
			}
			if page.Type == "free" {
				continue
			}
			for i := range page.OverflowCount + 1 {
				l.used = append(l.used, id+i)
			}
			id += page.OverflowCount
		}
		// bbolt returns slices of its map of the file.
		locate := func(b []byte) extent {
			start := int(reflect.ValueOf(b).Pointer() - db.Info().Data)
			return extent{start, start + len(b)}
		}
		return tx.Bucket([]byte("key")).ForEach(func(k, v []byte) error {
			r := storedRecord{revision: int64(binary.BigEndian.Uint64(k)), entry: extent{locate(k).start, locate(v).end}, message: locate(v)}
			if name := field(v, 1); len(name) > 0 {
				r.key, r.name = string(name), locate(name)
			}
			if value := field(v, 5); len(value) > 0 {
				r.value = locate(value)
			}
			l.records = append(l.records, r)
			return nil
		})
	})
}

// field returns a field of bytes as a part of its message, which generated code would copy.
func field(message []byte, want protowire.Number) []byte {
	for len(message) > 0 {
		number, kind, n := protowire.ConsumeField(message)
		if n < 0 {
			return nil
		}
		if number == want && kind == protowire.BytesType {
			content, _ := protowire.ConsumeBytes(message[protowire.SizeTag(number):])
			return content
		}
		message = message[n:]
	}
	return nil
}

func (l *layout) page(file []byte, id int) []byte { return file[id*l.pageSize : (id+1)*l.pageSize] }

// differences has, for each page that differs, the extent from its first to its last changed byte.
// The end of a truncated file is one extent.
func (l *layout) differences(before, after []byte) (changed []extent) {
	for id := range len(after) / l.pageSize {
		a, b := l.page(before, id), l.page(after, id)
		if bytes.Equal(a, b) {
			continue
		}
		first, last := 0, l.pageSize-1
		for a[first] == b[first] {
			first++
		}
		for a[last] == b[last] {
			last--
		}
		changed = append(changed, extent{id*l.pageSize + first, id*l.pageSize + last + 1})
	}
	if len(after) < len(before) {
		changed = append(changed, extent{len(after), len(before)})
	}
	return changed
}
