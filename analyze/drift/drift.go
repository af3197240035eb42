// Package drift compares a node's static pods with what kubeadm would write
// from the ClusterConfiguration: edits made by hand that the next upgrade
// undoes, and what an upgrade to a target rewrites. It knows no rule.
package drift

import (
	"net/netip"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/patchdir"
	"coldplane/internal/model/podcheck"
)

// Annotations by which kubeadm finds its endpoints.
const (
	apiServerEndpoint = "kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint"
	etcdClientURLs    = "kubeadm.kubernetes.io/etcd.advertise-client-urls"
)

// A Component is one manifest beside what kubeadm of its own minor would have
// written.
type Component struct {
	Name    string
	Pod     *staticpod.Pod
	Minor   int // of the kubeadm it was compared with
	Want    *corev1.Pod
	Edits   []render.Change
	Patched []*bundle.File // files of a patches directory for this component
	// Pending are the differences that come from those patches and from no edit: the manifest does not have them yet.
	Pending []render.Change
	// Untried are the fields of Target that no rule vouches for: a patch sets them, and the manifest does not have them yet.
	Untried []string
	// UntriedFlags are the names of the flags to which a patch gives a value that the manifest does not have yet.
	UntriedFlags []string
	// Configured are the Edits that bring a value of the ClusterConfiguration, and not one of kubeadm's own. It is nil without Target.
	Configured []render.Change
	// Refused says why the kubelet would refuse a Target that has no patches, or is nil.
	Refused error
	// Pinned is the image to which a patch holds the component in Target, or "" if it has the version that kubeadm chose.
	Pinned string
	// Unpatched says why Want and Target lack those patches: a *PatchError, or that the input does not have them whole.
	Unpatched error
	// Rewrites are the changes that an upgrade to the target makes, edits
	// included; nil without a target or when its defaults are not modelled.
	Rewrites []render.Change
	Target   *corev1.Pod

	stock []render.Change
}

// A Node is the comparison of one node.
type Node struct {
	Config     *kubeadm.Config
	Host       render.Host
	Components []*Component
	Unknown    []string // components whose minor is not modelled, with the reason
}

// Of returns the comparison of a component, or nil.
func (n *Node) Of(name string) *Component {
	for _, c := range n.Components {
		if c.Name == name {
			return c
		}
	}
	return nil
}

// OnNode compares a node's manifests.
var OnNode = &analyze.Fact[*Node]{
	Name:  "drift.node",
	Kinds: []bundle.Kind{bundle.KindManifests, bundle.KindKubeadmConfig},
	Needs: []analyze.Need{staticpod.Manifests, running.Config},
	Compute: func(c *analyze.Ctx) (*Node, error) {
		m, err := staticpod.Manifests.Get(c)
		if err != nil {
			return nil, err
		}
		if m.Mirrored { // the API server adds defaults, and kubeadm's patches are on the node
			return nil, analyze.Missing(bundle.KindManifests, c.Node().Name, bundle.NotCollected, "the input has mirror pods, but not their manifests")
		}
		cfg, err := running.Config.Get(c)
		if err != nil {
			return nil, err
		}
		out := &Node{Config: cfg, Host: host(c.Node(), m)}
		minor := minorOf(m.Component(staticpod.APIServer))
		byMinor := map[int]render.Components{}
		for _, name := range staticpod.Components() {
			pod := m.Component(name)
			if pod == nil || name == staticpod.Etcd && cfg.External() {
				continue
			}
			own := minorOf(pod)
			if name == staticpod.Etcd {
				own = minor
			}
			switch {
			case own == 0:
				out.Unknown = append(out.Unknown, name+": the image tag is not a version")
				continue
			case !render.Known(own):
				out.Unknown = append(out.Unknown, name+": the defaults of kubeadm 1."+strconv.Itoa(own)+" are unknown")
				if edits := overridden(pod, name, cfg); len(edits) > 0 {
					out.Components = append(out.Components, &Component{Name: name, Pod: pod, Minor: own, Edits: edits})
				}
				continue
			}
			h := out.Host
			d := &Component{Name: name, Pod: pod, Minor: own, Patched: patchdir.Of(c.Node()).For(name)}
			d.compare(cfg, h, byMinor)
			d.compareStock(h)
			if t, ok := releases.Parse(c.Target()); ok && t.Major == 1 && render.Known(t.Minor) {
				d.Target = d.written(t.Minor, "v"+t.String(), cfg, h)
				if d.Target != nil {
					d.Rewrites = render.Compare(&pod.Pod, pod.Main(), flagsOf(pod), d.Target)
					plain := render.Pods(t.Minor, "v"+t.String(), &cfg.ClusterConfiguration, h)[name]
					d.comparePatched(plain)
					d.findConfigured()
					if len(d.Patched) == 0 {
						d.Refused = podcheck.Refusal(plain)
					}
				}
			}
			out.Components = append(out.Components, d)
		}
		return out, nil
	},
}

// overridden are the flags that the manifest sets to something else than extraArgs of the
// ClusterConfiguration: these count with every kubeadm, also one whose own flags are not known.
func overridden(pod *staticpod.Pod, name string, cfg *kubeadm.Config) (out []render.Change) {
	args := map[string]kubeadm.Args{staticpod.APIServer: cfg.APIServer.ExtraArgs, staticpod.ControllerManager: cfg.ControllerManager.ExtraArgs, staticpod.Scheduler: cfg.Scheduler.ExtraArgs}[name]
	for _, flag := range neverWritten {
		if f, ok := pod.Flag(flag); ok && !slices.ContainsFunc(args, func(a kubeadm.Arg) bool { return a.Name == flag }) {
			out = append(out, render.Change{Kind: render.FlagChange, Item: "--" + flag, Have: f.Value, Pointer: f.Ref.Pointer})
		}
	}
	for _, a := range args {
		fs := pod.FlagAll(a.Name)
		if len(fs) == 0 || strings.Contains(a.Value+fs[0].Value, ",") || // kubeadm merges some lists with its own
			slices.ContainsFunc(fs, func(f staticpod.Flag) bool { return f.Value == a.Value || f.Dynamic }) {
			continue
		}
		out = append(out, render.Change{Kind: render.FlagChange, Item: "--" + a.Name, Have: fs[0].Value, Want: a.Value, Pointer: fs[0].Ref.Pointer})
	}
	return out
}

func minorOf(p *staticpod.Pod) int {
	if p == nil {
		return 0
	}
	v, ok := releases.Parse(p.ImageTag())
	if !ok || v.Major != 1 {
		return 0
	}
	return v.Minor
}

// host reads what kubeadm knows of the node from the annotations kubeadm
// itself reads, else from the flags.
func host(n *bundle.Node, m *staticpod.Dir) render.Host {
	h := render.Host{Name: n.Name, BindPort: 6443}
	if p := m.Component(staticpod.APIServer); p != nil {
		addr := p.Annotations[apiServerEndpoint]
		if ap, err := netip.ParseAddrPort(addr); err == nil {
			h.AdvertiseAddress, h.BindPort = ap.Addr().String(), int32(ap.Port())
		} else {
			if f, ok := p.Flag("advertise-address"); ok {
				h.AdvertiseAddress = f.Value
			}
			if f, ok := p.Flag("secure-port"); ok {
				if n, err := strconv.ParseInt(f.Value, 10, 32); err == nil {
					h.BindPort = int32(n)
				}
			}
		}
	}
	if p := m.Component(staticpod.Etcd); p != nil {
		if f, ok := p.Setting("name"); ok {
			h.Name = f.Value
		}
		if name := founded(p); name != "" {
			h.Name = name
		}
		if h.AdvertiseAddress == "" {
			u := p.Annotations[etcdClientURLs]
			if f, ok := p.Setting("advertise-client-urls"); u == "" && ok {
				u = f.Value
			}
			if urls, _ := endpoint.List(u); len(urls) > 0 {
				h.AdvertiseAddress = urls[0].Host
			}
		}
	}
	if p := m.Component(staticpod.ControllerManager); p != nil {
		// kubeadm gives an empty signing key when the CA's key is elsewhere.
		if f, ok := p.Flag("cluster-signing-key-file"); ok && f.Value == "" {
			h.ExternalCA = true
		}
	}
	return h
}

// founded is the name that --initial-cluster gives the member at its own peer URL,
// "" without one. kubeadm writes the same in --name.
func founded(etcd *staticpod.Pod) string {
	own, ok := etcd.Setting("initial-advertise-peer-urls")
	initial, there := etcd.Setting("initial-cluster")
	if !ok || !there || own.Value == "" {
		return ""
	}
	for _, m := range initial.List() {
		if name, url, _ := strings.Cut(m, "="); url == own.Value {
			return name
		}
	}
	return ""
}

func flagsOf(p *staticpod.Pod) []render.Flag {
	var out []render.Flag
	for _, f := range p.Flags {
		if f.Container != p.Main() {
			continue
		}
		v := f.Value
		if f.Bare {
			v = "true"
		}
		out = append(out, render.Flag{Name: f.Name, Value: v, Pointer: f.Ref.Pointer})
	}
	return out
}

// compare compares with kubeadm of the manifest's own minor. An etcd manifest
// may be older than the API server beside it: kubeadm leaves it alone when the
// version of etcd does not change. byMinor keeps the rendered pods for the node's other components.
func (c *Component) compare(cfg *kubeadm.Config, h render.Host, byMinor map[int]render.Components) {
	var others []*corev1.Pod
	minor := c.Minor
	for m := render.OldestMinor; m <= render.NewestMinor; m++ {
		if byMinor[m] == nil {
			byMinor[m] = render.Pods(m, "", &cfg.ClusterConfiguration, h)
		}
		if m != minor {
			others = append(others, byMinor[m][c.Name])
		}
	}
	oldest := minor
	if c.Name == staticpod.Etcd {
		oldest = max(minor-4, render.OldestMinor)
	}
	for m := oldest; m <= minor; m++ {
		want := c.written(m, "", cfg, h)
		if want == nil {
			continue
		}
		edits := render.Compare(&c.Pod.Pod, c.Pod.Main(), flagsOf(c.Pod), want, others...)
		if c.Want == nil || len(edits) <= len(c.Edits) {
			c.Minor, c.Want, c.Edits = m, want, edits
		}
	}
	if c.Want != nil && len(c.Patched) > 0 {
		c.setPendingApart(render.Compare(&c.Pod.Pod, c.Pod.Main(), flagsOf(c.Pod), render.Pods(c.Minor, "", &cfg.ClusterConfiguration, h)[c.Name], others...))
	}
}

// written returns the pod that kubeadm of a minor version writes, with the patches if they apply. It sets Unpatched.
func (c *Component) written(minor int, version string, cfg *kubeadm.Config, h render.Host) *corev1.Pod {
	plain := render.Pods(minor, version, &cfg.ClusterConfiguration, h)[c.Name]
	patched, err := patchedPod(plain, c.Patched)
	if c.Unpatched = err; err != nil {
		return plain
	}
	return patched
}

// Generated returns the pod that kubeadm of a minor version writes for a component on a node, which need not have that manifest.
// It is nil for an external etcd. The error says why the pod lacks the node's patches.
func Generated(m *staticpod.Dir, component string, minor int, cfg *kubeadm.Config) (*corev1.Pod, error) {
	c := &Component{Name: component, Patched: patchdir.Of(m.Node).For(component)}
	pod := c.written(minor, "", cfg, host(m.Node, m))
	return pod, c.Unpatched
}

// Skip reports whether a change is asked about by a rule of its own, the data
// directory (DIR102), or changes nothing: a default that is written out.
func Skip(name string, c render.Change) bool {
	usual := releases.Default(name, strings.TrimPrefix(c.Item, "--"))
	if c.Kind == render.FlagChange && c.Want == "" && usual != "" && (c.Have == usual || c.Have == masked.Unknown) { // a masked value may be it
		return true
	}
	return name == staticpod.Etcd && (c.Item == "--data-dir" || c.Kind == render.MountChange && !strings.Contains(c.Item, "pki"))
}
