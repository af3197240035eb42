package main

import (
	"fmt"
	"io"
	"slices"

	"github.com/spf13/cobra"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/facts"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/kine"
	"coldplane/internal/kinedb"
	"coldplane/report"
)

func newEtcdStatus(e *env, g *globals) *cobra.Command {
	f := &storeFlags{}
	c := &cobra.Command{
		Use:   "status INPUT...",
		Short: "Show size, revision, alarms and damage, and compare members",
		Long: `Show each database's size, quota, revision, compaction, raft index and term,
alarms and damaged pages, and check the SHA-256 of a snapshot.

With databases from several members, compare their KV hashes and report the first
revision that differs. The hashes are computed at the highest revision that most
members share, with the same compaction. A database that shares no revision with
the others is not compared.

` + etcdExitHelp,
		Example: "  coldplane etcd status snapshot.db\n  coldplane etcd status cp1.tar.zst cp2.tar.zst cp3.tar.zst",
		Args:    cobra.MinimumNArgs(1),
		RunE:    func(c *cobra.Command, args []string) error { return runEtcdStatus(c, e, g, f, args) },
	}
	f.register(c, "text, wide, json")
	secondFlag(c.Flags(), &f.second)
	return c
}

// A dbStatus is one database in `etcd status`.
type dbStatus struct {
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

type etcdStatus struct {
	Databases  []dbStatus            `json:"databases"`
	Comparison *etcdstore.Comparison `json:"comparison,omitempty"`
	Compared   []string              `json:"compared,omitempty"`
	Apart      bool                  `json:"memberListsDiffer,omitempty"` // of the compared
}

func runEtcdStatus(c *cobra.Command, e *env, g *globals, f *storeFlags, inputs []string) error {
	s, err := openStores(c.Context(), e, g, f, inputs)
	if err != nil {
		return err
	}
	defer s.close()
	out := etcdStatus{Databases: []dbStatus{}}
	for _, d := range s.dbs {
		quota, _ := etcddb.QuotaOf.Get(s.eng.Ctx(d.File.Node))
		x := dbStatus{Store: facts.Store(d, quota)}
		if k, err := kinedb.OnNode.Get(s.eng.Ctx(d.File.Node)); err == nil && d.Kine {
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
			if h, err := st.HashKV(c.Context(), 0, -1); err == nil && !x.Scrubbed {
				x.Hash = &h
			}
			if said, err := opinion.OnNode.Get(s.eng.Ctx(d.File.Node)); err == nil {
				if o, asked := said[d]; asked {
					x.Opinion = &o
				}
			}
		}
		out.Databases = append(out.Databases, x)
	}
	if list, names := comparable(s); len(list) > 1 {
		cmp, err := etcdstore.Compare(c.Context(), list)
		if err != nil {
			return err
		}
		out.Comparison, out.Compared = &cmp, names
		out.Apart = slices.ContainsFunc(list, func(s *etcdstore.Store) bool {
			return !slices.EqualFunc(s.Members, list[0].Members, func(a, b etcdstore.Member) bool { return a.ID == b.ID })
		})
	}
	return allInputs(s.set, f.print(e, out, func(w io.Writer) { statusText(w, out) }))
}

// comparable picks one database per node, of one cluster: the same kube-system.
func comparable(s *stores) (list []*etcdstore.Store, names []string) {
	uid := ""
	for _, n := range s.set.All() {
		dbs, err := etcddb.OnNode.Get(s.eng.Ctx(n))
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
		list, names = append(list, d.Store), append(names, dbName(d))
	}
	return list, names
}

func compactedText(d dbStatus) string {
	switch {
	case d.Compacted == 0 && d.MetaLost:
		return "compaction unknown"
	case d.Compacted == 0:
		return "never compacted"
	case d.Scheduled > d.Finished:
		return fmt.Sprintf("compacted at %d; the compaction at %d did not finish", max(d.Finished, 0), d.Scheduled)
	}
	return fmt.Sprintf("compacted at %d", d.Compacted)
}

func statusText(w io.Writer, out etcdStatus) {
	size := bundle.FormatBytes
	line := func(name string, format string, a ...any) { row(w, "  "+name, fmt.Sprintf(format, a...)) }
	for _, d := range out.Databases {
		row(w, nameOf(d.Node, d.Path))
		if d.Kine != nil {
			kineStatusText(line, d)
			continue
		}
		if d.PageSize == 0 {
			line("damage", "%s", d.Damage)
			continue
		}
		quota := "quota unknown"
		if slices.ContainsFunc(d.Alarms, func(a report.Alarm) bool { return a.Type == "NOSPACE" }) {
			quota += " (exceeded)"
		}
		if d.Quota != nil {
			quota = fmt.Sprintf("quota %s (%s)", size(*d.Quota), d.QuotaSource)
			if *d.Quota > 0 {
				quota = fmt.Sprintf("%.0f%% of ", 100*float64(d.Size)/float64(*d.Quota)) + quota
			}
		}
		line("size", "%s, %s", size(d.Size), quota)
		switch {
		case d.PagesCounted:
			line("in use", "%s; %s reclaimable by defragmentation; page size %d", size(d.InUse), size(d.Free), d.PageSize)
		case d.InUse > 0:
			line("in use", "at least %s (damaged pages prevent a full count); page size %d", size(d.InUse), d.PageSize)
		default:
			line("in use", "unknown (no valid meta page); page size %d", d.PageSize)
		}
		least := ""
		if d.Incomplete {
			least = "at least "
		}
		line("content", "%s%s, %s; history %s in %s (%s); %s", least, counted(d.Keys, "live key"), size(d.Live), size(d.History),
			counted(d.Revisions-d.Keys, "record"), counted(d.Tombstones, "tombstone"), counted(d.Leases, "lease"))
		line("revision", "%s%d, %s", least, d.Revision, compactedText(d))
		switch {
		case d.MetaLost:
			line("raft", "unknown")
		case d.Term > 0:
			line("raft", "index %d, term %d", d.ConsistentIndex, d.Term)
		default:
			line("raft", "index %d", d.ConsistentIndex) // 3.4 stores no term
		}
		if d.Version+d.ClusterVersion != "" {
			line("version", "storage %s, cluster %s", d.Version, d.ClusterVersion)
		}
		if d.LastWrite != nil {
			line("last write", "%s", bundle.FormatTime(*d.LastWrite))
		}
		line("sha256", "%s", d.Trailer)
		if d.Hash != nil {
			line("KV hash", "%d at revision %d, compacted at %d", d.Hash.Hash, d.Hash.Rev, d.Hash.CompactRev)
		}
		if d.Scrubbed {
			line("KV hash", "unknown (scrubbed copy). coldplane analyze compares the hashes recorded during collection.")
		}
		if d.Opinion != nil {
			line("etcd check", "%s", *d.Opinion)
		}
		if d.Auth {
			line("auth", "enabled")
		}
		for _, a := range d.Alarms {
			line("ALARM", "%s of member %s", a.Type, a.Member)
		}
		if d.Damage == "" {
			line("pages", "no damage")
		}
		for i, x := range d.Faults {
			if i == 20 {
				line("DAMAGE", "and %d more (-o json lists them)", len(d.Faults)-i)
				break
			}
			line("DAMAGE", "%s", x)
		}
	}
	c := out.Comparison
	if c == nil {
		return
	}
	if !c.Comparable {
		row(w, "comparison")
	} else {
		row(w, fmt.Sprintf("comparison at revision %d, compacted at %d", c.Rev, c.CompactRev))
	}
	left := 0
	for i, n := range out.Compared {
		if c.Excluded[i] != "" {
			left++
			line(n, "not comparable: %s", c.Excluded[i])
			continue
		}
		line(n, "hash %d", c.Hashes[i])
	}
	who := "the members"
	if left > 0 {
		who = fmt.Sprintf("%d of %d members", len(out.Compared)-left, len(out.Compared))
	}
	switch {
	case !c.Comparable:
		line("result", "unknown (no two databases are comparable)")
	case c.Same:
		line("result", "%s agree", who)
	case c.FirstRev > 0:
		line("result", "%s DIFFER, first at revision %d", who, c.FirstRev)
	default:
		line("result", "%s DIFFER in their hashes, but no differing record was found", who)
	}
	if out.Apart {
		line("", "The member lists differ, so these may be different clusters. See coldplane etcd members.")
	}
	for i, x := range c.Differences {
		if i == 20 {
			line("", "and more")
			break
		}
		line(fmt.Sprintf("rev %d", x.Rev.Main), "%s: %s (A %s, B %s)", x.Key, x.Kind, out.Compared[x.A], out.Compared[x.B])
	}
}
