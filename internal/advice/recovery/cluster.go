package recovery

import (
	"cmp"
	"regexp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/quorum"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/excerpt"
	"coldplane/internal/model/forecast"
	"coldplane/internal/model/health"
	"coldplane/internal/model/procedure"
	"coldplane/internal/model/unreachable"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A cluster is the state that plans are made from.
type cluster struct {
	shell.Platform
	engine  *analyze.Engine
	report  *report.Report
	cause   *report.Finding     // that the plan is for; nil for the headline
	config  *kubeadm.Config     // nil when not known
	objects *quorum.NodeObjects // nil when not known
	etcd    *quorum.Cluster     // nil when not known; of a split cluster, the larger part
	nodes   []*node             // those in the evidence first

	unreachable []unreachable.Node
	causes      []*report.Finding // that are independent of the headline
	covered     []*report.Finding // by the plan for which a repair is being made

	rules    []*analyze.Rule   // for forecasts
	baseline *[]report.Finding // the forecast without edits; nil until one is needed
}

// A node is a machine of the control plane. Only its name is known when it is not in the evidence.
type node struct {
	name    string
	files   *bundle.Node
	pasted  bool // the input has only text of it, so its files are taken to be where kubeadm puts them
	errors  excerpt.Errors
	pods    *staticpod.Dir       // never nil
	service *etcdservice.Service // nil unless systemd runs its etcd
	dirs    etcddir.Dirs
	data    etcddata.Account
	store   *etcdstore.Store // the database in use; nil when it was not read
	health  *health.Node
	member  *quorum.Member      // in cluster.etcd; nil when it has none
	earlier procedure.PlanState // what an unfinished plan has done here
	// edited are the flags that earlier steps of the plan have set, or as "" removed.
	edited map[flagOf]string
	// rewritten are the files that earlier steps have edited, while a plan is being written.
	rewritten map[string]string
	// endpoint is the client URL of an external member that only kubeadm-config names.
	endpoint string
}

// A flagOf is a flag of a component.
type flagOf struct {
	component report.ComponentName
	name      string
}

// noteEdits lets later steps see the flags as some changes leave them.
func (n *node) noteEdits(of report.ComponentName, changes []report.Change) {
	if n.edited == nil {
		n.edited = map[flagOf]string{}
	}
	for _, c := range changes {
		if c.Op == report.SetFlag || c.Op == report.RemoveFlag {
			n.edited[flagOf{of, c.Flag}] = c.Value
		}
	}
}

func gather(e *analyze.Engine, platform shell.Platform, r *report.Report, rules []*analyze.Rule) *cluster {
	c := &cluster{Platform: platform, engine: e, report: r, config: known(running.Config.Get(e.Ctx(nil))), objects: known(quorum.Nodes.Get(e.Ctx(nil)))}
	c.unreachable, c.rules = unreachable.Nodes(e), forecast.Rules(rules)
	for _, in := range e.Set().Nodes {
		ctx := e.Ctx(in)
		n := c.node(in.Name)
		n.files, n.dirs, n.health = in, known(etcddir.OnNode.Get(ctx)), known(health.OnNode.Get(ctx))
		n.data = *cmp.Or(known(etcddata.OnNode.Get(ctx)), &n.data)
		n.earlier = known(procedure.OpenPlan.Get(e.Ctx(nil)))[in]
		if d := known(staticpod.Manifests.Get(ctx)); d != nil && !d.Mirrored {
			n.pods = d
		}
		n.errors = known(excerpt.OnNode.Get(ctx))
		if n.pasted = isPasted(ctx) && !mentions(ctx, otherDistribution); n.pasted && len(e.Set().Nodes) == 1 && !(in.Named && mentions(ctx, lazyregexp.New(regexp.QuoteMeta(strings.ToValidUTF8(in.Name, ""))))) {
			n.name = unnamedNode
		}
		if n.pod(component.Etcd) == nil {
			n.service = known(etcdservice.OnNode.Get(ctx))
		}
		if db := known(etcddb.OnNode.Get(ctx)).Live(); db != nil {
			n.store = db.Store
		}
	}
	if v := known(quorum.Joined.Get(e.Ctx(nil))); v != nil {
		c.useEtcd(slices.MaxFunc(v.Clusters, byWeight))
	}
	if c.objects != nil {
		for _, o := range c.objects.ControlPlanes() {
			c.node(o.Name)
		}
	}
	return c
}

// useEtcd makes one of the etcd clusters in the evidence the one that plans are for.
func (c *cluster) useEtcd(etcd *quorum.Cluster) {
	c.etcd = etcd
	for _, n := range c.nodes {
		n.member = nil
	}
	for _, m := range etcd.Members {
		if name := c.nodeName(m); name != "" && !m.Ghost {
			c.node(name).member = m
		}
	}
}

// root is the finding that the plan is for.
func (c *cluster) root() *report.Finding {
	return cmp.Or(c.cause, c.report.HeadlineFinding(), &report.Finding{})
}

// known returns a fact, or its zero value when it is missing.
func known[T any](v T, err error) (zero T) {
	if err != nil {
		return zero
	}
	return v
}

// node returns the node of a name, and adds it if it is new.
func (c *cluster) node(name string) *node {
	if i := slices.IndexFunc(c.nodes, func(n *node) bool { return n.name == name || n.files != nil && n.files.Name == name }); i >= 0 {
		return c.nodes[i]
	}
	c.nodes = append(c.nodes, &node{name: name, pods: &staticpod.Dir{}})
	return c.nodes[len(c.nodes)-1]
}

// nodeName is the name of the machine that a member runs on, "" when nothing tells.
func (c *cluster) nodeName(m *quorum.Member) string {
	if home := m.Home(); home != nil {
		return home.Name
	}
	for _, n := range c.nodes {
		if m.Name != "" && n.etcdSetting("name") == m.Name {
			return n.name
		}
	}
	if o := c.objects.Of(m); o != nil {
		return o.Name
	}
	return m.Name
}

// where returns the node that a finding is about, if its files are in the evidence.
func (c *cluster) where(f *report.Finding) *node {
	name := f.Node
	if changed, ok := f.Defect.(defect.Changed); ok && f.Args.Change.Path != "" {
		name = changed.Node
	}
	if name == "" && len(f.Evidence) > 0 {
		name = f.Evidence[0].Node
	}
	return c.first(func(n *node) bool { return n.files != nil && n.files.Name == name })
}

func (c *cluster) first(ok func(*node) bool) *node {
	if i := slices.IndexFunc(c.nodes, ok); i >= 0 {
		return c.nodes[i]
	}
	return nil
}

func (c *cluster) filter(ok func(*node) bool) []*node {
	return slices.DeleteFunc(slices.Clone(c.nodes), func(n *node) bool { return !ok(n) })
}

// findings are those with one of the reasons that go on and need action, apart from an earlier plan.
func (c *cluster) findings(reasons ...report.Reason) (out []*report.Finding) {
	for i := range c.report.Findings {
		f := &c.report.Findings[i]
		planned := len(f.Fix) > 0 && f.Fix[0] == caution.FixedByPlan || slices.Contains(c.covered, f)
		if !planned && f.EndedAt == nil && f.Severity.AtLeast(report.Medium) && f.Confidence != report.Possible && (reasons == nil || slices.Contains(reasons, f.Reason)) {
			out = append(out, f)
		}
	}
	return out
}

// controlPlanes are the nodes that run an API server.
func (c *cluster) controlPlanes() []*node {
	return c.filter(func(n *node) bool {
		if n.pods.ControlPlane() || n.files != nil && !c.Kubeadm && !c.isAgent(n) {
			return true
		}
		return c.objects != nil && slices.ContainsFunc(c.objects.ControlPlanes(), func(o quorum.NodeObject) bool { return o.Name == n.name })
	})
}

// admin is a node from which to reach the API: one whose API server is up, if there is one.
func (c *cluster) admin() *node {
	nodes := c.controlPlanes()
	if i := slices.IndexFunc(nodes, func(n *node) bool { return n.is(component.APIServer, health.Up) }); i >= 0 {
		return nodes[i]
	}
	if len(nodes) == 0 {
		return nil
	}
	return nodes[0]
}

func (n *node) pod(c report.ComponentName) *staticpod.Pod { return n.pods.Component(string(c)) }

// is reports whether a component was last seen in one of the states.
func (n *node) is(c report.ComponentName, states ...health.State) bool {
	return n.health != nil && n.health.Of(c) != nil && slices.Contains(states, n.health.Of(c).Now().State)
}

// unitOf is what systemd says of a component, or nil.
func (n *node) unitOf(c report.ComponentName) *health.Service {
	if n.health == nil || n.health.Of(c) == nil {
		return nil
	}
	return n.health.Of(c).Service
}

// podOrder has the static pods of the control plane in the order in which they need each other.
var podOrder = []report.ComponentName{component.Etcd, component.APIServer, component.ControllerManager, component.Scheduler}

// components are the static pods of the control plane that the node has a manifest for, etcd first.
func (n *node) components() (out []report.ComponentName) {
	for _, c := range podOrder {
		if n.pod(c) != nil {
			out = append(out, c)
		}
	}
	return out
}

// etcdFlag is a setting of the node's etcd.
func (n *node) etcdFlag(name string) (f staticpod.Flag, ok bool) {
	if pod := n.pod(component.Etcd); pod != nil {
		f, ok = pod.Setting(name)
	} else if n.service != nil {
		f, ok = n.service.Setting(name)
	}
	return f, ok && !f.Dynamic
}

// etcdSetting is the value of etcdFlag, "" when it is not known.
func (n *node) etcdSetting(name string) string {
	if value, ok := n.edited[flagOf{component.Etcd, name}]; ok {
		return value
	}
	if f, ok := n.etcdFlag(name); ok {
		return f.Value
	}
	return ""
}

// etcdFile is the file that configures the node's etcd, "" when it is not known.
func (n *node) etcdFile() string {
	f, _ := n.etcdFlag("name")
	return f.Ref.Origin
}

// dataDir is etcd's data directory on the host, "" when it is not known.
func (n *node) dataDir() string {
	if pod := n.pod(component.Etcd); pod != nil {
		dir, _ := etcddir.HostPaths(pod)
		return dir
	}
	return n.etcdSetting("data-dir")
}

// peer is the node's entry in --initial-cluster; ok is false when it is not known or only local.
func (n *node) peer() (p peer, ok bool) {
	p.name = n.etcdSetting("name")
	if urls := n.etcdSetting("initial-advertise-peer-urls"); urls != "" {
		p.urls = strings.Split(urls, ",")
	}
	if m := n.member; m != nil && (p.name == "" || p.urls == nil) {
		p = peer{cmp.Or(p.name, m.Name), m.PeerURLs}
	}
	urls, bad := endpoint.List(strings.Join(p.urls, ","))
	return p, p.name != "" && len(urls) > 0 && len(bad) == 0 && !slices.ContainsFunc(urls, endpoint.URL.Loopback)
}

// read returns a small file of the node, "" when it cannot be read.
func (n *node) read(file string) string {
	if text, ok := n.rewritten[file]; ok || n.files == nil {
		return text
	}
	f, err := n.files.Stat(file)
	if err != nil {
		return ""
	}
	return string(known(f.Bytes(1 << 20)))
}

func names(nodes []*node) string {
	var out []string
	for _, n := range nodes {
		if !slices.Contains(out, n.name) {
			out = append(out, n.name)
		}
	}
	return strings.Join(out, ", ")
}
