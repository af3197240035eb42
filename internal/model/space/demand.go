package space

import (
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
)

// Percentages of the quota. New writes of a tenth of it can take a fifth in pages.
const (
	planned = 65 // the most that the current objects may take
	// Accepted is the most that a database may take after a repair.
	Accepted = 75
)

// spareValues is the least headroom in values of the largest size. Each commit copies a leaf
// of up to four values, and the old copies are not free at once.
const spareValues = 16

// A Demand is the room that the current objects of a database take.
type Demand struct {
	Defragmented int64 // the size after a compaction and a defragmentation
	Largest      int64 // value
}

func demandOf(s *etcdstore.Store) Demand {
	d := Demand{Defragmented: s.Defragmented()}
	if !s.PagesCounted() { // what cannot be read may all be live
		d.Defragmented = max(d.Defragmented, s.Pages.DBSize)
	}
	if len(s.Largest) > 0 {
		d.Largest = s.Largest[0].Size
	}
	return d
}

// LeastQuota is the smallest quota that leaves headroom.
func (d Demand) LeastQuota() int64 {
	return max(d.Defragmented*100/planned, d.Defragmented+spareValues*d.Largest)
}

// Quota returns the quota to have in place of one. Controllers that catch up may rewrite every
// object, so it keeps one that holds them twice, and else takes a multiple that holds them three
// times. ok is false if etcd's recommended maximum is below LeastQuota.
func (d Demand) Quota(now int64) (quota int64, ok bool) {
	if quota = max(now, 1); quota < etcddb.MaxQuota && quota < max(d.LeastQuota(), 2*d.Defragmented) {
		wanted := max(d.LeastQuota(), 3*d.Defragmented)
		quota = min((wanted+quota-1)/quota*quota, etcddb.MaxQuota)
	}
	return quota, quota >= d.LeastQuota()
}

// Fits reports whether a quota can stay.
func (d Demand) Fits(quota int64) bool {
	wanted, ok := d.Quota(quota)
	return ok && wanted == quota
}

// Roomy reports that a database is as far below a quota as a repair would leave it.
func Roomy(size, quota int64) bool { return quota > 0 && size <= quota/100*planned }

// Shrunk reports that a database has been compacted and defragmented, so that doing it again would free little.
func Shrunk(s *etcdstore.Store) bool {
	return s.PagesCounted() && s.Compacted() > 0 && 10*s.Defragmented() >= 9*s.Pages.DBSize
}
