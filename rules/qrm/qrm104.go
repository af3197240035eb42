package qrm

import (
	"maps"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "QRM104", Name: "etcd-members-share-a-failure-domain", Scope: analyze.PerCluster, Latent: true,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.EtcdCluster, Reason: reason.SharedFailureDomain,
	Doc: analyze.Doc{
		Title: "A majority of etcd members shares one failure domain",
		Why: "Three members in one zone, rack or hypervisor survive the failure of one machine. If the whole domain fails, etcd loses quorum. " +
			"This check relies on the topology labels of the Nodes and is skipped without them. Use --domains to define racks, rooms and hypervisors.",
		Fix:   "Spread the members over at least three domains, moving one at a time: add the new member, wait until it is healthy, then remove the old one.",
		Links: []string{"https://etcd.io/docs/v3.6/faq/"},
		Since: "v0.1",
	},
	Needs: []analyze.Need{quorum.Joined},
	Wants: []analyze.Need{quorum.Nodes},
	Run:   sharedDomain,
})

func sharedDomain(p *analyze.Pass) error {
	v, _ := quorum.Joined.In(p)
	nodes, _ := quorum.Nodes.On(p, nil)
	asked := false
	for _, c := range v.Clusters {
		if live(c) && len(c.Voters()) > 1 {
			asked = domains(p, v, c, nodes) || asked
		}
	}
	switch {
	case asked:
	case len(v.Clusters) > 0 && len(v.Clusters[0].Voters()) == 1:
		return p.NotApplicable(quorum.Alone)
	case nodes == nil:
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "no Node objects to locate the members (use --domains)")
	default:
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, "the members' Nodes have no topology label (use --domains to define racks, rooms and hypervisors)")
	}
	return nil
}

// A domain is one way in which machines can fall together.
type domain struct {
	what string // "zone"
	how  string // the field it is read from
	of   func(*quorum.NodeObject) string
}

var kinds = []domain{
	{"zone", "topology.kubernetes.io/zone=", func(n *quorum.NodeObject) string { return n.Zone }},
	{"zone", "spec.providerID is in zone ", func(n *quorum.NodeObject) string {
		if n.Zone != "" {
			return ""
		}
		return n.CloudZone
	}},
}

// placeholder is the id of boards whose maker wrote none.
const placeholder = "03000200-0400-0500-0006-000700080009"

// machine is not asked of a cluster without topology data: different ids do not
// tell that the hosts below them differ.
var machine = domain{"machine", "status.nodeInfo.systemUUID=", func(n *quorum.NodeObject) string {
	if len(n.SystemUUID) < 8 || n.SystemUUID == placeholder || strings.Trim(n.SystemUUID, "0-") == "" || strings.Trim(n.SystemUUID, "f-") == "" {
		return ""
	}
	return n.SystemUUID
}}

// domains looks for one zone, one machine, and one domain of the user's that
// holds too many voters.
func domains(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, nodes *quorum.NodeObjects) (asked bool) {
	asked = given(p, v, c, nodes)
	if nodes == nil {
		return asked
	}
	for _, k := range kinds {
		known, _ := shared(p, v, c, nodes, k)
		asked = asked || known
	}
	_, fired := shared(p, v, c, nodes, machine)
	return asked || fired
}

// shared groups the voters by a domain and reports the one that holds most, if
// the rest is no quorum. Members without a Node, or whose Node does not say, stand
// for themselves. known is whether any Node says.
func shared(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, nodes *quorum.NodeObjects, k domain) (known, fired bool) {
	in := map[string][]analyze.Evidence{}
	all := map[string]bool{}
	for i := range nodes.List {
		if d := k.of(&nodes.List[i]); d != "" {
			all[d] = true
		}
	}
	for _, m := range c.Voters() {
		if n := nodes.Of(m); n != nil && k.of(n) != "" {
			d := k.of(n)
			in[d] = append(in[d], analyze.Context(n.Ref, n.Name+": "+k.how+d))
		}
	}
	most := ""
	for _, d := range slices.Sorted(maps.Keys(in)) {
		if len(in[d]) > len(in[most]) {
			most = d
		}
	}
	f, fired := together(v, c, k.what, most, in[most])
	if !fired {
		return len(in) > 0, false
	}
	if k.what == machine.what {
		f.Confidence = report.Possible // virtual machines copied from one image can share it
	} else if len(all) == 1 {
		f.Severity = report.Low
		f.Text = msg.Sentences(f.Text, msg.Text("All Nodes are in that zone, so this may be intended."))
	}
	p.Report(f)
	return true, true
}

// together judges the voters of one domain: ok when losing them loses the quorum.
func together(v *quorum.View, c *quorum.Cluster, what, name string, members []analyze.Evidence) (f analyze.Finding, ok bool) {
	s, n := c.Sum(), len(members)
	left := s.Voters - n
	if n < 2 || left >= s.Quorum {
		return f, false
	}
	f = analyze.Finding{Subject: subject(v, c, what+" "+name), Severity: report.High, Confidence: report.Probable, Evidence: members,
		Text: msg.Sprintf("%d of %d etcd voting members are in %s. If it fails, the cluster is left with %d, and quorum is %d.", n, s.Voters, place(what, name), left, s.Quorum)}
	if n < s.Quorum || s.Voters == 3 && n == 2 {
		f.Severity = report.Medium
	}
	f.Evidence[0].Role = report.RoleSubject
	return f, true
}

// place names a domain in a message.
func place(what, name string) msg.Text {
	switch what {
	case "zone":
		return msg.Sprintf("zone %s", name)
	case machine.what:
		return msg.Sprintf("machine %s", name)
	}
	return msg.Sprintf("failure domain %s", name)
}

// given judges the domains the user told of. A voter that is in none of them
// leaves the question open where it would decide.
func given(p *analyze.Pass, v *quorum.View, c *quorum.Cluster, nodes *quorum.NodeObjects) (asked bool) {
	var untold []string
	told := map[string][]analyze.Evidence{}
	for _, m := range c.Voters() {
		known := false
		for d, names := range p.Domains() {
			if len(m.Claims) > 0 && slices.ContainsFunc(names, func(name string) bool { return nodes.Calls(m, name) }) {
				told[d] = append(told[d], analyze.Context(m.Claims[0].Ref, m.Label()+": in "+d+" according to --domains"))
				known = true
			}
		}
		if !known {
			untold = append(untold, m.Label())
		}
	}
	s := c.Sum()
	open := false
	for _, d := range slices.Sorted(maps.Keys(told)) {
		if f, ok := together(v, c, "domain", d, told[d]); ok {
			f.Confidence = report.Certain
			p.Report(f)
		} else {
			open = open || s.Voters-len(told[d])-len(untold) < s.Quorum
		}
	}
	if open && len(untold) > 0 {
		p.Unknown(bundle.KindStore, nil, bundle.Undecided, "--domains does not include "+msg.List(untold, 0).String())
	}
	return len(told) > 0
}
