package qrm

import (
	"cmp"
	"fmt"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM109", Name: "etcd-members-hold-different-data", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical},
	Component:  component.EtcdCluster, Reason: reason.DataDiverged,
	Doc: analyze.Doc{
		Title: "Members of one etcd cluster have different data",
		Why: "Members that applied the same raft log must have the same keys at the same revision. If they do not, results depend on the member that kube-apiserver reads from, and objects appear and disappear. " +
			"etcd cannot repair this by itself. Known causes are a crash of etcd 3.5.0 to 3.5.2, a damaged disk and mixed-up data directories.",
		Fix: "Save a snapshot of every member first. Find the member that differs from the majority at a common revision. Remove it and join it again with an empty data directory. " +
			"Without a majority, restore the newest consistent copy on all members. Then upgrade etcd if its version is affected.",
		Links:  []string{"https://etcd.io/docs/v3.6/op-guide/data_corruption/", "https://github.com/etcd-io/etcd/issues/13766"},
		Hazard: report.ReplacesMember | report.RestoresBackup,
		Since:  "v0.1",
	},
	Params: []analyze.Param{{Name: "revisions", Default: 2, Unit: "revisions", Source: "a status read during a write may differ by one revision"}},
	Wants:  []analyze.Need{etcdctl.OnNode, quorum.Compared, quorum.Joined},
	Run:    divergence,
})

func divergence(p *analyze.Pass) error {
	asked := byStatus(p)
	asked = byHash(p) || asked
	cs, err := quorum.Compared.Try(p, nil)
	if err == nil {
		for _, c := range cs {
			asked = true
			byStore(p, c)
		}
	}
	if v, err := quorum.Joined.Try(p, nil); !asked && err == nil && v.Alone() {
		return p.NotApplicable(quorum.Alone)
	}
	if !asked {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "needs the databases of two members, or their exact endpoint status at the same applied index")
	}
	return nil
}

// byStatus compares members at one applied index: their revisions must agree.
func byStatus(p *analyze.Pass) (asked bool) {
	type group struct {
		node    *bundle.Node
		batch   int
		cluster uint64
		applied uint64
	}
	rows := map[group][]etcdctl.Status{}
	var order []group
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, x := range s.Status {
			if !x.Exact || x.Applied == 0 || x.Revision == 0 {
				continue
			}
			g := group{n, x.Batch, x.ClusterID, x.Applied}
			if rows[g] == nil {
				order = append(order, g)
			}
			rows[g] = append(rows[g], x)
		}
	}
	for _, g := range order {
		list := rows[g]
		if len(list) < 2 {
			continue
		}
		asked = true
		counts := map[int64]int{}
		for _, x := range list {
			counts[x.Revision]++
		}
		slices.SortStableFunc(list, func(a, b etcdctl.Status) int {
			return cmp.Or(cmp.Compare(counts[a.Revision], counts[b.Revision]), cmp.Compare(a.Revision, b.Revision))
		})
		odd, main := list[0], list[len(list)-1]
		if diff := odd.Revision - main.Revision; float64(max(diff, -diff)) < p.Param("revisions") {
			continue
		}
		f := analyze.Finding{Subject: "data of member " + quorum.ID(odd.ID), Severity: report.Critical,
			Text: msg.Sprintf("The data of etcd member %s (%s) has diverged. It is at revision %d and the others are at %d, with the same applied index %d. This is not replication lag.",
				quorum.ID(odd.ID), odd.Endpoint, odd.Revision, main.Revision, g.applied)}
		if 2*counts[main.Revision] <= max(len(list), votersBeside(p, main.ID)) {
			f.Text = msg.Sprintf("The data of etcd members %s and %s has diverged. They are at revisions %d and %d with the same applied index %d. There is no majority to show which is correct.",
				quorum.ID(odd.ID), quorum.ID(main.ID), odd.Revision, main.Revision, g.applied)
			f.Defect = defect.NoMajority
		} else {
			f.Args = idOf(odd.ID)
		}
		for _, x := range list {
			f.Evidence = append(f.Evidence, analyze.Context(x.Ref, x.Text))
		}
		f.Evidence[0].Role = report.RoleSubject
		p.Report(f)
	}
	return asked
}

// byHash compares saved endpoint hashkv rows of one revision and compaction.
func byHash(p *analyze.Pass) (asked bool) {
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for i, a := range s.Hashes {
			for _, b := range s.Hashes[i+1:] {
				if a.Batch != b.Batch || a.HashRevision == 0 || a.HashRevision != b.HashRevision || a.CompactRevision == 0 || a.CompactRevision != b.CompactRevision {
					continue
				}
				asked = true
				if a.Hash == b.Hash {
					continue
				}
				p.Report(analyze.Finding{Subject: "hash of " + a.Endpoint + " and " + b.Endpoint, Severity: report.Critical,
					Text:     msg.Sprintf("etcd members %s and %s have different data. Their hashes are %d and %d at revision %d (compacted at %d).", a.Endpoint, b.Endpoint, a.Hash, b.Hash, a.HashRevision, a.CompactRevision),
					Evidence: []analyze.Evidence{analyze.See(a.Ref, a.Text), analyze.Expect(b.Ref, b.Text)}})
			}
		}
	}
	return asked
}

// byStore reports databases whose hashes differ at a common revision.
func byStore(p *analyze.Pass, c quorum.Comparison) {
	odd := c.Odd()
	if odd == nil {
		return
	}
	f := analyze.Finding{Subject: "data of " + odd.Node, Severity: report.Critical,
		Text: msg.Sprintf("The etcd database of %s differs from the other members. At revision %d (compacted at %d), its hash is %d and theirs is %d.", odd.Node, c.Rev, c.Compact, odd.Hash, c.Majority())}
	v, _ := quorum.Joined.Try(p, nil) // without it no ID is known
	if id := v.IDOf(odd.Node); c.Decided(votersBeside(p, id)) {
		f.Args = idOf(id)
	} else {
		f.Text, f.Defect = withoutMajority(c), defect.NoMajority
	}
	if len(c.Keys) > 0 {
		f.Text = msg.Sentences(f.Text, msg.Count(c.Differing, "%d key differs (%s).", "%d keys differ, starting with %s.", msg.Join(head(c.Keys, 5), ", ")))
	}
	for _, m := range c.Members {
		f.Evidence = append(f.Evidence, analyze.Context(m.Ref, fmt.Sprintf("hash %d at revision %d", m.Hash, c.Rev)))
		if m.Node == odd.Node {
			last := len(f.Evidence) - 1
			f.Evidence[0], f.Evidence[last] = f.Evidence[last], f.Evidence[0]
		}
	}
	f.Evidence[0].Role = report.RoleSubject
	p.Report(f)
}

// withoutMajority gives every member's hash and blames none.
func withoutMajority(c quorum.Comparison) msg.Text {
	var nodes []string
	var hashes []msg.Text
	for _, m := range c.Members {
		nodes, hashes = append(nodes, m.Node), append(hashes, msg.Sprintf("%s on %s", fmt.Sprint(m.Hash), m.Node))
	}
	return msg.Sprintf("The etcd databases of %s differ, and no majority shows which is correct. At revision %d (compacted at %d), the hash is %s.",
		msg.List(nodes, 0), c.Rev, c.Compact, msg.List(hashes, 0))
}

// votersBeside counts the voters of a member's cluster, 0 if it is not known.
func votersBeside(p *analyze.Pass, member uint64) int {
	v, _ := quorum.Joined.Try(p, nil) // without it no cluster is found
	if c := v.ClusterOf(quorum.ID(member)); c != nil {
		return c.Sum().Voters
	}
	return 0
}
