package walks

import (
	"context"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/cluster"
)

// A nodeProbe is what works on a node that is on.
type nodeProbe struct {
	Node        string   `json:"node"`
	Kubelet     bool     `json:"kubelet"`
	Etcd        bool     `json:"etcd"`   // its process exists
	Reads       bool     `json:"reads"`  // etcd answers from its own data
	Quorum      bool     `json:"quorum"` // etcd answers a linearizable read
	Leader      bool     `json:"leader"`
	Alarm       bool     `json:"alarm"`
	Voters      int      `json:"voters"`
	Markers     []string `json:"markers"`
	APIManifest bool     `json:"apiManifest"`
	API         bool     `json:"api"`    // the API server reads from etcd
	Admin       bool     `json:"admin"`  // also for admin.conf, with a valid certificate
	Leases      bool     `json:"leases"` // the controller manager and the scheduler renew theirs
}

// probes are those of all nodes that are on, at one time.
type probes []nodeProbe

// probe asks all nodes. A lease counts only if it was renewed since a time.
func probe(ctx context.Context, c *cluster.Cluster, since time.Time) (probes, error) {
	all := make(probes, len(c.Live()))
	var g errgroup.Group
	for i, n := range c.Live() {
		g.Go(func() error {
			output, err := n.Run(ctx, cluster.Script(script(fmt.Sprint("probe ", since.Unix()))))
			all[i] = parseProbe(n.Name, output)
			return err
		})
	}
	return all, g.Wait()
}

func parseProbe(node, output string) nodeProbe {
	words := strings.Fields(output)
	has := func(word string) bool { return slices.Contains(words, word) }
	return nodeProbe{
		Node: node, Kubelet: has("kubelet"), Etcd: has("etcd"), Reads: has("reads"), Quorum: has("quorum"), Leader: has("leader"),
		Alarm: has("alarm"), Voters: strings.Count(output, "voter"), Markers: markersIn([]byte(output)),
		APIManifest: has("api-manifest"), API: has("api"), Admin: has("admin"), Leases: has("leases") && !has("alarm"),
	}
}

// failure returns the first thing that does not work on the node, or "".
func (n nodeProbe) failure() string {
	switch {
	case !n.Reads:
		return "etcd does not answer"
	case !n.Quorum:
		return "etcd has no quorum"
	case n.Alarm:
		return "etcd has an alarm"
	case !n.API:
		return "the API does not answer"
	case !n.Admin:
		return "admin.conf does not work"
	case !n.Leases:
		return "a leader's lease is not renewed"
	case !n.Kubelet:
		return "the kubelet is stopped"
	}
	return ""
}

func (p probes) count(is func(nodeProbe) bool) (count int) {
	for _, n := range p {
		if is(n) {
			count++
		}
	}
	return count
}

func (p probes) any(is func(nodeProbe) bool) bool { return slices.ContainsFunc(p, is) }

// split reports that more than one cluster accepts writes. It counts leaders, because the clusters can have the same ID.
func (p probes) split() bool {
	return p.count(func(n nodeProbe) bool { return n.Leader && !n.Alarm }) > 1
}

func (p probes) readable() bool { return p.any(func(n nodeProbe) bool { return n.Reads }) }

// failures returns what does not work.
func (p probes) failures() (all []string) {
	for _, n := range p {
		if failure := n.failure(); failure != "" {
			all = append(all, n.Node+": "+failure)
		}
	}
	switch {
	case len(p) == 0:
		all = append(all, "no node is on")
	case p.split():
		all = append(all, "several clusters accept writes")
	case p.any(func(n nodeProbe) bool { return n.Voters > len(p) }):
		all = append(all, "a voting member has no node that is on")
	}
	return all
}

// served returns the markers that any running etcd has.
func (p probes) served() (markers []string) {
	for _, n := range p {
		markers = append(markers, without(n.Markers, markers)...)
	}
	return markers
}

// same ignores which member leads, and the short lives of an etcd that keeps crashing.
func (p probes) same(other probes) bool {
	return p.split() == other.split() && slices.EqualFunc(p, other, func(a, b nodeProbe) bool {
		a.Leader, a.Etcd = b.Leader, b.Etcd
		return reflect.DeepEqual(a, b)
	})
}
