// Package slow is a campaign that slows a control plane down by its disk, its CPU, the link to a
// peer or a client's load. The lab measures the slowness itself, with writes through the API.
package slow

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

// MinDelay is the shortest time for which a cluster is slow before the collection.
const MinDelay = 20 * time.Second

// A way is a function of ways.sh. Its name begins with its kind.
type way string

func (w way) kind() string {
	kind, _, _ := strings.Cut(string(w), "_")
	return kind
}

// control slows nothing down.
const control way = "control"

var (
	waysByKind = [][]way{{"disk_iops", "disk_bandwidth"}, {"cpu_etcd", "cpu_apiserver"}, {"peer_narrow", "peer_lossy"}, {"client_default", "client_traced"}}
	clients    = []string{"cost-exporter", "log-shipper", "policy-scanner", "mesh-agent", "backup-operator"}
)

// A setup is what the steps on one cluster share.
type setup struct {
	pods           int
	audited        bool
	greedy, modest string // clients
}

// A step is one way, and the collection after it.
type step struct {
	setup
	number int
	way    way
	node   string
	delay  time.Duration
}

func (s step) Dir() string { return fmt.Sprintf("%02d-%s", s.number, s.way) }

// plan gives each cluster a control collection, and then every kind once in a random order.
func plan(c series.Settings) (all []series.Series[step]) {
	random := rand.New(rand.NewPCG(c.Seed, 0))
	nodes := cluster.Three.Nodes()
	for number := 1; number <= c.Count; {
		names := random.Perm(len(clients))
		common := setup{pods: 300 + random.IntN(400), audited: random.IntN(3) == 0, greedy: clients[names[0]], modest: clients[names[1]]}
		steps := []step{{common, number, control, nodes[0], MinDelay}}
		for _, kind := range random.Perm(len(waysByKind)) {
			if ways := waysByKind[kind]; number <= c.Count {
				w := ways[(c.Seed>>kind+uint64(len(all)))%uint64(len(ways))] // the ways of a kind take turns
				steps = append(steps, step{common, number, w, nodes[random.IntN(len(nodes))], series.Delay(random, MinDelay, c.MaxDelay)})
				number++
			}
		}
		steps = slices.DeleteFunc(steps, func(s step) bool { return !c.Only.MatchString(string(s.way)) })
		all = append(all, series.Series[step]{Kind: cluster.Three, Steps: steps})
	}
	return all
}
