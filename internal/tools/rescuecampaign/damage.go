package rescuecampaign

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
)

const sector = 512

// A member is a trial's copy of a data directory, with what was done to it.
type member struct {
	dir       string
	original  string // the undamaged data directory
	earlier   string // an earlier copy of the database
	layout    *layout
	recording *recording
	undamaged string // the database before the damage

	databaseDamaged, logDamaged bool
	changed                     []extent // of the database
	flipped                     byte     // the mask, if the only change is one bit
}

// A damage changes a member's files, and says how.
type damage func(*member, *rand.Rand) (string, error)

var (
	oneMetaPage   = inDatabase(func(m *member, rng *rand.Rand, db []byte) string { return m.spoilMeta(rng, db, rng.IntN(2)) })
	bothMetaPages = inDatabase(func(m *member, rng *rand.Rand, db []byte) string {
		return m.spoilMeta(rng, db, 0) + ", " + m.spoilMeta(rng, db, 1)
	})
	zeroedPages  = inDatabase((*member).zeroPages)
	swappedPages = inDatabase((*member).swapPages)
	flippedBit   = inDatabase((*member).flipBit)

	pageDamages     = []damage{oneMetaPage, bothMetaPages, zeroedPages, swappedPages, stalePages, flippedBit, truncatedDatabase}
	databaseDamages = append(slices.Clone(pageDamages), missingDatabase)
	logDamages      = []damage{cutLog, cutLog, missingLog}
)

func anyOf(damages ...damage) damage {
	return func(m *member, rng *rand.Rand) (string, error) { return pick(rng, damages)(m, rng) }
}

func both(a, b damage) damage {
	return func(m *member, rng *rand.Rand) (string, error) {
		first, err := a(m, rng)
		if err != nil {
			return "", err
		}
		second, err := b(m, rng)
		return first + ", " + second, err
	}
}

func noDamage(*member, *rand.Rand) (string, error) { return "undamaged", nil }

func (m *member) rewriteDatabase(edit func(db []byte) []byte) error {
	path := filepath.Join(m.dir, databasePath)
	before, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	after := edit(slices.Clone(before))
	m.databaseDamaged, m.changed = true, m.layout.differences(before, after)
	return writeFile(path, after)
}

// inDatabase makes a damage of an edit in place.
func inDatabase(edit func(m *member, rng *rand.Rand, db []byte) string) damage {
	return func(m *member, rng *rand.Rand) (what string, err error) {
		err = m.rewriteDatabase(func(db []byte) []byte {
			what = edit(m, rng, db)
			return db
		})
		return what, err
	}
}

// target is a page, nine times in ten one of the tree.
func (m *member) target(rng *rand.Rand) int {
	if rng.IntN(10) == 0 {
		return 2 + rng.IntN(m.layout.pages-2)
	}
	return pick(rng, m.layout.used)
}

func howMany(rng *rand.Rand) int { return pick(rng, []int{1, 1, 2, 4, 8, 32}) }

func (m *member) spoilMeta(rng *rand.Rand, db []byte, id int) string {
	if page := m.layout.page(db, id); rng.IntN(2) == 0 {
		copy(page, randomBytes(rng, len(page)))
		return fmt.Sprintf("meta page %d overwritten", id)
	}
	clear(m.layout.page(db, id))
	return fmt.Sprintf("meta page %d zeroed", id)
}

func (m *member) zeroPages(rng *rand.Rand, db []byte) string {
	var ids []int
	first, adjacent := m.target(rng), rng.IntN(2) == 0
	for i := range howMany(rng) {
		id := m.target(rng)
		if adjacent {
			id = min(first+i, m.layout.pages-1)
		}
		clear(m.layout.page(db, id))
		ids = append(ids, id)
	}
	return fmt.Sprintf("pages %v zeroed", ids)
}

func (m *member) swapPages(rng *rand.Rand, db []byte) string {
	var pairs [][2]int
	for n := 1 + rng.IntN(3); len(pairs) < n; {
		i, j := m.target(rng), m.target(rng)
		if i == j {
			continue
		}
		a, b := m.layout.page(db, i), m.layout.page(db, j)
		saved := slices.Clone(a)
		copy(a, b)
		copy(b, saved)
		pairs = append(pairs, [2]int{i, j})
	}
	return fmt.Sprintf("pages %v swapped", pairs)
}

// flipBit aims half of the time at the first bytes of a page or of a record, where the
// structure is. Values would otherwise take nearly every hit.
func (m *member) flipBit(rng *rand.Rand, db []byte) string {
	id := m.target(rng)
	at := id*m.layout.pageSize + rng.IntN(max(1, len(trimZeros(m.layout.page(db, id)))))
	switch rng.IntN(4) {
	case 0:
		at = id*m.layout.pageSize + rng.IntN(64)
	case 1:
		r := pick(rng, m.layout.records)
		at = r.entry.start + rng.IntN(max(r.name.end, r.value.start)-r.entry.start)
	}
	m.flipped = 1 << rng.IntN(8)
	db[at] ^= m.flipped
	return fmt.Sprintf("bit %#02x of byte %d (page %d) flipped", m.flipped, at, at/m.layout.pageSize)
}

// stalePages are writes that the disk has lost.
func stalePages(m *member, rng *rand.Rand) (string, error) {
	old, err := os.ReadFile(m.earlier)
	if err != nil {
		return "", err
	}
	var ids []int
	err = m.rewriteDatabase(func(db []byte) []byte {
		old = append(old, make([]byte, max(0, len(db)-len(old)))...)
		ids = slices.DeleteFunc(slices.Clone(m.layout.used), func(id int) bool { return bytes.Equal(m.layout.page(db, id), m.layout.page(old, id)) })
		rng.Shuffle(len(ids), func(i, j int) { ids[i], ids[j] = ids[j], ids[i] })
		ids = ids[:min(len(ids), howMany(rng))]
		for _, id := range ids {
			copy(m.layout.page(db, id), m.layout.page(old, id))
		}
		return db
	})
	return fmt.Sprintf("pages %v stale", ids), err
}

func truncatedDatabase(m *member, rng *rand.Rand) (string, error) {
	size := pick(rng, m.layout.used) * m.layout.pageSize
	if rng.IntN(2) == 0 {
		size += rng.IntN(m.layout.pageSize)
	}
	return fmt.Sprintf("database truncated to %d bytes", size), m.rewriteDatabase(func(db []byte) []byte { return db[:size] })
}

func missingDatabase(m *member, _ *rand.Rand) (string, error) {
	m.databaseDamaged = true
	return "database removed", os.Remove(filepath.Join(m.dir, databasePath))
}

func missingLog(m *member, _ *rand.Rand) (string, error) {
	m.logDamaged = true
	return "log removed", os.RemoveAll(filepath.Join(m.dir, logPath))
}

// cutLog damages the last segment, half of the time near its end, or makes a hole in any.
func cutLog(m *member, rng *rand.Rand) (string, error) {
	names, how := segments(m.dir), rng.IntN(3)
	path := names[len(names)-1]
	if how == 0 {
		path = pick(rng, names)
	}
	log, err := os.ReadFile(path)
	if err != nil {
		return "", err
	}
	written := len(trimZeros(log))
	at := written - 1 - rng.IntN(min(written, pick(rng, []int{written, 64 << 10})))
	var what string
	switch how {
	case 0:
		at -= at % sector
		end := min(written, at+sector<<rng.IntN(8))
		clear(log[at:end])
		what = fmt.Sprintf("zeroed from byte %d to %d", at, end)
	case 1:
		at -= at % sector
		clear(log[at:])
		what = fmt.Sprintf("zeroed from byte %d on", at)
	default:
		log = log[:at]
		what = fmt.Sprintf("truncated at byte %d", at)
	}
	m.logDamaged = true
	return fmt.Sprintf("%s (%d bytes written) %s", filepath.Base(path), written, what), writeFile(path, log)
}
