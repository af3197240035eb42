package rescuecampaign

import (
	"os"
	"path/filepath"
	"slices"
)

// excuse reports whether a wrong key is the one exception: the damage stayed inside its record,
// the report calls it unconfirmed, and the inputs hold no second copy. If only the last
// condition fails, it says where the copy is.
func (h *hearing) excuse(key string) (excused bool, secondCopy string, err error) {
	if h.complete() {
		return false, "", nil
	}
	for _, m := range h.members {
		for _, r := range m.layout.records {
			if h.changedInside(m, r, key) || h.renamed(m, r, key) {
				secondCopy, err = h.secondCopy(m, r)
				return secondCopy == "" && err == nil, secondCopy, err
			}
		}
	}
	return false, "", nil
}

// tie reports whether a key is rightly uncertain: one copy of its record is damaged, and no
// undamaged log holds its write. Copies do not vote.
func (h *hearing) tie(k reportedKey) bool {
	if k.State != "uncertain" || k.Reason != "copies-differ" {
		return false
	}
	hasLog := slices.ContainsFunc(h.members, func(m *member) bool { return !m.logDamaged })
	for _, m := range h.members {
		for _, r := range m.layout.records {
			damaged := r.key == k.Key && r.revision == h.truth[k.Key].Revision && slices.ContainsFunc(m.changed, r.entry.overlaps)
			if (damaged || h.renamed(m, r, k.Key)) && (!hasLog || r.revision <= h.recording.LogFrom) {
				return true
			}
		}
	}
	return false
}

// changedInside reports whether r is the key's true record and is served with only its content changed.
func (h *hearing) changedInside(m *member, r storedRecord, key string) bool {
	want := h.truth[key]
	got, served := h.served.Keys[key]
	if !served || h.listed[key].Confirmed || r.key != key || r.revision != want.Revision || got.Revision != want.Revision || got.Length != want.Length {
		return false
	}
	return slices.ContainsFunc(m.changed, r.message.overlaps) &&
		!slices.ContainsFunc(m.changed, func(e extent) bool { return r.message.overlaps(e) && !r.message.contains(e) })
}

// renamed reports whether one flipped bit has moved r from or to the key.
func (h *hearing) renamed(m *member, r storedRecord, key string) bool {
	if m.flipped == 0 || !r.name.contains(m.changed[0]) {
		return false
	}
	name := []byte(r.key)
	name[m.changed[0].start-r.name.start] ^= m.flipped
	other := asInJSON(string(name))
	return (key == r.key || key == other) && !h.listed[other].Confirmed
}

// secondCopy finds the undamaged record on any page of a database or snapshot, or its write in a log.
func (h *hearing) secondCopy(m *member, r storedRecord) (string, error) {
	db, err := os.ReadFile(filepath.Join(m.original, databasePath))
	if err != nil {
		return "", err
	}
	if r.revision > h.recording.LogFrom {
		for _, other := range h.members {
			if !other.logDamaged {
				return filepath.Join(other.dir, logPath), nil
			}
		}
	}
	return search(h.inputs(), func(path string) []byte {
		if filepath.Ext(path) != ".wal" {
			return db[r.entry.start:r.entry.end]
		}
		if r.value.end-r.value.start < minUnique {
			return nil
		}
		return db[r.value.start:r.value.end]
	})
}

// minUnique is less than the size of any object. Shorter values, such as a revision, can occur by chance.
const minUnique = 64
