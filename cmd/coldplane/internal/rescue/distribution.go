package rescue

import (
	"cmp"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/bundle/decode/kubevalue"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
)

// distribution is the one that a Node shows, or else the place of an input; nil if nothing tells.
func (p *planner) distribution() *distro.Distribution {
	var byPlace, byKey *distro.Distribution
	nodes := p.prefix + "/minions/"
	for key := range p.h.Keys() {
		if strings.HasPrefix(key, "/bootstrap/") { // a server without an agent has no Node
			byKey = distro.K3s
		} else if strings.HasPrefix(key, nodes) {
			if d := p.distributionOf(key); d != nil {
				return d
			}
		}
	}
	for _, f := range p.h.Findings {
		byPlace = cmp.Or(byPlace, distro.At(f.Source))
	}
	return cmp.Or(byPlace, byKey)
}

func (p *planner) distributionOf(nodeKey string) *distro.Distribution {
	k, ok := p.h.KeyAt(nodeKey, p.Revision)
	if !ok {
		return nil
	}
	var node corev1.Node
	value, _ := p.value(k.Version) // one that cannot be read does not unwrap
	if e, ok := kubevalue.Unwrap(value); !ok || node.Unmarshal(e.Object) != nil {
		return nil
	}
	return layout.OfNodeObject(&node)
}
