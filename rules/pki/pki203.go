package pki

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	creds "coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/function"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI203", Name: "ca-differs-between-nodes", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.PKI, Reason: reason.CADiffers,
	Doc: analyze.Doc{
		Title: "CA files differ between control plane nodes",
		Why: "Each node then trusts different clients. One API server rejects what another accepts, so requests through the load balancer fail " +
			"intermittently, and etcd members cannot connect to each other. Typical causes are kubeadm init on a second node, a CA renewed on only " +
			"one node, and files restored from different backups.",
		Fix: "Copy the CA certificate and key that most nodes and kubeconfigs have to the node that differs. Issue that node's certificates again, and restart its " +
			"control plane. If the input mixes two clusters, analyze each one separately.",
		Links: []string{"https://github.com/kubernetes/kubernetes/issues/110035", "https://github.com/kubernetes/kubernetes/issues/25063"},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{creds.Joined},
	Wants:    []analyze.Need{creds.Store},
	Uses:     []analyze.Need{function.OfCluster},
	Run:      caDiffers,
	Fallback: said.Reports(),
})

// caPlaces are the trust files that must agree on all nodes.
var caPlaces = []struct {
	roles []creds.CARole
	what  msg.Text
	sev   report.Severity
}{
	{[]creds.CARole{creds.ClusterCA}, msg.Text("cluster CA"), report.Critical},
	{[]creds.CARole{creds.EtcdCA, creds.EtcdServerCA}, msg.Text("etcd CA"), report.Critical},
	{[]creds.CARole{creds.EtcdPeerCA}, msg.Text("etcd peer CA"), report.Critical},
	{[]creds.CARole{creds.FrontProxyCA}, msg.Text("front-proxy CA"), report.High},
}

func caDiffers(p *analyze.Pass) error {
	cl, _ := creds.Joined.In(p)
	stored := storedDiffers(p, cl)
	if len(cl.Nodes) < 2 {
		if len(p.Nodes()) < 2 && !stored {
			return p.NotApplicable("only one node, and no etcd database to compare it with")
		}
		if len(p.Nodes()) >= 2 {
			p.Unknown(bundle.KindPKI, nil, bundle.NotCollected, "the CA files of a second node")
		}
		return nil
	}
	apart, compared := 0, 0
	type verdict struct {
		place int
		as    []*creds.CA
	}
	var odd []verdict
	told := map[string]bool{} // kubeadm uses one file for etcd's clients and peers
	for i, pl := range caPlaces {
		var as []*creds.CA
		for _, n := range cl.Nodes {
			for _, r := range pl.roles {
				if a := n.CA(r); a != nil && a.Source.Err == nil && len(a.Certs()) > 0 {
					as = append(as, a)
					break
				}
			}
		}
		if len(as) < 2 {
			continue
		}
		compared++
		if slices.ContainsFunc(as, func(a *creds.CA) bool { return identity(a) != identity(as[0]) }) {
			key := ""
			for _, a := range as {
				key += a.Node.Name + a.Source.Path + "\x00"
			}
			if !as[0].Shares(as[len(as)-1]) {
				apart++
			}
			if !told[key] {
				odd = append(odd, verdict{i, as})
			}
			told[key] = true
		}
	}
	if compared == 0 {
		p.Unknown(bundle.KindPKI, nil, bundle.NotCollected, "no CA file was collected from two nodes")
	}
	for _, v := range odd {
		pl := caPlaces[v.place]
		conf := report.Certain
		note := msg.Text("")
		if apart == compared && compared > 2 && saApart(cl) {
			conf, note = report.Possible, msg.Text("The nodes share no CA or key, so the input may mix two clusters.")
		}
		if a := ofAnotherRole(cl, v.as); a != nil {
			p.Report(wrongCAFile(pl.what, pl.sev, a, v.as))
			continue
		}
		p.Report(differs(pl.what, pl.sev, v.as, conf, note))
	}
	return nil
}

// storedDiffers compares the CAs that objects of the cluster hand out with
// those on disk. It reports whether there was anything to compare.
func storedDiffers(p *analyze.Pass, cl *creds.Cluster) bool {
	st, err := creds.Store.Try(p, nil)
	if err != nil {
		return false
	}
	compared := false
	for _, name := range st.Opaque {
		if strings.HasPrefix(name, "kube-") { // not the bundles of webhooks
			p.Unknown(bundle.KindStore, nil, bundle.Redacted, "the certificate in "+name)
			compared = true
		}
	}
	for _, s := range st.CAs {
		var odd *creds.CA
		agree := false
		for _, n := range cl.Nodes {
			a := n.CA(s.Role)
			if a == nil && s.Role == creds.RootCA {
				a = n.ServingCA()
			}
			if a == nil || len(a.Certs()) == 0 {
				continue
			}
			compared = true
			if s.Trusts(a) {
				agree = true
			} else if odd == nil {
				odd = a
			}
		}
		if odd == nil || agree {
			continue // a difference between nodes is reported as such
		}
		text := describe(&creds.CA{Source: s.Source})
		f := analyze.Finding{
			Node: odd.Node, Subject: s.Name, Severity: report.Critical,
			Text:     msg.Sprintf("The CA in %s does not match %s on disk. It makes %s trust %s, but the file contains %s.", s.Name, odd.Name(), s.What, text, describe(odd)),
			Evidence: []analyze.Evidence{analyze.See(s.Source.Ref, text.String()), analyze.Expect(odd.Source.Ref, describe(odd).String())},
		}
		if strings.HasPrefix(s.Name, "kube-public/cluster-info") && apiWorks(p) { // only a node that joins reads it
			f.Kind, f.Severity = report.Risk, report.High
		}
		p.Report(f)
	}
	return compared
}

// apiWorks reports that the API was seen to serve its clients.
func apiWorks(p *analyze.Pass) bool {
	functions, err := function.OfCluster.Try(p, nil)
	if err != nil {
		return false
	}
	api := functions.Of(report.FunctionAPI)
	return api.State == report.FunctionWorking && api.Answered
}

// identity is the set of a file's certificates, whatever their order.
func identity(a *creds.CA) string {
	var out []string
	for _, b := range a.Source.Certificates() {
		if b.Cert != nil {
			out = append(out, fmt.Sprintf("%s/%x", b.SPKI, b.Cert.SerialNumber))
		}
	}
	slices.Sort(out)
	return strings.Join(slices.Compact(out), " ")
}

// noMajority warns that the node of a finding is only one of those that disagree.
const noMajority = msg.Text("No majority of the nodes shows which one is correct.")

func differs(what msg.Text, sev report.Severity, as []*creds.CA, conf report.Confidence, note msg.Text) analyze.Finding {
	groups := map[string][]*creds.CA{}
	var order []string
	for _, a := range as {
		id := identity(a)
		if groups[id] == nil {
			order = append(order, id)
		}
		groups[id] = append(groups[id], a)
	}
	// The smallest group is odd; of equals the later one.
	odd := 0
	for i, id := range order {
		if len(groups[id]) <= len(groups[order[odd]]) {
			odd = i
		}
	}
	// A file of another name than all the others shows which node was changed.
	named := func(a *creds.CA) bool { return path.Base(a.Source.Path) == "ca.crt" }
	stray := slices.IndexFunc(order, func(id string) bool { return !slices.ContainsFunc(groups[id], named) })
	misnamed := len(order) == 2 && stray >= 0 && len(groups[order[0]]) == len(groups[order[1]]) && slices.ContainsFunc(as, named)
	if misnamed {
		odd = stray
	}
	first := groups[order[odd]][0]
	common := true // every file still shares a CA with every other: a rotation under way
	for i := range as {
		for j := range as[:i] {
			common = common && as[i].Shares(as[j])
		}
	}
	if common {
		sev, note = report.Medium, msg.Text("The files have one CA in common, as during a CA rotation.")
	}
	decided := slices.ContainsFunc(order, func(id string) bool { return 2*len(groups[id]) > len(as) })
	if !decided && !common && !misnamed {
		note = msg.Sentences(note, noMajority)
	}
	var parts []msg.Text
	var ev []analyze.Evidence
	for i, id := range order {
		var names []string
		for _, a := range groups[id] {
			names = append(names, a.Node.Name)
		}
		parts = append(parts, msg.Sprintf("%s on %s", describe(groups[id][0]), msg.List(names, 0)))
		e := analyze.Expect(groups[id][0].Source.Ref, describe(groups[id][0]).String())
		if i == odd {
			ev = append([]analyze.Evidence{analyze.See(first.Source.Ref, describe(first).String())}, ev...)
			continue
		}
		ev = append(ev, e)
	}
	if !named(first) && !first.Use.Ref.IsZero() {
		ev = append(ev, analyze.Context(first.Use.Ref, first.Use.Flag))
	}
	return analyze.Finding{
		Node: first.Node, Subject: what.String(), Severity: sev, Confidence: conf,
		Text:     msg.Sentences(msg.Sprintf("The %s differs between nodes. It is %s.", what, msg.Join(parts, ", ")), note),
		Evidence: ev, Defect: defect.CAsDiffer{Undecided: !decided && !misnamed},
	}
}

func describe(a *creds.CA) msg.Text {
	var out []msg.Text
	for _, b := range a.Source.Certificates() {
		if b.Cert != nil && len(out) < 3 {
			out = append(out, msg.Sprintf("%s (key %s, serial %s)", b.Cert.Subject.CommonName, b.SPKI.Short(), b.Cert.SerialNumber.Text(16)))
		}
	}
	return msg.List(out, 0)
}

// saApart reports whether the nodes' service-account keys differ too.
func saApart(cl *creds.Cluster) bool {
	first := ""
	for _, n := range cl.Nodes {
		for _, k := range n.SA {
			if k.Signing || len(k.Fingerprints()) == 0 {
				continue
			}
			id := k.Fingerprints()[0].String()
			if first != "" && id != first {
				return true
			}
			first = id
		}
	}
	return false
}
