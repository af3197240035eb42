package ext

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcdlisten"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "EXT101", Name: "external-etcd-endpoints-inconsistent", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.Critical, report.High},
	Component:  component.APIServer, Reason: reason.ExternalEtcdMismatch,
	Doc: analyze.Doc{
		Title: "API server uses the wrong endpoints for the external etcd",
		Why: "All API servers of a cluster must use the same etcd. An API server with other endpoints does not start, or serves data from a different etcd. The next " +
			"kubeadm upgrade replaces endpoints that are set only in the manifest with those in kubeadm-config.",
		Fix: "Set --etcd-servers on every API server to the client URLs of the external etcd.",
		Links: []string{
			"https://kubernetes.io/docs/setup/production-environment/tools/kubeadm/high-availability/",
			"https://github.com/kubernetes-sigs/kubespray/issues/5494",
		},
		Since: "v0.1",
	},
	Needs: []analyze.Need{config.ControlPlane},
	Wants: append(slices.Clone(needs), etcdservice.OnNode, quorum.Joined),
	Run:   inconsistent,
})

func inconsistent(p *analyze.Pass) error {
	t := know(p)
	if stop, err := t.applies(p); stop {
		return err
	}
	want := endpoint.Set(t.endpoints)
	if len(t.clients) == 0 {
		return p.NotApplicable("no API server in the input")
	}
	for _, c := range t.clients {
		switch {
		case c.flag.Ref.IsZero() || c.flag.Dynamic:
			p.Unknown(bundle.KindManifests, c.node, bundle.Undecided, "--etcd-servers is not set, or contains a variable")
			continue
		case t.dead(p, c):
			continue
		case t.misdialled(p, c):
			continue
		case t.strangers(p, c):
			continue
		}
		if len(want) == 0 {
			t.against(p, c, t.clients[0].set(), analyze.Expect(t.clients[0].flag.Ref, t.clients[0].flag.Text()), msg.Sprintf("the API server on %s", t.clients[0].node.Name))
			continue
		}
		ref, _ := t.where()
		ref.Role = report.RoleExpected
		t.against(p, c, want, ref, "kubeadm-config")
	}
	if t.cfg == nil && len(t.clients) == 1 {
		p.Unknown(bundle.KindKubeadmConfig, nil, bundle.NotCollected, "only one API server, and no kubeadm-config to compare it with")
	}
	return nil
}

// dead reports an API server all of whose endpoints are its own machine, where
// no etcd runs.
func (t *topology) dead(p *analyze.Pass, c *client) bool {
	if len(c.urls) == 0 || c.stacked {
		return false
	}
	for _, u := range c.urls {
		if !u.Loopback() {
			return false
		}
	}
	want := endpoint.Set(t.endpoints)
	if slices.Equal(c.set(), want) {
		return false // a proxy on every node
	}
	sev, why := report.Critical, msg.Text("no etcd runs on this node")
	if s, err := etcdservice.OnNode.Try(p, c.node); err == nil && s != nil || slices.ContainsFunc(t.endpoints, func(u endpoint.URL) bool { return u.Host == c.own }) {
		sev, why = report.High, msg.Text("etcd is configured at another address")
	}
	evidence := []analyze.Evidence{analyze.See(c.flag.Ref, c.flag.Text())}
	outside := msg.Text("")
	if ref, ok := t.where(); ok && len(want) > 0 {
		ref.Role = report.RoleExpected
		evidence = append(evidence, ref)
		outside = msg.Sprintf("The external etcd is at %s.", msg.List(want, 0))
	}
	times := msg.Text("")
	if len(c.urls) > 1 && len(c.set()) == 1 {
		times = msg.Sprintf("--etcd-servers lists that URL %d times.", len(c.urls))
	}
	p.Report(analyze.Finding{
		Node: c.node, Subject: "kube-apiserver --etcd-servers", Severity: sev,
		Text:     msg.Sentences(msg.Sprintf("kube-apiserver connects to etcd at %s, but %s.", msg.List(c.set(), 0), why), times, outside),
		Evidence: evidence, Defect: defect.WrongEtcdServers{At: c.flag.Ref, Want: want}, Args: t.restore(c),
	})
	return true
}

// misdialled reports endpoints that lead to another port than the client port
// of a member whose manifest is known.
func (t *topology) misdialled(p *analyze.Pass, c *client) bool {
	var wrong []msg.Text
	var at *etcdlisten.Member
	for _, u := range c.urls {
		r, m := etcdlisten.Dial(t.members, c.node, u)
		if r == etcdlisten.ClientPort || r == etcdlisten.NotKnown {
			continue
		}
		what := map[etcdlisten.Reach]msg.Text{etcdlisten.PeerPort: msg.Text("etcd's peer port"), etcdlisten.MetricsPort: msg.Text("etcd's metrics port"),
			etcdlisten.OtherScheme: msg.Text("wrong scheme"), etcdlisten.OtherAddress: msg.Text("etcd does not listen on that address"), etcdlisten.NothingThere: msg.Text("etcd does not listen on that port")}[r]
		wrong = append(wrong, msg.Sprintf("%s (%s)", u, what))
		at = m
	}
	for _, b := range c.bad {
		wrong = append(wrong, msg.Sprintf("%s (not a valid URL)", b))
	}
	if len(wrong) == 0 {
		return false
	}
	sev := report.High
	if len(wrong) == len(c.urls)+len(c.bad) {
		sev = report.Critical
	}
	evidence := []analyze.Evidence{analyze.See(c.flag.Ref, c.flag.Text())}
	if at != nil && !at.ClientFlag.Ref.IsZero() {
		evidence = append(evidence, analyze.Expect(at.ClientFlag.Ref, at.ClientFlag.Text()))
	}
	p.Report(analyze.Finding{
		Node: c.node, Subject: "kube-apiserver --etcd-servers", Severity: sev,
		Text:     msg.Sprintf("kube-apiserver cannot reach etcd at %s.", msg.List(wrong, 0)),
		Evidence: evidence, Defect: defect.WrongEtcdServers{At: c.flag.Ref}, Args: t.restore(c),
	})
	return true
}

// strangers reports endpoints that no member announces, where etcd's own list of
// members is at hand. An address in front of all members is announced by none, so
// at least one endpoint must be a member's.
func (t *topology) strangers(p *analyze.Pass, c *client) bool {
	v, err := quorum.Joined.Try(p, nil)
	if err != nil {
		return false
	}
	for _, cl := range v.Clusters {
		var announced []string
		var ref analyze.Evidence
		for _, m := range cl.Members {
			if len(m.ClientURLs) == 0 && !m.Ghost {
				announced = nil // a member that has not told its address may be the one
				break
			}
			urls, _ := endpoint.List(strings.Join(m.ClientURLs, ","))
			announced = append(announced, endpoint.Set(urls)...)
			if len(m.Claims) > 0 {
				ref = analyze.Expect(m.Claims[0].Ref, m.Claims[0].Text)
			}
		}
		var strange []string
		for _, u := range c.urls {
			if s := endpoint.Set([]endpoint.URL{u}); endpoint.IsIP(u.Host) && !slices.Contains(announced, s[0]) {
				strange = append(strange, u.String())
			}
		}
		if len(strange) == 0 || len(announced) == 0 || !slices.ContainsFunc(c.set(), func(u string) bool { return slices.Contains(announced, u) }) {
			continue
		}
		slices.Sort(announced)
		p.Report(analyze.Finding{
			Node: c.node, Subject: "kube-apiserver --etcd-servers", Severity: report.High,
			Text: msg.Sprintf("kube-apiserver uses %s, which no external etcd member advertises. The members advertise %s.",
				msg.List(strange, 0), msg.List(announced, 0)),
			Evidence: []analyze.Evidence{analyze.See(c.flag.Ref, c.flag.Text()), ref}, Defect: defect.WrongEtcdServers{At: c.flag.Ref},
		})
		return true
	}
	return false
}

// against compares one API server's endpoints with what they should be.
func (t *topology) against(p *analyze.Pass, c *client, want []string, other analyze.Evidence, who msg.Text) {
	have := c.set()
	var missing, extra []string
	for _, u := range want {
		if !slices.Contains(have, u) {
			missing = append(missing, u)
		}
	}
	for _, u := range have {
		if !slices.Contains(want, u) {
			extra = append(extra, u)
		}
	}
	if len(missing)+len(extra) == 0 {
		return
	}
	parts := []msg.Text{msg.Sprintf("--etcd-servers of kube-apiserver does not match %s.", who)}
	if len(extra) > 0 {
		parts = append(parts, msg.Sprintf("Only this flag lists %s.", msg.List(extra, 0)))
	}
	if len(missing) > 0 {
		parts = append(parts, msg.Sprintf("It is missing %s.", msg.List(missing, 0)))
	}
	p.Report(analyze.Finding{
		Node: c.node, Subject: "kube-apiserver --etcd-servers", Severity: report.High,
		Text:     msg.Sentences(parts...),
		Evidence: []analyze.Evidence{analyze.See(c.flag.Ref, c.flag.Text()), other}, Defect: defect.WrongEtcdServers{At: c.flag.Ref, Want: want},
	})
}

// restore gives an API server that cannot reach etcd the endpoints of kubeadm-config,
// unless those are known to be wrong too.
func (t *topology) restore(c *client) report.Args {
	want := endpoint.Set(t.endpoints)
	wrong := func(u endpoint.URL) bool {
		r, _ := etcdlisten.Dial(t.members, c.node, u)
		return r != etcdlisten.ClientPort && r != etcdlisten.NotKnown
	}
	if slices.Equal(want, c.set()) || slices.ContainsFunc(t.endpoints, wrong) {
		return report.Args{}
	}
	return report.Args{Change: blame.SetFlag(c.node, c.flag, strings.Join(want, ","))}
}
