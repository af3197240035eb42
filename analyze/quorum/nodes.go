package quorum

import (
	"net/netip"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/host"
	"coldplane/analyze/objects"
	"coldplane/bundle"
)

// NodeObjects are the Node objects of the newest database that could be read.
type NodeObjects struct {
	List []NodeObject
	Ref  bundle.Ref // of the database

	names map[string][]string // addresses by name, of the machines' hosts files
}

// A NodeObject is what placement and membership need of a Node.
type NodeObject struct {
	Name         string
	ControlPlane bool   // labelled node-role.kubernetes.io/control-plane (or master)
	Reserved     bool   // tainted so that ordinary pods stay away
	Zone         string // by its label
	CloudZone    string // by its provider id
	SystemUUID   string // of the firmware, in lower case
	Addresses    []string
	Ref          bundle.Ref
}

// Find returns the Node of a name, or nil.
func (n *NodeObjects) Find(name string) *NodeObject {
	for i := range n.List {
		if n.List[i].Name == name {
			return &n.List[i]
		}
	}
	return nil
}

// Of finds the Node a member runs on: by name, else by an address of its peer
// URLs; nil when there is none. n may be nil.
func (n *NodeObjects) Of(m *Member) *NodeObject {
	if n == nil {
		return nil
	}
	if o := n.Find(m.Name); o != nil {
		return o
	}
	hosts := make([]string, len(m.PeerURLs))
	for i, u := range m.PeerURLs {
		hosts[i] = Host(u)
	}
	for i := range n.List {
		o := &n.List[i]
		if sameHost(o.Name, m.Name) {
			return o
		}
		for _, h := range hosts {
			if sameHost(o.Name, h) || slices.Contains(o.Addresses, h) || slices.ContainsFunc(n.names[h], func(a string) bool { return slices.Contains(o.Addresses, a) }) {
				return o
			}
		}
	}
	return nil
}

// Calls reports whether a name that people use means a member: its own name, its
// Node's, or the host of a peer URL, with or without the domain. n may be nil.
func (n *NodeObjects) Calls(m *Member, name string) bool {
	if o := n.Of(m); o != nil && sameHost(o.Name, name) {
		return true
	}
	return sameHost(m.Name, name) || slices.ContainsFunc(m.PeerURLs, func(u string) bool { return sameHost(Host(u), name) })
}

// Located reports whether a peer URL of the member leads to an address: it holds
// one, or a machine's hosts file knows its name.
func (n *NodeObjects) Located(m *Member) bool {
	return slices.ContainsFunc(m.PeerURLs, func(u string) bool {
		h := Host(u)
		_, err := netip.ParseAddr(h)
		return err == nil || len(n.names[h]) > 0
	})
}

// sameHost compares two names of a machine, of which one may lack the domain.
func sameHost(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	if a == "" || b == "" {
		return false
	}
	return a == b || !strings.Contains(a, ".") && strings.HasPrefix(b, a+".") || !strings.Contains(b, ".") && strings.HasPrefix(a, b+".")
}

// Names are the Nodes' names, at most twenty.
func (n *NodeObjects) Names() []string {
	var out []string
	for _, o := range n.List {
		if len(out) == 20 {
			return append(out, "…")
		}
		out = append(out, o.Name)
	}
	return out
}

// ControlPlanes are the Nodes labelled as control plane.
func (n *NodeObjects) ControlPlanes() []NodeObject {
	var out []NodeObject
	for _, o := range n.List {
		if o.ControlPlane {
			out = append(out, o)
		}
	}
	return out
}

// Nodes are the Node objects of the cluster's newest database. Encrypted and
// unreadable ones are left out.
var Nodes = &analyze.Fact[*NodeObjects]{
	Name:  "quorum.nodes",
	Scope: analyze.PerCluster,
	Kinds: []bundle.Kind{bundle.KindStore},
	Needs: []analyze.Need{objects.Any, host.Names},
	Compute: func(c *analyze.Ctx) (*NodeObjects, error) {
		s, err := objects.Any.Get(c)
		if err != nil {
			return nil, err
		}
		if s.Exported() && !s.Nodes().Complete() { // its users conclude from a Node that is not there
			return nil, analyze.Missing(bundle.KindStore, "", s.Nodes().Reason(), s.Nodes().Unread("nodes"))
		}
		out := &NodeObjects{Ref: s.Origin(), names: map[string][]string{}}
		for _, n := range s.Telling(c.Omit).Nodes().Items {
			out.List = append(out.List, nodeObject(n))
		}
		for _, n := range c.Nodes() {
			names, err := host.Names.Of(c, n)
			if err != nil {
				continue
			}
			for name, addrs := range names {
				out.names[name] = append(out.names[name], addrs...)
			}
		}
		return out, nil
	},
}

func nodeObject(n objects.Object[corev1.Node]) NodeObject {
	v := n.Value
	o := NodeObject{Name: v.Name, SystemUUID: strings.ToLower(v.Status.NodeInfo.SystemUUID),
		Zone: first(v.Labels, "topology.kubernetes.io/zone", "failure-domain.beta.kubernetes.io/zone"), Ref: n.Ref}
	o.ControlPlane = objects.IsControlPlane(v)
	o.Reserved, _ = objects.Taken(v)
	for _, a := range v.Status.Addresses {
		if len(o.Addresses) < 64 {
			o.Addresses = append(o.Addresses, endpoint.Host(a.Address))
		}
	}
	o.CloudZone = cloudZone(v.Spec.ProviderID)
	return o
}

// cloudZone reads the zone out of a provider id, where the provider writes it
// there: aws:///ZONE/INSTANCE and gce://PROJECT/ZONE/INSTANCE.
func cloudZone(id string) string {
	scheme, rest, _ := strings.Cut(id, "://")
	parts := strings.Split(rest, "/")
	if len(parts) != 3 || scheme != "aws" && scheme != "gce" {
		return ""
	}
	return parts[1]
}

func first(m map[string]string, keys ...string) string {
	for _, k := range keys {
		if v := m[k]; v != "" {
			return v
		}
	}
	return ""
}
