package walks

import (
	"fmt"
	"math/rand/v2"
	"strings"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/scenario"
	"coldplane/lab/internal/series"
)

const (
	fewestActions, mostActions = 4, 8
	threeNodesEvery            = 5

	strayChance = 0.15 // that any action comes in between
	skipChance  = 0.1  // that a step of a procedure is left out
)

// A procedure is what an operator sets out to do.
type procedure struct {
	scope string // the node that it is done on, or all
	steps string // names of moves; "|" separates alternatives
}

var (
	oneNodeProcedures = []procedure{
		{firstNode, "manifests-out|api-manifest-out restore|restore-bare edit-host-path manifests-back write edit-kubeadm-config|kubeadm-manifests restart"},
		{firstNode, "snapshot write restore|restore-bare edit-host-path restart write kubeadm-manifests"},
		{firstNode, "restore|restore-bare edit-data-dir edit-mount-path edit-host-path edit-kubeadm-config restart"},
		{firstNode, "restore|restore-bare copy-manifest edit-host-path restart|reboot write"},
		{firstNode, "manifests-out set-dir-aside restore|restore-bare manifests-back restart write"},
		{firstNode, "manifests-out copy-dir|move-dir edit-host-path manifests-back write kubeadm-manifests|edit-kubeadm-config reboot"},
		{firstNode, "copy-dir edit-host-path|edit-kubeadm-config write kubeadm-manifests write"},
		{firstNode, "expire renew-some restart|reboot renew-all manifests-out manifests-back"},
		{firstNode, "write fill compact defragment disarm"},
		{firstNode, "add-member remove-member force-new-cluster write remove-force-flag"},
	}
	threeNodeProcedures = []procedure{
		{scenario.All, "manifests-out restore|restore|restore-bare edit-host-path manifests-back write edit-kubeadm-config|kubeadm-manifests"},
		{firstNode, "restore|restore-bare edit-host-path|edit-data-dir restart write"},
		{"cp2", "manifests-out copy-dir|move-dir edit-host-path manifests-back write kubeadm-manifests"},
		{"cp3", "write remove-member set-dir-aside add-member restart"},
		{firstNode, "power-off-two force-new-cluster write power-on remove-force-flag"},
		{firstNode, "write lose-one|lose-two|power-off|power-off-two restart|reboot remove-member force-new-cluster"},
		{scenario.All, "expire renew-some restart renew-all restart"},
		{scenario.All, "write fill compact defragment disarm"},
	}
)

// A walk is the actions on one new cluster.
type walk struct {
	number  int
	kind    cluster.Kind
	actions []action
}

func (w walk) Dir() string { return fmt.Sprintf("%02d-%s", w.number, w.kind) }

func (w walk) String() string {
	var names []string
	for _, a := range w.actions {
		names = append(names, a.Name)
	}
	return fmt.Sprintf("%-8s %s", w.Dir(), strings.Join(names, ","))
}

// draw returns the first walks of a seed. Their first procedures are dealt from a shuffled deck.
func draw(seed uint64, count int) (all []walk) {
	random := rand.New(rand.NewPCG(seed, 0))
	nextOfOne, nextOfThree := series.Dealer(random, oneNodeProcedures), series.Dealer(random, threeNodeProcedures)
	for number := 1; number <= count; number++ {
		if number%threeNodesEvery == 0 {
			all = append(all, walk{number, cluster.Three, wander(newModel(random, true), nextOfThree(), threeNodeProcedures)})
		} else {
			all = append(all, walk{number, cluster.One, wander(newModel(random, false), nextOfOne(), oneNodeProcedures)})
		}
	}
	return all
}

// wander follows a procedure and then others, with slips, until the walk has its length.
func wander(m *model, p procedure, others []procedure) (actions []action) {
	length := fewestActions + m.random.IntN(mostActions-fewestActions+1)
	for steps := strings.Fields(p.steps); len(actions) < length; {
		if len(steps) == 0 {
			p = pick(m.random, others...)
			steps = strings.Fields(p.steps)
		}
		var name string
		switch lot := m.random.Float64(); {
		case !m.on():
			name = powerOn
		case lot < strayChance:
			name = pick(m.random, moves...).name
		case lot < strayChance+skipChance && len(actions) > 0:
			steps = steps[1:]
			continue
		default:
			name, steps = pick(m.random, strings.Split(steps[0], "|")...), steps[1:]
		}
		m.scope = p.scope
		if a, ok := m.try(name); ok {
			actions = append(actions, a)
		}
	}
	return actions
}

// compose returns the walk with the named actions, each of them on all nodes that it can be done on.
func compose(seed uint64, three bool, names []string) (walk, error) {
	w, m := walk{kind: cluster.One}, newModel(rand.New(rand.NewPCG(seed, 0)), three)
	if three {
		w.kind, m.scope = cluster.Three, scenario.All
	}
	for i, name := range names {
		a, ok := m.try(name)
		if !ok {
			return walk{}, fmt.Errorf("action %d, %q, is unknown or makes no sense after those before it; --list prints examples", i+1, name)
		}
		w.actions = append(w.actions, a)
	}
	return w, nil
}
