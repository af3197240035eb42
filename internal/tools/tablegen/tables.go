package main

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// tables is what is collected over all releases.
type tables struct {
	flag           map[[2]string][]int // component, flag
	typ            map[string][]int    // "component flag type"
	gate, etcdGate gateTable
	plugin         map[string][]int
	kind           map[string][]int // "group/version kind"
	stored         map[string]int   // "group/version" and "group/version resource": the last minor that has storage for it
	life           map[string]life
	kubeadms       []string
	newest         int // the last minor of Kubernetes that was read
}

type gateSpec struct {
	stage  string
	on     bool
	locked bool
}

func (g gateSpec) String() string {
	s := g.stage + ":off"
	if g.on {
		s = g.stage + ":on"
	}
	if g.locked {
		s += ":locked"
	}
	return s
}

func newTables() *tables {
	return &tables{flag: map[[2]string][]int{}, typ: map[string][]int{}, gate: gateTable{}, etcdGate: gateTable{}, plugin: map[string][]int{}, kind: map[string][]int{}, stored: map[string]int{}, life: map[string]life{}}
}

func (t *tables) lines(name string) []string {
	var out []string
	switch name {
	case "flags.txt":
		for k, ms := range t.flag {
			out = append(out, fmt.Sprintf("%s %s %s", k[0], k[1], ranges(ms)))
		}
	case "admission.txt":
		for k, ms := range t.plugin {
			out = append(out, k+" "+ranges(ms))
		}
	case "kinds.txt":
		for k, ms := range t.kind {
			out = append(out, k+" "+ranges(ms))
		}
	case "removed.txt":
		for k, l := range t.lives() {
			out = append(out, strings.Join([]string{k, l.introduced, l.deprecated, l.removed, l.repl}, " "))
		}
	case "kubeadm.txt":
		out = slices.Clone(t.kubeadms)
	case "types.txt":
		for k, ms := range t.typ {
			out = append(out, k+" "+ranges(ms))
		}
	case "gates.txt":
		out = t.gate.lines()
	case "etcd-gates.txt":
		out = t.etcdGate.lines()
	}
	return out
}

// A gateTable has feature gates by name and minor.
type gateTable map[string]map[int]gateSpec

func (t gateTable) add(name string, minor int, spec gateSpec) {
	if t[name] == nil {
		t[name] = map[int]gateSpec{}
	}
	t[name][minor] = spec
}

func (t gateTable) lines() (out []string) {
	for name, by := range t {
		ms := slices.Sorted(maps.Keys(by))
		var parts []string
		for i := 0; i < len(ms); {
			j := i
			for j+1 < len(ms) && ms[j+1] == ms[j]+1 && by[ms[j+1]] == by[ms[i]] {
				j++
			}
			parts = append(parts, ranges(ms[i:j+1])+":"+by[ms[i]].String())
			i = j + 1
		}
		out = append(out, name+" "+strings.Join(parts, " "))
	}
	return out
}
