package facts

import (
	"fmt"
	"math"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/objects"
	"coldplane/internal/model/kinedb"
	"coldplane/internal/model/space"
	"coldplane/report"
)

const (
	storeTypes = 40 // rows of a store's tables
	storeKeys  = 20
	storeNS    = 5
)

// Stores are the databases of all nodes as reports show them.
func Stores(e *analyze.Engine) []report.Store {
	var out []report.Store
	for _, n := range e.Set().All() {
		c := e.Ctx(n)
		if k, err := kinedb.OnNode.Get(c); err == nil {
			out = append(out, Store(k.DB, nil))
		}
		dbs, err := etcddb.OnNode.Get(c)
		if err != nil {
			continue
		}
		quota, _ := etcddb.QuotaOf.Get(c)
		said, _ := opinion.OnNode.Get(c)
		for _, db := range dbs {
			s := Store(db, quota)
			if survey, err := space.Survey.Get(c); err == nil && db.Store != nil && space.Full(db.Store, quota) {
				u := survey(db)
				if s.Filler = u.Filler; s.AfterDefrag != nil {
					s.AfterDefrag = new(u.Defragmented)
				}
			}
			o := said[db]
			s.BoltOpens = o.Bolt == opinion.Opens
			if o.Etcd != "" || o.Refused() != "" {
				s.Opinion = &report.Opinion{Starts: o.Refused() == "", Text: o.String(), Hash: o.Hash, Revision: o.HashRev}
			}
			out = append(out, s)
		}
	}
	return out
}

// Store is one database as reports show it; quota may be nil.
func Store(db *etcddb.DB, quota *etcddb.Quota) report.Store { return StoreRows(db, quota, 0) }

// StoreRows is Store with tables of at least so many rows, where there are as many.
func StoreRows(db *etcddb.DB, quota *etcddb.Quota, rows int) report.Store {
	r := report.Store{Node: db.File.Node.Name, Path: db.File.Path, Size: db.File.Size, Alarms: []report.Alarm{}, Types: []report.StoreType{}}
	s := db.Store
	if s == nil {
		r.Damage = db.Err.Error()
		return r
	}
	r.Size = s.Pages.DBSize
	if s.Chosen >= 0 {
		r.InUse = s.Pages.InUse // of a damaged database at least so much
	}
	r.Live, r.History, r.Tombstones, r.Keys = s.LiveRec, s.RecBytes-s.LiveRec, s.Tombstones, s.Live
	r.Revisions, r.Revision, r.Compacted = s.Records, s.MaxRev, s.Compacted()
	r.Version = s.Meta.StorageVersion
	if r.Version == "" {
		r.Version = s.Meta.ClusterVersion
	}
	if len(s.Members) == 1 {
		r.Member = s.Members[0].Name
	}
	if quota != nil && !db.Kine && !quota.Refuted(s) {
		q := quota.Bytes
		r.Quota, r.QuotaSource = &q, quota.Source
	}
	if db.Kine {
		r.Free = r.Size - r.InUse
	} else if s.PagesCounted() {
		r.Free = int64(s.Pages.Free) * s.Pages.PageSize
		// A compaction frees what its records fill; pages do not shrink with them, so
		// the share of live bytes is the estimate.
		after := s.Pages.InUse
		if s.RecBytes > 0 {
			after = int64(math.Round(float64(s.Pages.InUse) * float64(s.LiveRec) / float64(s.RecBytes)))
		}
		r.AfterComp, r.AfterDefrag = &after, &after
	}
	for _, a := range s.Alarms {
		r.Alarms = append(r.Alarms, report.Alarm{Member: etcdstore.MemberID(a.MemberID), Type: a.Type})
	}
	for i, t := range space.Types(s) {
		if i == max(storeTypes, rows) {
			break
		}
		row := report.StoreType{Type: t.Type, Live: t.LiveRec, History: t.History(), Objects: t.Live, Revisions: t.Records}
		for j, ns := range space.Namespaces(t) {
			if j == storeNS {
				break
			}
			row.Namespaces = append(row.Namespaces, report.StoreNamespace{Namespace: ns.Namespace, Live: ns.LiveRec, History: ns.History(), Objects: ns.Live})
		}
		r.Types = append(r.Types, row)
	}
	r.Largest, r.Hot = storeKeyRows(s.Largest, rows), storeKeyRows(s.Busiest, rows)
	r.Damage = DamageText(s)
	if last, ok := objects.New(db).LastWrite(); ok {
		r.LastWrite = &last.Time
	}
	return r
}

func storeKeyRows(list []etcdstore.KeyStats, rows int) (out []report.StoreKey) {
	for i, k := range list {
		if i == max(storeKeys, rows) {
			break
		}
		out = append(out, report.StoreKey{Key: k.Key, Size: k.Size, Revisions: k.Records, Bytes: k.RecBytes, Revision: k.Rev.Main, Deleted: !k.Live})
	}
	return out
}

// DamageText says in a line what is wrong with a store; "" when nothing is.
func DamageText(s *etcdstore.Store) string {
	n := len(s.Damage) + s.DamageDropped
	switch {
	case n > 0:
		d := s.Damage[0].String()
		if n > 1 {
			d += fmt.Sprintf(" (and %d more)", n-1)
		}
		if s.Salvaged > 0 {
			d += fmt.Sprintf(". %d records were recovered from unreferenced pages", s.Salvaged)
		}
		return d
	case s.MissingTotal > 0:
		return fmt.Sprintf("%d revisions after the last compaction are missing, beginning with %d", s.MissingTotal, s.Missing[0].From)
	case s.Undecoded+s.Strange > 0:
		return fmt.Sprintf("%d records are not in the format of etcd", s.Undecoded+s.Strange)
	case len(s.Problems) > 0:
		return s.Problems[0]
	}
	return ""
}
