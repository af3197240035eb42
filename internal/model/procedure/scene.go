package procedure

import (
	"cmp"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/analyze/provenance"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/change"
	"coldplane/internal/model/config"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/function"
	"coldplane/internal/model/health"
	"coldplane/report"
)

var sources = []analyze.Need{pki.Joined, pki.Files, pki.Store, objects.Any, quorum.Joined, function.OfCluster, health.OnNode, logs.OnNode,
	staticpod.Manifests, staticpod.Parked, etcddir.OnNode, etcddata.OnNode, provenance.OfNode, change.OnNode, config.OnNode}

// A Scene is the evidence of one node, and of its cluster. What is missing is nil.
type Scene struct {
	*cluster
	node        *bundle.Node
	health      *health.Node // always there
	credentials *pki.Node
	logs        *logs.Node
	manifests   *staticpod.Dir
	parked      map[string]*staticpod.Pod
	dirs        etcddir.Dirs
	data        *etcddata.Account // always there
	changes     []change.Change
	config      config.Node
	dated       bool // its files have the node's own times
}

type cluster struct {
	scenes    []*Scene
	stored    *pki.Stored
	objects   *objects.Set
	etcd      *quorum.View
	functions function.Set
}

func optional[T any](f *analyze.Fact[T], c *analyze.Ctx, n *bundle.Node) (none T) {
	if v, err := f.Of(c, n); err == nil {
		return v
	}
	return none
}

// gather returns a scene for each node. err says that none has credentials, which most procedures are told by.
func gather(c *analyze.Ctx) (scenes []*Scene, err error) {
	all := &cluster{stored: optional(pki.Store, c, nil), objects: optional(objects.Any, c, nil), etcd: optional(quorum.Joined, c, nil),
		functions: optional(function.OfCluster, c, nil)}
	for _, n := range c.Set().Nodes {
		s := &Scene{cluster: all, node: n, health: optional(health.OnNode, c, n), credentials: optional(pki.Files, c, n), logs: optional(logs.OnNode, c, n),
			manifests: optional(staticpod.Manifests, c, n), parked: optional(staticpod.Parked, c, n), dirs: optional(etcddir.OnNode, c, n), data: cmp.Or(optional(etcddata.OnNode, c, n), &etcddata.Account{}),
			changes: optional(change.OnNode, c, n), config: optional(config.OnNode, c, n)}
		files, unknown := provenance.OfNode.Of(c, n)
		s.dated = unknown == nil && files.Times == ""
		all.scenes = append(all.scenes, s)
	}
	_, err = pki.Joined.Get(c)
	return all.scenes, err
}

// events returns the lines of a program on the node that report something.
func (s *Scene) events(by signature.Emitter, what report.Reason) []logs.At {
	if s.logs == nil {
		return nil
	}
	return s.logs.Events(by, what)
}

// nodes are the cluster's Node objects. known is false unless they are all there.
func (all *cluster) nodes() (items []objects.Object[corev1.Node], known bool) {
	if all.objects == nil {
		return nil, false
	}
	list := all.objects.Nodes()
	return list.Items, list.Complete() && len(list.Items) > 0
}

// registered returns the Node object of the scene's machine.
func (s *Scene) registered() (o objects.Object[corev1.Node], ok bool) {
	items, _ := s.nodes()
	i := slices.IndexFunc(items, func(o objects.Object[corev1.Node]) bool { return o.Value.Name == s.node.Machine() })
	if i < 0 {
		return o, false
	}
	return items[i], true
}

// founded is when the cluster's first namespace was created; zero if that is not known.
func (all *cluster) founded() time.Time {
	if all.objects != nil {
		if ns, err := all.objects.Namespace("kube-system"); err == nil {
			return ns.Value.CreationTimestamp.Time
		}
	}
	return time.Time{}
}

// ready returns a Node's Ready condition, which is zero if it has none.
func ready(n *corev1.Node) corev1.NodeCondition {
	for _, c := range n.Status.Conditions {
		if c.Type == corev1.NodeReady {
			return c
		}
	}
	return corev1.NodeCondition{}
}
