package sta

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/util/version"

	"coldplane/analyze"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/provenance"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA205", Name: "flags-differ-between-control-planes", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium},
	Reason:     reason.FlagsDiffer,
	Kubeadm:    true,
	Doc: analyze.Doc{
		Title: "Control plane nodes run with different settings",
		Why: "Behind a shared endpoint, each request may reach a different API server. If keys, issuers, IP ranges, authorization or encryption differ, " +
			"the same request succeeds on one node and fails on another. Data written by one API server may be unreadable for the others, and controller " +
			"behavior depends on which node is the leader.",
		Fix: "Decide which value is right, and put it into kubeadm-config. Update the nodes one at a time. Copy key and configuration files that must be identical.",
		Links: []string{
			"https://github.com/kubernetes/kubernetes/issues/66844",
			"https://github.com/kubernetes/kubernetes/issues/110035",
		},
		Since: "v0.1",
	},
	Params: []analyze.Param{{Name: "upgrade", Default: 24, Unit: "hours", Source: "how long different versions on the nodes count as an upgrade in progress"}},
	Needs:  []analyze.Need{staticpod.Manifests},
	Wants:  []analyze.Need{flagfiles.OnNode, provenance.OfNode},
	Run:    flagDrift,
})

// grave flags decide what is accepted, and what data means.
var grave = map[string]bool{
	"service-cluster-ip-range": true, "service-account-issuer": true, "service-account-key-file": true, "encryption-provider-config": true,
	"client-ca-file": true, "authorization-mode": true, "authorization-config": true, "feature-gates": true, "cluster-cidr": true,
}

// own flags belong to a node, or to another rule: etcd-servers to STA201 and
// EXT101, data directories to the DIR rules.
func ownFlag(name string) bool {
	switch name {
	case "advertise-address", "bind-address", "name", "node-ip", "hostname-override", "etcd-servers", "data-dir", "wal-dir", "v", "vmodule", "address",
		"quota-backend-bytes", "external-hostname", "peer-advertise-ip", "peer-advertise-port":
		return true
	}
	return strings.HasSuffix(name, "-urls") || strings.HasPrefix(name, "initial-") || strings.HasPrefix(name, "log")
}

// A setting is one flag of one node.
type setting struct {
	node *bundle.Node
	pod  *staticpod.Pod
	flag staticpod.Flag // the last of the name; zero when it is not given
	norm string         // comparable value; "" when not given
	show string
}

func flagDrift(p *analyze.Pass) error {
	pods := map[string][]*staticpod.Pod{}
	nodes := map[*staticpod.Pod]*bundle.Node{}
	planes := 0
	seen := map[string]bool{}
	for _, n := range p.Nodes() {
		if seen[n.Machine()] {
			continue // the same machine at another time
		}
		seen[n.Machine()] = true
		d, err := staticpod.Manifests.Try(p, n)
		if err != nil {
			continue
		}
		if d.Component(staticpod.APIServer) != nil {
			planes++
		}
		for _, c := range staticpod.Components() {
			if pod := d.Component(c); pod != nil && !pod.Spec.HostPID {
				pods[c], nodes[pod] = append(pods[c], pod), n
			}
		}
	}
	if planes < 2 && len(pods[staticpod.Etcd]) < 2 {
		if expectsMore(pods) {
			p.Unknown(bundle.KindManifests, nil, bundle.NotCollected, "the manifests of the other control plane nodes")
			return nil
		}
		return p.NotApplicable("the input has only one control plane node")
	}
	for _, c := range staticpod.Components() {
		if len(pods[c]) < 2 {
			continue
		}
		if why, young := upgrading(p, pods[c], nodes); young {
			if why != "" {
				p.Unknown(bundle.KindManifests, nil, bundle.Undecided, c+": "+why)
			}
		} else {
			compareFlags(p, c, pods[c], nodes)
		}
	}
	compareFiles(p, pods[staticpod.APIServer], nodes)
	return nil
}

// expectsMore reports whether etcd's own flags speak of further members.
func expectsMore(pods map[string][]*staticpod.Pod) bool {
	for _, pod := range pods[staticpod.Etcd] {
		if f, ok := pod.Setting("initial-cluster"); ok && len(f.List()) > 1 {
			return true
		}
	}
	return false
}

// upgrading reports whether the nodes run different versions because somebody
// is at it: the newest manifest is younger than a day. why is set when its age
// is not known.
func upgrading(p *analyze.Pass, pods []*staticpod.Pod, nodes map[*staticpod.Pod]*bundle.Node) (why string, young bool) {
	tags := map[string]bool{}
	newest := pods[0]
	for _, pod := range pods {
		tags[pod.ImageTag()] = true
		a, err1 := version.ParseGeneric(pod.ImageTag())
		b, err2 := version.ParseGeneric(newest.ImageTag())
		if err1 == nil && err2 == nil && b.LessThan(a) {
			newest = pod
		}
	}
	if len(tags) < 2 {
		return "", false
	}
	n := nodes[newest]
	asOf, ok := p.AsOf(n)
	attrs, err := provenance.OfNode.Try(p, n)
	if !ok || err != nil || attrs.Times != "" {
		return "the nodes run different versions, and an upgrade may be in progress", true
	}
	limit := time.Duration(p.Param("upgrade") * float64(time.Hour))
	return "", asOf.Sub(newest.File().ModTime) <= limit
}

func compareFlags(p *analyze.Pass, component string, pods []*staticpod.Pod, nodes map[*staticpod.Pod]*bundle.Node) {
	names := map[string]bool{}
	for _, pod := range pods {
		for _, f := range pod.Flags {
			if f.Container == pod.Main() && !ownFlag(f.Name) {
				names[f.Name] = true
			}
		}
	}
	var rest []msg.Text
	var last msg.Text // the message for the last of rest alone
	var restEvidence []analyze.Evidence
	for _, name := range sortedKeys(names) {
		var all []setting
		dynamic := false
		for _, pod := range pods {
			s := settingOf(nodes[pod], pod, name)
			dynamic = dynamic || s.flag.Dynamic
			all = append(all, s)
		}
		if dynamic {
			continue
		}
		odd, usual := oddOnes(all)
		if len(odd) == 0 {
			continue
		}
		text := msg.Sprintf("The --%s flag of %s differs between nodes. It is %s.", name, component, table(all))
		if grave[name] {
			evidence := []analyze.Evidence{odd[0].evidence(report.RoleSubject)}
			for _, s := range append(odd[1:], usual) {
				evidence = append(evidence, s.evidence(report.RoleExpected))
			}
			p.Report(analyze.Finding{
				Subject: component + " --" + name, Severity: report.High,
				Text:     text,
				Evidence: evidence, Defect: defect.FlagsDiffer,
			})
			continue
		}
		rest, last = append(rest, msg.Sprintf("--%s (%s)", name, table(all))), text
		restEvidence = append(restEvidence, odd[0].evidence(report.RoleSubject), usual.evidence(report.RoleExpected))
	}
	if len(rest) > 0 {
		text := last
		if len(rest) > 1 {
			text = msg.Sprintf("%d flags of %s differ between nodes. They are %s.", len(rest), component, msg.List(rest, shown))
		}
		p.Report(analyze.Finding{
			Subject: component + " flags", Severity: report.Medium,
			Text:     text,
			Evidence: restEvidence, Defect: defect.FlagsDiffer,
		})
	}
}

func (s setting) evidence(role string) analyze.Evidence {
	if s.flag.Ref.IsZero() {
		return analyze.Evidence{Ref: s.pod.Ref(fmt.Sprintf("/spec/containers/%d/command", s.pod.Main())), Excerpt: s.node.Name + ": not set", Role: role}
	}
	return analyze.Evidence{Ref: s.flag.Ref, Excerpt: s.node.Name + ": " + s.flag.Text(), Role: role}
}

// table is the value of every node, nodes with one value together.
func table(all []setting) msg.Text {
	var order []msg.Text
	by := map[string][]string{}
	for _, s := range all {
		v := msg.Plain(s.show)
		if v == "" {
			v = msg.Text("not set")
		}
		if by[v.String()] == nil {
			order = append(order, v)
		}
		by[v.String()] = append(by[v.String()], s.node.Name)
	}
	var out []msg.Text
	for _, v := range order {
		out = append(out, msg.Sprintf("%s on %s", v, msg.List(by[v.String()], 0)))
	}
	return msg.Join(out, ", ")
}

// oddOnes splits settings by the value most nodes have; the first of them
// stands for the rest. With equally many it is the first node's.
func oddOnes(all []setting) (odd []setting, usual setting) {
	count := map[string]int{}
	for _, s := range all {
		count[s.norm]++
	}
	best := all[0].norm
	for _, s := range all {
		if count[s.norm] > count[best] {
			best = s.norm
		}
	}
	found := false
	for _, s := range all {
		switch {
		case s.norm != best:
			odd = append(odd, s)
		case !found:
			usual, found = s, true
		}
	}
	return odd, usual
}

func settingOf(n *bundle.Node, pod *staticpod.Pod, name string) setting {
	s := setting{node: n, pod: pod}
	var values []string
	for _, f := range pod.FlagAll(name) {
		s.flag = f
		v := f.Value
		if f.Bare {
			v = "true"
		}
		values = append(values, v)
	}
	if len(values) == 0 {
		s.norm = normal(n, pod, releases.Default(pod.Component(), name)) // often written out on one node and left out on another
		return s
	}
	s.show = strings.Join(values, " ")
	s.norm = normal(n, pod, strings.Join(values, ","))
	return s
}

// normal gives values of one meaning one spelling: order of lists, units of
// durations, capitals of booleans, the node's own name and address.
func normal(n *bundle.Node, pod *staticpod.Pod, v string) string {
	if l := strings.ToLower(v); l == "true" || l == "false" {
		return l
	}
	if d, err := time.ParseDuration(v); err == nil {
		return d.String()
	}
	if a, ok := pod.Flag("advertise-address"); ok && a.Value != "" {
		v = strings.ReplaceAll(v, a.Value, "<address>")
	}
	if len(n.Name) > 2 {
		v = strings.ReplaceAll(v, n.Name, "<node>")
	}
	parts := strings.Split(v, ",")
	for i := range parts {
		parts[i] = strings.TrimSpace(parts[i])
	}
	slices.Sort(parts)
	return strings.Join(slices.Compact(parts), ",")
}

// compareFiles compares what the files behind flags hold.
func compareFiles(p *analyze.Pass, pods []*staticpod.Pod, nodes map[*staticpod.Pod]*bundle.Node) {
	type held struct {
		setting
		content []*flagfiles.Content
		keys    []string
	}
	names := map[string]bool{}
	by := map[string][]held{}
	for _, pod := range pods {
		contents, err := flagfiles.OnNode.Try(p, nodes[pod])
		if err != nil {
			p.UnknownErr(bundle.KindFiles, nodes[pod], err)
			continue
		}
		mine := map[string]*held{}
		var order []string
		for _, u := range pod.Files() {
			c := contents[flagfiles.Key{Component: staticpod.APIServer, Path: u.Path}]
			if c == nil {
				continue
			}
			h := mine[u.Flag.Name]
			if h == nil {
				h = &held{setting: setting{node: nodes[pod], pod: pod, flag: u.Flag}}
				mine[u.Flag.Name] = h
				order = append(order, u.Flag.Name)
			}
			h.content = append(h.content, c)
			h.keys = append(h.keys, c.Keys...)
		}
		for _, name := range order {
			names[name] = true
			by[name] = append(by[name], *mine[name])
		}
	}
	for _, name := range sortedKeys(names) {
		hs := by[name]
		if len(hs) < 2 {
			continue
		}
		usable := true
		redacted := false
		for i := range hs {
			var parts []string
			for _, c := range hs[i].content {
				if c.Err != nil {
					p.UnknownErr(bundle.KindFiles, hs[i].node, c.Err)
					usable = false
					break
				}
				redacted = redacted || c.Redacted
				parts = append(parts, c.Sum)
			}
			hs[i].norm = strings.Join(append(parts, hs[i].keys...), " ")
			if len(hs[i].keys) > 0 {
				slices.Sort(hs[i].keys)
				hs[i].norm = strings.Join(slices.Compact(hs[i].keys), " ")
			}
		}
		if !usable {
			continue
		}
		var all []setting
		for _, h := range hs {
			all = append(all, h.setting)
		}
		odd, usual := oddOnes(all)
		if len(odd) == 0 {
			if redacted {
				p.Unknown(bundle.KindFiles, nil, bundle.Redacted, "--"+name+": the files match, but their secrets are redacted and could not be compared")
			}
			continue
		}
		at := func(n *bundle.Node) held {
			return hs[slices.IndexFunc(hs, func(h held) bool { return h.node == n })]
		}
		bad, good := at(odd[0].node), at(usual.node)
		sev := report.Medium
		if grave[name] && !overlap(bad.keys, good.keys) {
			sev = report.High // sharing a key is a rotation half way
		}
		var files, who []string
		var evidence []analyze.Evidence
		for _, c := range bad.content {
			evidence = append(evidence, analyze.See(c.File.Ref(), identity(c)))
			files = append(files, c.File.Origin)
		}
		for _, c := range good.content {
			evidence = append(evidence, analyze.Expect(c.File.Ref(), identity(c)))
			files = append(files, c.File.Origin)
		}
		for _, s := range odd {
			who = append(who, s.node.Name)
		}
		evidence = append(evidence, analyze.Context(odd[0].flag.Ref, odd[0].flag.Text()))
		slices.Sort(files)
		origins := msg.List(slices.Compact(files), 0)
		where := msg.Sprintf("%s on %s does not match the copy on %s.", origins, msg.List(who, 0), usual.node.Name)
		if field, mine, theirs, ok := bad.content[0].Difference(good.content[0]); ok {
			where = msg.Sprintf("%s on %s does not match the copy on %s (field %s is %s on %s and %s on %s).", origins, msg.List(who, 0), usual.node.Name,
				field, mine, bad.node.Name, theirs, good.node.Name)
		}
		p.Report(analyze.Finding{
			Subject: staticpod.APIServer + " content of --" + name, Severity: sev,
			Text:     msg.Sentences(msg.Sprintf("The file for --%s of kube-apiserver differs between nodes.", name), where, consequence(name)),
			Evidence: evidence,
			Defect:   defect.FilesDiffer{Flag: name},
		})
	}
}

func overlap(a, b []string) bool {
	return slices.ContainsFunc(a, func(k string) bool { return slices.Contains(b, k) })
}

func identity(c *flagfiles.Content) string {
	if len(c.Keys) > 0 {
		short := c.Keys[0]
		if len(short) > 16 {
			short = short[:16]
		}
		return fmt.Sprintf("keys: %d, first SPKI %s", len(c.Keys), short)
	}
	return "sha256 " + c.Sum[:min(16, len(c.Sum))]
}

func consequence(flag string) msg.Text {
	switch flag {
	case "service-account-key-file":
		return msg.Text("Service account tokens that one API server accepts are rejected by another.")
	case "client-ca-file":
		return msg.Text("Client certificates that one API server accepts are rejected by another.")
	case "encryption-provider-config":
		return msg.Text("Data that one API server encrypts may be unreadable for another.")
	case "audit-policy-file":
		return msg.Text("The audit log depends on the node that serves a request.")
	}
	return msg.Text("Requests are handled differently on each node.")
}

func sortedKeys(m map[string]bool) []string {
	out := make([]string, 0, len(m))
	for k := range m {
		out = append(out, k)
	}
	slices.Sort(out)
	return out
}
