package plan

import (
	"slices"
	"strings"

	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/shell"
	"coldplane/internal/advice/upgradeflags"
	"coldplane/internal/evidence/layout"
)

// A machine is a node as it is before the upgrade. Versions are zero when not known.
type machine struct {
	name               string
	apiServer, kubelet releases.Version
	crio               releases.Version // zero for another runtime
	collected          bool
	flags              upgradeflags.Node
}

func names(all []*machine) (out []string) {
	for _, m := range all {
		out = append(out, m.name)
	}
	return out
}

// nodes finds the control-plane nodes and the workers, and what runs.
func (p *planner) nodes() {
	objects, _ := running.Nodes.Get(p.e.Ctx(nil)) // none without a database
	var collected []*machine
	for _, n := range p.e.Set().Nodes {
		collected = append(collected, p.machineOf(n, objects))
	}
	if p.from.IsZero() && p.cfg != nil {
		p.from, _ = releases.Parse(p.cfg.KubernetesVersion)
	}
	if !p.from.IsZero() {
		p.plan.From = "v" + p.from.String()
	}
	p.pkgs = packagesOf(objects)
	for _, o := range objects {
		m := &machine{name: o.Name}
		if i := slices.IndexFunc(collected, func(m *machine) bool { return m.name == o.Name }); i >= 0 {
			m = collected[i]
		}
		if version, ok := strings.CutPrefix(o.Runtime, "cri-o://"); ok {
			m.crio, _ = releases.Parse(version)
		}
		switch m.kubelet = o.Kubelet; {
		case slices.Contains(p.control, m):
		case o.ControlPlane:
			if p.control = append(p.control, m); !m.collected {
				p.plan.Uncollected = append(p.plan.Uncollected, m.name)
			}
		default:
			p.workers = append(p.workers, m)
		}
	}
}

// machineOf describes a collected node, and adds it to the control plane if it has an API server.
func (p *planner) machineOf(n *bundle.Node, objects running.Objects) *machine {
	m := &machine{name: objectName(n.Name, objects), collected: true, flags: upgradeflags.Of(p.e.Ctx(n))}
	versions, _ := running.OnNode.Get(p.e.Ctx(n)) // nil has none
	a := versions.Of(staticpod.APIServer)
	if a == nil && layout.Of(n).HasServer() && !shell.IsAgent(n) { // a server brings all of Kubernetes in one version
		a = versions.Of(running.Kubelet)
	}
	if a != nil {
		if m.apiServer, p.control = a.Version, append(p.control, m); p.from.IsZero() || a.Less(p.from) {
			p.from = a.Version
		}
	}
	if member := versions.Of(staticpod.Etcd); member != nil {
		if !p.local {
			p.member = n
		}
		if p.local = true; p.etcd.IsZero() || member.Less(p.etcd) {
			p.etcd = member.Version
		}
	}
	return m
}

// objectName is the name of a host's Node, which may differ from the host name in its case and its domain.
func objectName(host string, objects running.Objects) string {
	alike := slices.DeleteFunc(slices.Clone(objects), func(o *running.Object) bool {
		a, b := strings.ToLower(host)+".", o.Name+"."
		return !strings.HasPrefix(a, b) && !strings.HasPrefix(b, a)
	})
	if len(alike) == 1 {
		return alike[0].Name
	}
	return host
}

func (p *planner) unseenWorkers() []string {
	return names(slices.DeleteFunc(slices.Clone(p.workers), func(m *machine) bool { return m.collected }))
}
