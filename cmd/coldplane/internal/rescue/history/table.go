package history

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"slices"
	"sort"
	"strings"

	"github.com/cespare/xxhash/v2"
)

type (
	keyID    uint32
	recordID uint32
)

// A record is one version of a key. Its value stays in a file.
type record struct {
	main, created, version, lease int64
	offset                        int64  // of the value
	hash                          uint64 // of the value
	trees                         uint64 // a bit for each tree that has it
	until                         int64  // the log shows that its key did not change up to this revision
	key                           keyID
	sub, size                     uint32
	file                          uint16
	flags                         flags
}

type flags uint16

const (
	tombstone flags = 1 << iota
	carved          // found only on pages that no tree reaches
	logged          // its value is in a log
	confirmed       // a checksum or a second copy covers its value
	lost            // its value is gone or overwritten
	suspect         // its value has a sector of zeros
	malformed       // its value is not an object that Kubernetes can decode
	disputed        // another copy differs, and nothing decides
	doubtful        // it is from an entry whose outcome or revision is not known
	inferred        // created and version are not known
	pinned          // an entry of the log wrote this value
	dropped         // the log has shown that it never existed

	damaged = lost | suspect | malformed
)

func (r *record) is(f flags) bool { return r.flags&f != 0 }

// A table holds records by key.
type table struct {
	files    []io.ReaderAt
	names    []string // by key
	ids      map[string]keyID
	records  []record
	sorted   int          // so many records, those from databases, are in order of revision
	versions [][]recordID // by key, oldest first
	order    []keyID      // by name; see inOrder
}

func newTable() table { return table{ids: map[string]keyID{}} }

func (t *table) addFile(f io.ReaderAt) uint16 {
	t.files = append(t.files, f)
	return uint16(len(t.files) - 1)
}

// id returns the number of a key, and adds the key if it is new.
func (t *table) id(key []byte) keyID {
	id, ok := t.ids[string(key)]
	if !ok {
		name := string(key)
		id = keyID(len(t.names))
		t.ids[name], t.names, t.versions = id, append(t.names, name), append(t.versions, nil)
	}
	return id
}

// inOrder returns all keys, sorted by name.
func (t *table) inOrder() []keyID {
	if len(t.order) < len(t.names) {
		for id := len(t.order); id < len(t.names); id++ {
			t.order = append(t.order, keyID(id))
		}
		slices.SortFunc(t.order, func(a, b keyID) int { return strings.Compare(t.names[a], t.names[b]) })
	}
	return t.order
}

// inRange returns the keys from key up to end. As in etcd's requests, no end means that key alone,
// and a zero byte all from it on.
func (t *table) inRange(key, end []byte) []keyID {
	if len(end) == 0 {
		return []keyID{t.id(key)}
	}
	all := t.inOrder()
	from := func(name string) int {
		return sort.Search(len(all), func(i int) bool { return t.names[all[i]] >= name })
	}
	if all = all[from(string(key)):]; string(end) == "\x00" {
		return all
	}
	return all[:from(string(end))]
}

// upTo returns the versions of a key up to a revision.
func (t *table) upTo(key keyID, rev int64) []recordID {
	all := t.versions[key]
	return all[:sort.Search(len(all), func(i int) bool { return t.records[all[i]].main > rev })]
}

// newest returns the last record of a key up to a revision, or nil. It is valid until the next insert.
func (t *table) newest(key keyID, rev int64) *record {
	if all := t.upTo(key, rev); len(all) > 0 {
		return &t.records[all[len(all)-1]]
	}
	return nil
}

func (t *table) insert(r record) {
	t.versions[r.key] = slices.Insert(t.versions[r.key], len(t.upTo(r.key, r.main)), recordID(len(t.records)))
	t.records = append(t.records, r)
}

// storedAt returns the records that databases have of a revision, and the ID of the first.
func (t *table) storedAt(main int64) ([]record, recordID) {
	i, _ := slices.BinarySearchFunc(t.records[:t.sorted], main, func(r record, main int64) int { return cmp.Compare(r.main, main) })
	j := i
	for j < t.sorted && t.records[j].main == main {
		j++
	}
	return t.records[i:j], recordID(i)
}

// ErrChanged means that an input is no longer what was read at first.
var ErrChanged = errors.New("an input changed while it was read")

// value reads the value of a record into buf, if that is large enough.
func (t *table) value(r *record, buf []byte) ([]byte, error) {
	buf = slices.Grow(buf[:0], int(r.size))[:r.size]
	if r.size == 0 {
		return buf, nil
	}
	if n, err := t.files[r.file].ReadAt(buf, r.offset); n < len(buf) {
		return nil, fmt.Errorf("reading revision %d: %w", r.main, err)
	}
	if xxhash.Sum64(buf) != r.hash {
		return nil, ErrChanged
	}
	return buf, nil
}
