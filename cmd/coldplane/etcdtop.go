package main

import (
	"fmt"
	"io"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/report"
)

func newEtcdTop(e *env, g *globals) *cobra.Command {
	f := &storeFlags{}
	c := &cobra.Command{
		Use:   "top INPUT...",
		Short: "Show space usage by resource type, namespace and key",
		Long: `Show what uses the space in each database: bytes and objects by resource type and
namespace (current and history), the largest objects and the most written keys.

` + etcdExitHelp,
		Example: "  coldplane etcd top snapshot.db\n  coldplane etcd top /var/lib/etcd -n 50",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			s, err := openStores(c.Context(), e, g, f, args)
			if err != nil {
				return err
			}
			defer s.close()
			if err := s.readable(); err != nil {
				return err
			}
			var out []report.Store
			for _, d := range s.dbs {
				out = append(out, facts.StoreRows(d, nil, f.rows))
			}
			return allInputs(s.set, f.print(e, out, func(w io.Writer) {
				for _, st := range out {
					topText(w, st, f.rows)
				}
			}))
		},
	}
	f.register(c, "text, wide, json")
	f.rowsFlag(c)
	return c
}

func topText(w io.Writer, s report.Store, n int) {
	least := ""
	if s.Damage != "" {
		least = "at least "
	}
	size := bundle.FormatBytes
	inUse := ""
	if s.InUse > 0 {
		inUse = least + size(s.InUse) + " in use, "
	}
	row(w, fmt.Sprintf("%s: %s, %s%s%s, revision %d", nameOf(s.Node, s.Path), size(s.Size), inUse, least, counted(s.Keys, "live key"), s.Revision))
	if s.Damage != "" {
		row(w, "DAMAGE: "+s.Damage)
	}
	sortBy(s.Types, func(a, b report.StoreType) bool { return a.Live+a.History > b.Live+b.History }) // as SHARE
	row(w, "TYPE", "OBJECTS", "LIVE", "REVISIONS", "HISTORY", "SHARE", "LARGEST NAMESPACE")
	for i, t := range s.Types {
		if i == n {
			break
		}
		ns := ""
		if len(t.Namespaces) > 0 && t.Namespaces[0].Namespace != "" {
			ns = fmt.Sprintf("%s (%s, %s)", t.Namespaces[0].Namespace, counted(t.Namespaces[0].Objects, "object"), size(t.Namespaces[0].Live))
		}
		row(w, t.Type, t.Objects, size(t.Live), t.Revisions, size(t.History), share(t.Live+t.History, s.Live+s.History), ns)
	}
	if left := len(s.Types) - n; left > 0 {
		row(w, fmt.Sprintf("and %d more (show all with -n %d)", left, len(s.Types)))
	}
	row(w, "")
	row(w, "LARGEST", "SIZE", "REVISIONS", "TOTAL SIZE")
	for i, k := range s.Largest {
		if i == n {
			break
		}
		row(w, k.Key, size(k.Size), k.Revisions, size(k.Bytes))
	}
	row(w, "")
	row(w, "MOST WRITTEN", "REVISIONS", "TOTAL SIZE", "STATE")
	for i, k := range s.Hot {
		if i == n || k.Revisions < 2 {
			break
		}
		state := "live"
		if k.Deleted {
			state = "deleted"
		}
		row(w, k.Key, k.Revisions, size(k.Bytes), state)
	}
	row(w, "")
}

// share is a part of a whole in percent.
func share(part, whole int64) string {
	if whole <= 0 {
		return ""
	}
	return fmt.Sprintf("%.0f%%", 100*float64(part)/float64(whole))
}

func newEtcdMembers(e *env, g *globals) *cobra.Command {
	f := &storeFlags{}
	c := &cobra.Command{
		Use:   "members INPUT...",
		Short: "Show the member list stored in each database",
		Long: `Show the member list stored in each database, including learners, members that
never started and removed members. The lists can differ between databases. To
check quorum, run coldplane analyze (QRM rules).

` + etcdExitHelp,
		Example: "  coldplane etcd members snapshot.db",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			s, err := openStores(c.Context(), e, g, f, args)
			if err != nil {
				return err
			}
			defer s.close()
			if err := s.readable(); err != nil {
				return err
			}
			type memberRow struct {
				ID         string   `json:"id"`
				Name       string   `json:"name"`
				Started    bool     `json:"started"`
				Learner    bool     `json:"learner"`
				PeerURLs   []string `json:"peerURLs"`
				ClientURLs []string `json:"clientURLs"`
			}
			type dbMembers struct {
				Path    string      `json:"path"`
				Members []memberRow `json:"members"`
				Damage  string      `json:"damage,omitempty"` // why members may be missing
				Removed []string    `json:"removed,omitempty"`
				Voters  []string    `json:"confStateVoters,omitempty"`
			}
			var out []dbMembers
			for _, d := range s.dbs {
				m := dbMembers{Path: dbName(d), Members: []memberRow{}, Damage: facts.Store(d, nil).Damage}
				if d.Store != nil {
					for _, x := range d.Store.Members {
						m.Members = append(m.Members, memberRow{etcdstore.MemberID(x.ID), x.Name, x.Started(), x.Learner, x.PeerURLs, x.ClientURLs})
					}
					for _, id := range d.Store.Removed {
						m.Removed = append(m.Removed, etcdstore.MemberID(id))
					}
					if cs := d.Store.Meta.ConfState; cs != nil {
						for _, id := range cs.Voters {
							m.Voters = append(m.Voters, etcdstore.MemberID(id))
						}
					}
				}
				out = append(out, m)
			}
			return allInputs(s.set, f.print(e, out, func(w io.Writer) {
				for i, d := range out {
					row(w, d.Path)
					if s.dbs[i].Kine {
						row(w, "kine has no members")
						continue
					}
					if d.Damage != "" {
						row(w, "DAMAGE: "+d.Damage)
					}
					if len(d.Members) == 0 {
						row(w, "no readable member list")
						row(w, "")
						continue
					}
					row(w, "ID", "NAME", "STATE", "PEER URLS", "CLIENT URLS")
					for _, m := range d.Members {
						state := "voter"
						if m.Learner {
							state = "learner"
						}
						if !m.Started {
							state += ", never started"
						}
						row(w, m.ID, m.Name, state, strings.Join(m.PeerURLs, ","), strings.Join(m.ClientURLs, ","))
					}
					for _, id := range d.Removed {
						row(w, id, "", "removed")
					}
					row(w, "")
				}
			}))
		},
	}
	f.register(c, "text, wide, json")
	return c
}

func newEtcdHistory(e *env, g *globals) *cobra.Command {
	f := &storeFlags{}
	c := &cobra.Command{
		Use:   "history INPUT...",
		Short: "Show writes and deletions since the last compaction",
		Long: `Show the history since the last compaction in the most recent database: the time
it covers, writes by type and key, and deleted objects. etcd does not store the
time of a write, so times are estimated from timestamps in the objects.

` + etcdExitHelp,
		Example: "  coldplane etcd history snapshot.db",
		Args:    cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			s, err := openStores(c.Context(), e, g, f, args)
			if err != nil {
				return err
			}
			defer s.close()
			return history(e, f, s, f.rows)
		},
	}
	f.register(c, "text, wide, json")
	f.rowsFlag(c)
	return c
}

type historyType struct {
	Type   string  `json:"type"`
	Writes int64   `json:"writes"`
	Rate   float64 `json:"perMinute,omitempty"`
}

type historyKey struct {
	Key      string     `json:"key"`
	Revision int64      `json:"revision"`
	Writes   int64      `json:"writes,omitempty"`
	At       *time.Time `json:"at,omitempty"`
}

func history(e *env, f *storeFlags, s *stores, n int) error {
	set, err := s.chosen(e)
	if err != nil {
		return err
	}
	st := set.Store
	span, dated := set.History()
	clock := set.Clock()
	when := func(rev int64) *time.Time {
		if t, ok := clock.At(rev); ok {
			t = t.UTC().Truncate(time.Second)
			return &t
		}
		return nil
	}
	out := struct {
		Path      string        `json:"path"`
		Compacted int64         `json:"compacted"`
		Revision  int64         `json:"revision"`
		From      *time.Time    `json:"from,omitempty"`
		To        *time.Time    `json:"to,omitempty"`
		Types     []historyType `json:"types"`
		Keys      []historyKey  `json:"keys"`
		Deleted   []historyKey  `json:"deleted"`
		Damage    string        `json:"damage,omitempty"` // why writes may be missing
	}{Damage: facts.Store(set.DB, nil).Damage, Path: dbName(set.DB), Compacted: st.Compacted(), Revision: st.MaxRev, From: when(max(st.Compacted(), st.FirstRev)), To: when(st.MaxRev)}
	for _, t := range st.Types {
		if t.Writes > 0 {
			h := historyType{Type: t.Type, Writes: t.Writes}
			if dated && span > 30*time.Second {
				h.Rate = float64(t.Writes) / span.Minutes()
			}
			out.Types = append(out.Types, h)
		}
	}
	sortBy(out.Types, func(a, b historyType) bool { return a.Writes > b.Writes || a.Writes == b.Writes && a.Type < b.Type })
	for _, k := range st.Busiest {
		if k.Writes > 1 && len(out.Keys) < n {
			out.Keys = append(out.Keys, historyKey{Key: k.Key, Revision: k.Rev.Main, Writes: k.Writes, At: when(k.Rev.Main)})
		}
	}
	dead, _ := st.Dead(1<<20, func([]byte) bool { return true })
	sortBy(dead, func(a, b etcdstore.Version) bool { return b.Rev.Less(a.Rev) })
	for _, v := range dead[:min(len(dead), n)] {
		out.Deleted = append(out.Deleted, historyKey{Key: v.Key, Revision: v.Rev.Main, At: when(v.Rev.Main)})
	}
	return allInputs(s.set, f.print(e, out, func(w io.Writer) {
		row(w, fmt.Sprintf("%s: revisions %d to %d", out.Path, max(out.Compacted, 1), out.Revision))
		if out.From != nil && out.To != nil {
			row(w, fmt.Sprintf("from %s to %s", bundle.FormatTime(*out.From), bundle.FormatTime(*out.To)))
		}
		row(w, "TYPE", "WRITES", "PER MINUTE")
		for _, t := range out.Types[:min(len(out.Types), n)] {
			rate := ""
			if t.Rate > 0 {
				rate = fmt.Sprintf("%.1f", t.Rate)
			}
			row(w, t.Type, t.Writes, rate)
		}
		row(w, "")
		row(w, "KEY", "WRITES", "LAST REVISION", "AT")
		for _, k := range out.Keys {
			row(w, k.Key, k.Writes, k.Revision, timeCell(k.At))
		}
		row(w, "")
		row(w, "DELETED", "REVISION", "AT")
		for _, k := range out.Deleted {
			row(w, k.Key, k.Revision, timeCell(k.At))
		}
	}))
}

func timeCell(t *time.Time) string {
	if t == nil {
		return ""
	}
	return bundle.FormatTime(*t)
}
