package bundle

import (
	"bytes"
	"encoding/json"
	"net"
	"slices"
	"strings"
	"sync"
)

const mirrorAnnotation = "kubernetes.io/config.mirror"

// roleLabels mark control-plane Nodes: since 1.20, before that, and in RKE.
var roleLabels = []string{"node-role.kubernetes.io/control-plane", "node-role.kubernetes.io/master", "node-role.kubernetes.io/controlplane"}

type objectFields struct {
	Metadata struct{ Labels, Annotations map[string]string }
	Spec     struct{ NodeName string }
	Status   struct{ Addresses []struct{ Address string } }
}

// mentioning decodes the objects of a type whose text contains one of some words.
func (e *Export) mentioning(typ string, words []string, f func(Object, objectFields)) {
	ReadObjects(e.Objects(typ, ""), func(o Object, text []byte, _ error) bool {
		if slices.ContainsFunc(words, func(w string) bool { return bytes.Contains(text, []byte(w)) }) {
			var v objectFields
			if b, err := o.JSON(text, false); err == nil && json.Unmarshal(b, &v) == nil {
				f(o, v)
			}
		}
		return true
	})
}

// mirrorIndex holds the mirror pods by the name of their Node.
type mirrorIndex struct {
	once   sync.Once
	byNode map[string][]Object
}

func (e *Export) mirrorPods() map[string][]Object {
	e.mirrors.once.Do(func() {
		e.mirrors.byNode = map[string][]Object{}
		e.mentioning("pods", []string{mirrorAnnotation}, func(o Object, v objectFields) {
			if _, ok := v.Metadata.Annotations[mirrorAnnotation]; ok && v.Spec.NodeName != "" {
				e.mirrors.byNode[v.Spec.NodeName] = append(e.mirrors.byNode[v.Spec.NodeName], o)
			}
		})
	})
	return e.mirrors.byNode
}

// MirrorPods returns the mirror pods of a node's static pods.
func (e *Export) MirrorPods(n *Node) []Object {
	byNode := e.mirrorPods()
	if pods, ok := byNode[n.Name]; ok {
		return pods
	}
	for _, name := range sortedKeys(byNode) {
		if sameMachine(n.Name, name) {
			return byNode[name]
		}
	}
	return nil
}

// sameMachine compares two host names, of which one may lack its domain.
func sameMachine(a, b string) bool {
	a, b = strings.ToLower(a)+".", strings.ToLower(b)+"."
	return strings.HasPrefix(a, b) || strings.HasPrefix(b, a)
}

// addExportedNodes joins the nodes of the input to the exported Nodes, and adds a node without files
// for each control-plane Node that only the export knows.
func (s *Set) addExportedNodes() {
	// A disk or a database of an unknown node may be any of them, and would be counted twice.
	unnamed := slices.DeleteFunc(slices.Clone(s.Nodes), func(n *Node) bool { return n.Named })
	if slices.ContainsFunc(unnamed, func(n *Node) bool { return n.StoreOnly }) || s.Export() == nil {
		return
	}
	s.nameByAddress()
	missing := s.exportedOnly()
	unnamed = slices.DeleteFunc(unnamed, func(n *Node) bool { return n.Named })
	switch {
	case len(unnamed) == 1 && len(missing) == 1 && len(s.Nodes) == 1:
		s.rename(unnamed[0], missing[0].Name)
	case !slices.ContainsFunc(unnamed, func(n *Node) bool { return n.has("etc/kubernetes/") || n.has("var/lib/") }):
		s.Nodes = append(s.Nodes, missing...)
	}
}

// nameByAddress names the nodes whose directory is called after a Node or one of its addresses.
func (s *Set) nameByAddress() {
	for _, n := range s.Nodes {
		if n.Named && net.ParseIP(n.Name) == nil {
			continue
		}
		s.export.mentioning("minions", []string{n.Name}, func(o Object, v objectFields) {
			has := slices.ContainsFunc(v.Status.Addresses, func(a struct{ Address string }) bool { return a.Address == n.Name })
			if name := cleanNodeName(o.Name); name == n.Name || has && name != "" && s.Node(name) == nil {
				s.rename(n, name)
			}
		})
	}
}

func (s *Set) rename(n *Node, name string) {
	for _, in := range n.Inputs() {
		if in.Node == n.Name {
			in.Node = name
		}
	}
	n.Name, n.Named = name, true
}

// exportedOnly returns the control-plane Nodes of the export that the set lacks.
func (s *Set) exportedOnly() (out []*Node) {
	add := func(name string, o Object) {
		if name = cleanNodeName(name); name != "" && !slices.ContainsFunc(slices.Concat(s.Nodes, out), func(n *Node) bool { return sameMachine(n.Machine(), name) }) {
			f := o.File()
			out = append(out, &Node{Name: name, Named: true, layers: []*layer{{input: f.Input, tree: newOnly(f.tree, nil)}}})
		}
	}
	s.export.mentioning("minions", roleLabels, func(o Object, v objectFields) {
		if slices.ContainsFunc(roleLabels, func(l string) bool { _, ok := v.Metadata.Labels[l]; return ok }) {
			add(o.Name, o)
		}
	})
	byNode := s.export.mirrorPods()
	for _, name := range sortedKeys(byNode) {
		for _, o := range byNode[name] {
			if o.Name == "kube-apiserver-"+name || o.Name == "etcd-"+name {
				add(name, o)
			}
		}
	}
	return out
}
