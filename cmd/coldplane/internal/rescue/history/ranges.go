package history

import (
	"slices"

	"coldplane/bundle/decode/walframe"
)

// A RangeDeletion is a request to delete the keys from Key up to End, as etcdctl del --prefix makes it.
type RangeDeletion struct {
	Key, End string // End is excluded; "\x00" is after all keys
	By       int64  // a revision by which it was applied
}

// UnaccountedDeletions returns the range deletions that may have removed keys of which not even the
// name is known. It reads the logs that lie beside a database. Gaps covers what another log can hide.
func (h *History) UnaccountedDeletions() (all []RangeDeletion, err error) {
	requests, seen := decoder{catalog: h.catalog}, map[uint64]bool{}
	for _, d := range h.databases {
		m := d.source()
		if m.log == nil || !h.Findings[m.number].Used {
			continue
		}
		for i := range m.log.entries {
			e := &m.log.entries[i]
			if e.kind == walframe.LeaseRevoke || !slices.ContainsFunc(h.opsOf(e), func(o op) bool { return o.kind == opDeleteMany }) || seen[e.hash] {
				continue
			}
			seen[e.hash] = true
			before, by := h.revisionsAround(m.log.entries, i)
			if h.lastGap(before) == 0 && h.lastGap(by) == 0 && h.complete.covers(before+1, by) {
				continue
			}
			request, err := requests.decode(e, nil)
			if err != nil {
				return nil, err
			}
			for w := range writes(request) {
				if end := w.delete.GetRangeEnd(); len(end) > 0 {
					all = append(all, RangeDeletion{string(w.delete.Key), string(end), by})
				}
			}
		}
	}
	return all, nil
}

// revisionsAround returns a revision from before an entry and one from after it, by the nearest puts.
func (h *History) revisionsAround(entries []entry, at int) (before, after int64) {
	const reach = 1000 // entries
	before = 1
	for i := at - 1; i >= max(at-reach, 0) && before == 1; i-- {
		before = max(before, h.revisionOfPut(&entries[i]))
	}
	var writing int64
	for i := at; i < min(at+reach, len(entries)) && entries[i].index-entries[at].index == uint64(i-at); i++ {
		if rev := h.revisionOfPut(&entries[i]); rev > before {
			return max(before, rev-1-writing), rev - 1
		} else if entries[i].mayWrite() {
			writing++
		}
	}
	return before, h.Latest()
}

// revisionOfPut returns the revision of the only record with an entry's key and value, or 0.
func (h *History) revisionOfPut(e *entry) (rev int64) {
	o, ok := h.single(e)
	if !ok || o.kind != opPut {
		return 0
	}
	for _, id := range h.of(o.key) {
		if r := &h.records[id]; r.hash == o.hash && !r.is(tombstone|doubtful) {
			if rev != 0 {
				return 0
			}
			rev = r.main
		}
	}
	return rev
}
