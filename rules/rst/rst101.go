package rst

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/etcdctl"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/quorum"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "RST101", Name: "restored-with-default-identity", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Etcd, Reason: reason.RestoredWithDefaultIdentity,
	Doc: analyze.Doc{
		Title: "An etcd member was restored without its own name and addresses",
		Why: "`snapshot restore` without --name, --initial-cluster and --initial-advertise-peer-urls creates member 8e9e05c52164694d with peer URL " +
			"http://localhost:2380. The member works alone, but other members cannot reach it, so they cannot join or stay in the cluster.",
		Fix: "On a single control plane node, check that the member is not a learner. Then set its peer URL with etcdctl member update. " +
			"With several nodes, join the member again if the others have quorum. Otherwise restore again on every node, with its name and the full member list.",
		Links:  []string{"https://etcd.io/docs/v3.6/op-guide/recovery/"},
		Hazard: report.ReplacesMember | report.RestoresBackup,
		Since:  "v0.1",
	},
	Wants:    []analyze.Need{etcddb.OnNode, etcdctl.OnNode, config.ControlPlane, objects.Cluster, running.Config, logs.OnNode, quorum.Joined},
	Run:      defaultIdentity,
	Fallback: said.Doubted(said.Condition{Name: "added-at-start", Over: addedAtStart}),
})

// oneMachine reports members that all live on one machine and know each other by
// its loopback addresses: a laboratory.
func oneMachine(peers [][]string) bool {
	seen := map[string]bool{}
	for _, urls := range peers {
		if len(urls) == 0 || !loopback(urls[0]) {
			return false
		}
		seen[urls[0]] = true
	}
	return len(seen) > 1
}

// routable reports whether one of the URLs can be reached from another machine.
func routable(urls []string) bool {
	return slices.ContainsFunc(urls, func(u string) bool { return !loopback(u) })
}

// routablePeers reports whether an etcd manifest or any member has a peer URL that is not
// loopback. Without one, a loopback peer URL and the default member ID are just what etcd
// uses when it is started without flags.
func routablePeers(p *analyze.Pass) bool {
	for _, n := range p.Nodes() {
		if f, ok := config.Of(p, n, staticpod.Etcd).Flag("initial-advertise-peer-urls"); ok && routable(f.List()) {
			return true
		}
	}
	v, err := quorum.Joined.Try(p, nil)
	return err == nil && slices.ContainsFunc(v.Clusters, func(c *quorum.Cluster) bool {
		return slices.ContainsFunc(c.Members, func(m *quorum.Member) bool { return routable(m.PeerURLs) })
	})
}

// addedAtStart reports whether the member was added by an etcd server that was starting,
// which logs the same line as a restore.
func addedAtStart(p *analyze.Pass, n *bundle.Node, _ time.Time) bool {
	l, err := logs.OnNode.Try(p, n)
	if err != nil {
		return false
	}
	added, _ := l.LastEvent(0, event.PeerAdded)
	return !strings.Contains(strings.ReplaceAll(added.Excerpt(), " ", ""), `"local-member-id":"0"`) &&
		slices.ContainsFunc(l.Events(signature.Etcd, event.MemberIdentified, event.Ready, event.LeaderElected), func(h logs.At) bool { return h.Stream == added.Stream })
}

// onlyHere reports an etcd that serves its own machine alone, as one does that was
// started without options.
func onlyHere(clients []string) bool {
	return len(clients) > 0 && !routable(clients)
}

// defaultID is sha1 of http://localhost:2380 and the default token, which restore
// uses when it is told nothing.
const defaultID = 0x8e9e05c52164694d

func defaultIdentity(p *analyze.Pass) error {
	planes := controlPlanes(p)
	several := planes > 1
	gone := ghosts(p)
	looked, contradicted := 0, routablePeers(p)
	judge := func(n *bundle.Node, ref bundle.Ref, text string, id uint64, name string, peers, clients []string, count int) {
		if gone[id] {
			return // a record without a member is QRM103's
		}
		ha := several || count > 1
		var why []msg.Text
		local := false
		for _, u := range peers {
			local = local || loopback(u)
		}
		if id == defaultID {
			why = append(why, msg.Text("the ID that a restore without options creates"))
		}
		if local && (ha || id == defaultID || name == "default") {
			why = append(why, msg.Sprintf("the loopback peer URL %s", strings.Join(peers, ",")))
		}
		for _, u := range clients { // alone it is a choice: every API server asks the etcd beside it
			if len(why) > 0 && ha && loopback(u) && len(clients) == 1 {
				why = append(why, msg.Sprintf("the loopback client URL %s", u))
			}
		}
		if len(why) == 0 && local && !ha {
			announcedElsewhere(p, ref, text, id, name, peers)
		}
		if len(why) == 0 || id == defaultID && !local || planes == 0 && !ha && onlyHere(clients) {
			return
		}
		sev := report.Medium
		var broken any = defect.WrongPeerURL{Member: etcdstore.MemberID(id)}
		if ha {
			sev, broken = report.High, defect.RestoredAlone
		}
		f := analyze.Finding{Node: n, Subject: "member " + etcdstore.MemberID(id), Severity: sev, Defect: broken, Args: report.Args{MemberID: etcdstore.MemberID(id)},
			Text:     msg.Sprintf("etcd member %s was restored without its own name and addresses. It is named %q and has %s.", etcdstore.MemberID(id), name, msg.List(why, 0)),
			Evidence: []analyze.Evidence{analyze.See(ref, text)}}
		if was, others := leftBehind(p, id); was != nil {
			f.Severity, f.Text = report.Critical, splitText(n, was, others, id, why)
		}
		f.Evidence = append(f.Evidence, identityContext(p, n)...)
		p.Report(f)
	}
	seen := map[uint64]bool{}
	for _, m := range members(p) {
		looked++
		var peers [][]string
		for _, x := range m.s.Members {
			peers = append(peers, x.PeerURLs)
		}
		if proven := etcddata.RestoreSign(m.s) != ""; m.db.Unserved() || oneMachine(peers) || !contradicted && !proven {
			continue
		}
		for _, x := range m.s.Members {
			seen[x.ID] = true
			judge(m.node, m.db.AtKey("members/"+etcdstore.MemberID(x.ID), 0), fmt.Sprintf("name %q, peerURLs %v, clientURLs %v", x.Name, x.PeerURLs, x.ClientURLs),
				x.ID, x.Name, x.PeerURLs, x.ClientURLs, len(m.s.Members))
		}
	}
	for _, n := range p.All() {
		s, err := etcdctl.OnNode.Try(p, n)
		if err != nil {
			continue
		}
		for _, l := range s.Members {
			looked++
			var peers [][]string
			for _, x := range l.Members {
				peers = append(peers, x.PeerURLs)
			}
			if oneMachine(peers) || !contradicted {
				continue
			}
			for _, x := range l.Members {
				if !seen[x.ID] {
					seen[x.ID] = true
					judge(n, x.Ref, x.Text, x.ID, x.Name, x.PeerURLs, x.ClientURLs, len(l.Members))
				}
			}
		}
	}
	if looked == 0 && !defaultInLog(p, several) {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no etcd database and no member list")
	}
	return nil
}

// ghosts are the ids of records whose member is gone.
func ghosts(p *analyze.Pass) map[uint64]bool {
	out := map[uint64]bool{}
	v, err := quorum.Joined.Try(p, nil)
	if err != nil {
		return out
	}
	for _, c := range v.Clusters {
		for _, m := range c.Members {
			if m.Ghost && !m.Unsure {
				out[m.ID] = true
			}
		}
	}
	return out
}

// announcedElsewhere reports the only member of a cluster that is listed on loopback
// while its manifest announces an address: kubeadm up to 1.12 made such members, and
// changing the manifest does not change the list.
func announcedElsewhere(p *analyze.Pass, ref bundle.Ref, text string, id uint64, name string, peers []string) {
	for _, n := range p.Nodes() {
		etcd := config.Of(p, n, staticpod.Etcd)
		own, _ := etcd.Flag("name")
		fl, ok := etcd.Flag("initial-advertise-peer-urls")
		if !ok || fl.Dynamic || own.Value != name || loopback(fl.Value) {
			continue
		}
		p.Report(analyze.Finding{Node: n, Subject: "member " + name, Severity: report.Medium,
			Text:     msg.Sprintf("etcd's only member has the loopback peer URL %s. The manifest advertises %s. A second control plane node cannot join.", strings.Join(peers, ","), fl.Value),
			Evidence: []analyze.Evidence{analyze.See(ref, text), analyze.Expect(fl.Ref, fl.Text())},
			Args:     report.Args{Member: name, MemberID: etcdstore.MemberID(id)},
			Defect:   defect.WrongPeerURL{URL: fl.Value}})
	}
}

// identityContext adds what the manifest and the log say of the member's name.
func identityContext(p *analyze.Pass, n *bundle.Node) (out []analyze.Evidence) {
	if n == nil || n.Name == "" {
		return nil
	}
	for _, name := range []string{"initial-advertise-peer-urls", "name"} {
		if fl, ok := config.Of(p, n, staticpod.Etcd).Flag(name); ok && !fl.Dynamic {
			out = append(out, analyze.Expect(fl.Ref, fl.Text()))
		}
	}
	if l, err := logs.OnNode.Try(p, n); err == nil {
		if hit, ok := l.LastEvent(signature.Etcd, reason.RestoredWithDefaultIdentity); ok {
			out = append(out, analyze.Context(hit.Ref(), hit.Excerpt()))
		}
	}
	return out
}

// controlPlanes counts control-plane nodes: manifests given, Node objects, or
// the initial cluster of a manifest, whichever is most.
func controlPlanes(p *analyze.Pass) int {
	n := 0
	for _, node := range p.Nodes() {
		etcd := config.Of(p, node, staticpod.Etcd)
		if etcd != nil || config.Of(p, node, staticpod.APIServer) != nil {
			n++
		}
		initial, _ := etcd.Flag("initial-cluster")
		n = max(n, len(initial.List()))
	}
	if s, err := objects.Cluster.Try(p, nil); err == nil {
		in := 0
		for _, o := range s.Nodes().Items {
			if objects.IsControlPlane(o.Value) {
				in++
			}
		}
		n = max(n, in)
	}
	return n
}
