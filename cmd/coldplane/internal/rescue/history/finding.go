package history

import (
	"fmt"
	"slices"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/evidence/dbcheck"
)

// A Finding is the state of one source, and what became of it.
type Finding struct {
	Source   string `json:"name"`
	Database string `json:"database"`
	Log      string `json:"log,omitempty"`
	// Used says that some of it is in the history.
	Used bool `json:"used"`
	// Altered says that it is a snapshot whose pages are valid and whose checksum does not match, so any value may be wrong.
	Altered bool `json:"altered,omitempty"`
	// Notes name its other files, and those that are not used or only in part, with the reason.
	Notes []string `json:"notes,omitempty"`
	// Dropped are the keys that it got after its last write that the newer sources share, and that those
	// lack. They were deleted, unless it is from another history.
	Dropped []string `json:"droppedKeys,omitempty"`
}

// Missing is the finding for a database or log that a data directory lacks.
const Missing = "missing"

func (s *side) finding(m *member) Finding {
	f := Finding{Source: m.Name, Database: Missing, Log: m.describeLog()}
	for _, d := range m.databases {
		f.Altered = f.Altered || d.state == dbcheck.Modified
		if d.Name == "" {
			f.Database = s.describeDatabase(d)
		} else {
			f.Notes = append(f.Notes, d.Name+": "+s.describeDatabase(d))
		}
	}
	for _, p := range m.parts() {
		o, note := s.olderWith(p), ""
		switch {
		case s.has(p):
			f.Used = true
			continue
		case o == nil:
			note = "not used, because it is from another history"
		case o.rival != nil:
			note = "not used, because it contradicts " + o.rival.parts[0].source().Name
		case len(o.records) == 0:
			note = "not used, because it holds no write"
		case o.shared == 0:
			f.Used, note = true, "shares no write with the newer sources, so it can add only uncertain keys"
		default:
			f.Used, note = true, fmt.Sprintf("agrees with the newer sources up to revision %d. No log joins them, so it can add only uncertain keys", o.shared)
		}
		if o != nil && p == o.parts[0] {
			f.Dropped = append(f.Dropped, s.dropped(o)...)
		}
		f.Notes = append(f.Notes, p.label()+": "+note)
	}
	f.Notes = append(f.Notes, m.Unread...)
	return f
}

func (s *side) dropped(o *olderGroup) (keys []string) {
	for k := range o.At(o.Latest()) {
		if _, listed := s.KeyAt(k.Key, s.Latest()); !listed && k.State == Certain && k.Revision > o.shared {
			keys = append(keys, kubevalue.PrintableKey([]byte(k.Key)))
		}
	}
	return keys
}

func (s *side) describeDatabase(d *database) string {
	switch {
	case d.Size() == 0:
		return "empty"
	case len(d.trees) == 0:
		return fmt.Sprintf("no usable root page, %d records found on its pages", d.carved)
	}
	t, state := d.alone.trees[0], states[d.state]
	if i := slices.IndexFunc(s.trees, func(o *tree) bool { return o.bit == t.bit }); i >= 0 {
		t = s.trees[i] // other sources may have shown more
	}
	switch {
	case !d.state.Possible():
	case s.corrected&(1<<d.file) != 0:
		state = "damaged records, which only the log shows"
	case !t.whole() && !t.former:
		state = "outdated pages, which only other copies of its records show"
	}
	return fmt.Sprintf("revision %d, %s", t.revision(), state)
}

var states = map[dbcheck.Restorability]string{
	dbcheck.Damaged:      "damaged pages",
	dbcheck.Truncated:    "damaged pages, the file is truncated",
	dbcheck.Unfinished:   "damaged root page",
	dbcheck.Torn:         "damaged, some pages are out of date",
	dbcheck.Modified:     "wrong checksum",
	dbcheck.Restorable:   "checksum matches",
	dbcheck.RawCopy:      "no damage found",
	dbcheck.BadTrailer:   "no damage found, but no usable checksum",
	dbcheck.MetaPageLost: "one meta page is lost",
}

func (m *member) describeLog() string {
	l := m.log
	switch {
	case l == nil && hasChecksum(m.Database):
		return ""
	case l == nil:
		return Missing
	case len(l.entries) == 0:
		return "no entries"
	}
	first, last := l.entries[0].index, l.entries[len(l.entries)-1].index
	s := fmt.Sprintf("entries %d to %d", first, last)
	switch lacking := last - first + 1 - uint64(len(l.entries)); {
	case l.Breaks > 0:
		return s + ", damaged"
	case l.Torn != nil:
		return s + ", the last record is torn"
	case !l.endsWhole():
		return s + ", cut short"
	case lacking > 0:
		return s + fmt.Sprintf(", with a snapshot in the place of %d", lacking)
	}
	return s
}
