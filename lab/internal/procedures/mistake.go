package procedures

import (
	"fmt"
	"regexp"
	"slices"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/outcomes"
)

// The kinds of mistake.
const (
	none        = "none"
	skip        = "skip"         // the step is left out
	stop        = "stop"         // the step and all after it are left out
	swap        = "swap"         // the step comes after the next one
	wrongNode   = "wrong-node"   // the step is run on another node
	oneNode     = "one-node"     // the step is run on only one of its nodes
	foreignFile = "foreign-file" // after the step, a node gets files of cp1
)

// A mistake is made at one step of a procedure.
type mistake struct {
	Kind string `json:"kind"`
	Step string `json:"step,omitempty"`
	Node string `json:"node,omitempty"` // the wrong one, the only one, or the one that gets the files
}

func (m mistake) String() string {
	switch {
	case m.Kind == none:
		return "no mistake"
	case m.Node == "":
		return fmt.Sprintf("%s at %s", m.Kind, m.Step)
	}
	return fmt.Sprintf("%s at %s (%s)", m.Kind, m.Step, m.Node)
}

// mistakes returns those that the procedure allows in a kind of cluster, by their kind.
func (p *Procedure) mistakes(kind cluster.Kind) map[string][]mistake {
	all := map[string][]mistake{}
	for i, s := range p.Steps {
		add := func(what, node string) {
			if p.only == nil || p.only.MatchString(fmt.Sprintf("%s/%s/%s/%s", p.Name, kind, what, s.Name)) {
				all[what] = append(all[what], mistake{what, s.Name, node})
			}
		}
		if !s.Optional {
			add(skip, "")
		}
		if last := i == len(p.Steps)-1; !last {
			add(swap, "")
			if i > 0 {
				add(stop, "")
			}
		}
		if nodes := s.nodes(kind); len(nodes) > 1 {
			add(oneNode, nodes[0])
		}
		if s.Elsewhere.fits(kind) {
			add(wrongNode, s.Elsewhere.Node)
		}
		if s.Foreign.fits(kind) {
			add(foreignFile, s.Foreign.Node)
		}
	}
	return all
}

// keepOnly leaves the mistakes whose name, PROCEDURE/CLUSTER/KIND/STEP, matches. It reports whether there are any.
func (p *Procedure) keepOnly(names *regexp.Regexp) bool {
	p.only = names
	p.Clusters = slices.DeleteFunc(p.Clusters, func(kind cluster.Kind) bool { return len(p.mistakes(kind)) == 0 })
	return len(p.Clusters) > 0
}

func (p *Procedure) index(step string) int {
	return slices.IndexFunc(p.Steps, func(s Step) bool { return s.Name == step })
}

// An act is a script of a step on one node.
type act struct {
	step, node, run string
	astray          bool // the mistake has been made by now, so it may fail
}

// acts returns what an operator does who makes the mistake in some steps.
func acts(steps []Step, kind cluster.Kind, m mistake) (all []act) {
	steps = slices.Clone(steps)
	at := slices.IndexFunc(steps, func(s Step) bool { return s.Name == m.Step })
	if m.Kind == none {
		at = len(steps)
	}
	switch m.Kind {
	case skip:
		steps = slices.Delete(steps, at, at+1)
	case stop:
		steps = steps[:at]
	case swap:
		steps[at], steps[at+1] = steps[at+1], steps[at]
	case wrongNode, oneNode:
		steps[at].Node = m.Node
	}
	for i, s := range steps {
		for _, node := range s.nodes(kind) {
			all = append(all, act{s.Name, node, s.Run, i > at || i == at && m.Kind != foreignFile})
		}
		if i == at && m.Kind == foreignFile {
			all = append(all, act{s.Name, "cp1", "send_files " + s.Foreign.Files, false}, act{s.Name, m.Node, "receive_files", false})
		}
	}
	return all
}

// answers returns what is right after a mistake.
func (p *Procedure) answers(m mistake) (all []outcomes.Answer) {
	at := p.index(m.Step)
	if at < 0 {
		return nil
	}
	blamed := p.Steps[at : at+1]
	switch m.Kind {
	case stop:
		blamed = p.Steps[max(at-1, 0):] // the last one that was done may leave something that a later one ends
	case swap:
		blamed = p.Steps[at:min(at+2, len(p.Steps))]
	case wrongNode:
		all = slices.Clone(p.Steps[at].Elsewhere.Answers)
	case foreignFile:
		return p.Steps[at].Foreign.Answers
	}
	for _, s := range blamed {
		if all = append(all, s.Answers...); s.Answers == nil {
			all = append(all, p.Answers...)
		}
	}
	return all
}
