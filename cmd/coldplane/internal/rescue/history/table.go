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
	replayed        // the log has shown that it did
	adopted         // only an older group has it
	accepted        // it is doubtful, but etcd has stored its value

	damaged = lost | suspect | malformed
)

func (r *record) is(f flags) bool { return r.flags&f != 0 }

// A catalog numbers the files, keys and ops of all sources.
type catalog struct {
	files     []io.ReaderAt
	owners    []int       // the number of each file's source
	sealed    uint64      // a bit for each file that is a snapshot with a matching checksum
	databases []*database // the first files
	names     []string    // by key
	ids       map[string]keyID
	order     []keyID // by name; see inOrder
	ops       []op
	decrypt   func(key string, value []byte) ([]byte, error)
}

// A table holds records by key.
type table struct {
	*catalog
	records  []record
	sorted   int          // so many records, those from databases, are in order of revision
	versions [][]recordID // by key, oldest first; see of
}

func (c *catalog) addFile(f io.ReaderAt, m *member) uint16 {
	c.files, c.owners = append(c.files, f), append(c.owners, m.number)
	return uint16(len(c.files) - 1)
}

// id returns the number of a key, and adds the key if it is new.
func (c *catalog) id(key []byte) keyID {
	id, ok := c.ids[string(key)]
	if !ok {
		name := string(key)
		id = keyID(len(c.names))
		c.ids[name], c.names = id, append(c.names, name)
	}
	return id
}

// inOrder returns all keys, sorted by name.
func (c *catalog) inOrder() []keyID {
	if len(c.order) < len(c.names) {
		for id := len(c.order); id < len(c.names); id++ {
			c.order = append(c.order, keyID(id))
		}
		slices.SortFunc(c.order, func(a, b keyID) int { return strings.Compare(c.names[a], c.names[b]) })
	}
	return c.order
}

// inRange returns the keys from key up to end. As in etcd's requests, no end means that key alone,
// and a zero byte all from it on.
func (c *catalog) inRange(key, end []byte) []keyID {
	if len(end) == 0 {
		return []keyID{c.id(key)}
	}
	all := c.inOrder()
	from := func(name string) int {
		return sort.Search(len(all), func(i int) bool { return c.names[all[i]] >= name })
	}
	if all = all[from(string(key)):]; string(end) == "\x00" {
		return all
	}
	return all[:from(string(end))]
}

// of returns the versions of a key, which may be newer than the table.
func (t *table) of(key keyID) []recordID {
	if int(key) >= len(t.versions) {
		return nil
	}
	return t.versions[key]
}

// upTo returns the versions of a key up to a revision.
func (t *table) upTo(key keyID, rev int64) []recordID {
	all := t.of(key)
	if n := len(all); n == 0 || t.records[all[n-1]].main <= rev {
		return all
	}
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
	t.versions = append(t.versions, make([][]recordID, len(t.names)-len(t.versions))...)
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
func (c *catalog) value(r *record, buf []byte) ([]byte, error) {
	buf = slices.Grow(buf[:0], int(r.size))[:r.size]
	if r.size == 0 {
		return buf, nil
	}
	if n, err := c.files[r.file].ReadAt(buf, r.offset); n < len(buf) {
		return nil, fmt.Errorf("reading revision %d: %w", r.main, err)
	}
	if xxhash.Sum64(buf) != r.hash {
		return nil, ErrChanged
	}
	return buf, nil
}
