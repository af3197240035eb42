package etcdstore

import (
	"cmp"
	"slices"
)

// Defragmented predicts the size of the database after a compaction at the newest revision and a
// defragmentation. It counts pages: records of a little more than half a page take twice their size.
func (s *Store) Defragmented() int64 {
	// etcd copies the records in order (server/storage/backend/backend.go, defragdb), and
	// bbolt splits them into leaves (node.go, splitIndex).
	const (
		pageHeader  = 16
		element     = 16 + 17 // its header, and the revision as its key
		minKeys     = 2
		fillPercent = 90
		fixedPages  = 8 // meta pages, the root and the free list
	)
	type placed struct{ rev, size int64 }
	live := make([]placed, 0, s.Live)
	for p := range s.table.part {
		t := &s.table.part[p]
		for i := range t.n {
			if e := t.at(i); !e.dead() {
				live = append(live, placed{e.main, int64(e.recLen) + element})
			}
		}
	}
	slices.SortFunc(live, func(a, b placed) int { return cmp.Or(cmp.Compare(a.rev, b.rev), cmp.Compare(a.size, b.size)) })
	page := max(s.Pages.PageSize, 1)
	size := fixedPages * page
	for len(live) > 0 {
		used, n := int64(pageHeader), 0
		for ; n < len(live) && (n < minKeys || used+live[n].size <= page*fillPercent/100); n++ {
			used += live[n].size
		}
		size += (used+page-1)/page*page + element*100/fillPercent // with its entry in a branch page
		live = live[n:]
	}
	for _, b := range s.Buckets {
		if b.Name != "key" {
			size += b.AllocSize
		}
	}
	return size
}
