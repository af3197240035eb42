package etcdview

import (
	"context"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/facts"
	"coldplane/analyze/objects"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/model/kinedb"
	"coldplane/report"
)

// A Database is the status of one database.
type Database struct {
	report.Store
	ConsistentIndex uint64            `json:"consistentIndex"`
	Term            uint64            `json:"term,omitempty"`
	ClusterVersion  string            `json:"clusterVersion,omitempty"`
	Finished        int64             `json:"finishedCompact"`
	Scheduled       int64             `json:"scheduledCompact"`
	PageSize        int64             `json:"pageSize"`
	Scrubbed        bool              `json:"scrubbed,omitempty"`   // its values were overwritten
	PagesCounted    bool              `json:"pagesCounted"`         // false: inUse is a lower bound, free is nothing
	Incomplete      bool              `json:"incomplete,omitempty"` // counts and the revision are lower bounds
	MetaLost        bool              `json:"metaLost,omitempty"`   // so are compaction, raft index and versions nothing
	Trailer         string            `json:"sha256"`
	Leases          int64             `json:"leases"`
	Auth            bool              `json:"authEnabled"`
	Faults          []string          `json:"faults,omitempty"`
	Hash            *etcdstore.KVHash `json:"kvHash,omitempty"`
	Opinion         *opinion.Opinion  `json:"secondOpinion,omitempty"`
	Kine            *kine.Info        `json:"kine,omitempty"` // of a SQLite datastore
}

// Status describes databases, and compares those of a cluster's members.
type Status struct {
	Databases  []Database            `json:"databases"`
	Comparison *etcdstore.Comparison `json:"comparison,omitempty"`
	Compared   []string              `json:"compared,omitempty"`
	Apart      bool                  `json:"memberListsDiffer,omitempty"` // of the compared
	Account    []Holding             `json:"account,omitempty"`
}

// StatusOf describes dbs, which are the Databases of eng.
func StatusOf(ctx context.Context, eng *analyze.Engine, dbs []*etcddb.DB) (Status, error) {
	out := Status{Databases: []Database{}, Account: holdingsOf(eng)}
	for _, d := range dbs {
		out.Databases = append(out.Databases, databaseOf(ctx, eng.Ctx(d.File.Node), d))
	}
	if list, names := onePerMember(eng); len(list) > 1 {
		c, err := etcdstore.Compare(ctx, list)
		if err != nil {
			return Status{}, err
		}
		out.Comparison, out.Compared = &c, names
		out.Apart = slices.ContainsFunc(list, func(s *etcdstore.Store) bool {
			return !slices.EqualFunc(s.Members, list[0].Members, func(a, b etcdstore.Member) bool { return a.ID == b.ID })
		})
	}
	return out, nil
}

func databaseOf(ctx context.Context, c *analyze.Ctx, d *etcddb.DB) Database {
	quota, _ := etcddb.QuotaOf.Get(c)
	x := Database{Store: facts.Store(d, quota)}
	if k, err := kinedb.OnNode.Get(c); err == nil && d.Kine {
		x.Kine, x.PageSize, x.Scrubbed = &k.Info, k.Info.PageSize, k.Info.Scrubbed
	} else if st := d.Store; st != nil {
		x.ConsistentIndex, x.Term, x.ClusterVersion = st.Meta.ConsistentIndex, st.Meta.Term, st.Meta.ClusterVersion
		x.Finished, x.Scheduled, x.PageSize = st.Finished, st.Scheduled, st.Pages.PageSize
		x.PagesCounted, x.Incomplete, x.MetaLost = st.PagesCounted(), !st.Whole(), !st.Meta.HasConsistentIndex
		x.Trailer, x.Leases, x.Auth = st.Trailer.String(), st.LeaseTotal, st.Auth.Enabled
		for _, dm := range st.Damage {
			x.Faults = append(x.Faults, dm.String())
		}
		x.Faults = append(x.Faults, st.Problems...)
		x.Scrubbed = d.Scrubbed()
		if h, err := st.HashKV(ctx, 0, -1); err == nil && !x.Scrubbed {
			x.Hash = &h
		}
		if said, err := opinion.OnNode.Get(c); err == nil {
			if o, asked := said[d]; asked {
				x.Opinion = &o
			}
		}
	}
	return x
}

// onePerMember picks one database per node, of one cluster: the same kube-system.
func onePerMember(eng *analyze.Engine) (list []*etcdstore.Store, names []string) {
	uid := ""
	for _, n := range eng.Set().All() {
		dbs, err := etcddb.OnNode.Get(eng.Ctx(n))
		if err != nil {
			continue
		}
		d := objects.Choose(dbs)
		if d == nil || d.Scrubbed() {
			continue
		}
		id := ""
		if ns, err := objects.New(d).Namespace("kube-system"); err == nil {
			id = string(ns.Value.UID)
		}
		if len(list) > 0 && id != uid {
			continue
		}
		uid = id
		list, names = append(list, d.Store), append(names, Name(d))
	}
	return list, names
}
