// Package space says what fills an etcd database, who wrote it, and how much room it needs.
// The rules, the recovery plan, the JSON report and `etcd top` all take their answer from here.
package space

import (
	"slices"
	"sync"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/report"
)

// A Usage is what one database holds.
type Usage struct {
	Size     int64
	Alarm    bool           // NOSPACE is set
	Filler   *report.Filler // nil for a database without records
	Workload *Workload      // of the filler's writer; nil if the database does not show it
	Demand
	Compaction Compaction
}

// Survey returns the usage of a database that was read. That can take another pass over the file,
// so it is computed only for those who ask, and once.
var Survey = &analyze.Fact[func(*etcddb.DB) *Usage]{
	Name: "space.survey", Scope: analyze.PerCluster, Ambient: true,
	Compute: func(c *analyze.Ctx) (func(*etcddb.DB) *Usage, error) {
		var known sync.Map
		return func(db *etcddb.DB) *Usage {
			get, _ := known.LoadOrStore(db, sync.OnceValue(func() *Usage {
				s, filler := db.Store, FillerOf(c, db)
				return &Usage{Size: s.Pages.DBSize, Alarm: alarmed(s), Filler: filler, Workload: workloadOf(objects.New(db), filler), Demand: demandOf(s), Compaction: CompactionOf(c, db)}
			}))
			return get.(func() *Usage)()
		}, nil
	},
}

// NearQuota is the share of its quota from which a database is nearly full.
const NearQuota = 0.8

// Full reports whether a database is full or nearly so. quota may be nil.
func Full(s *etcdstore.Store, quota *etcddb.Quota) bool {
	size := s.Pages.DBSize
	return alarmed(s) || quota != nil && !quota.Off && !quota.Outgrown(size) && float64(size) >= NearQuota*float64(quota.Bytes)
}

func alarmed(s *etcdstore.Store) bool {
	return slices.ContainsFunc(s.Alarms, func(a etcdstore.Alarm) bool { return a.Type == "NOSPACE" })
}
