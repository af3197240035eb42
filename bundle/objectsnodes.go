package bundle

import (
	"bytes"
	"encoding/json"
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

// addExportedNodes adds a node without files for each control-plane Node that only the
// export knows. It adds none beside a node whose name is unknown, which may be any of them.
func (s *Set) addExportedNodes() {
	if slices.ContainsFunc(s.Nodes, func(n *Node) bool { return !n.Named }) || s.Export() == nil {
		return
	}
	add := func(name string, o Object) {
		if name = cleanNodeName(name); name != "" && !slices.ContainsFunc(s.Nodes, func(n *Node) bool { return sameMachine(n.Machine(), name) }) {
			f := o.File()
			s.Nodes = append(s.Nodes, &Node{Name: name, Named: true, layers: []*layer{{input: f.Input, tree: newOnly(f.tree, nil)}}})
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
}
