// Package procedures is a campaign that follows procedures from the documentation of
// Kubernetes and etcd with one mistake. It knows nothing of coldplane's model.
package procedures

import (
	_ "embed"
	"errors"
	"regexp"
	"slices"

	"sigs.k8s.io/yaml"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/outcomes"
)

var (
	//go:embed procedures.yaml
	openFile []byte
	//go:embed held-out.yaml
	heldOutFile []byte
	//go:embed functions.sh
	functions string
)

// A Procedure is what a page of documentation tells an operator to do.
type Procedure struct {
	Name          string         `json:"name"`
	Source        string         `json:"source"`   // the page's address
	Clusters      []cluster.Kind `json:"clusters"` // that it fits, the smallest first
	PreviousMinor bool           `json:"previousMinor"`
	Functions     string         `json:"functions"` // shell that only its own steps need
	// Rewinds says that it rightly loses what is written meanwhile, so no Secrets are.
	Rewinds bool `json:"rewinds"`
	// Retires names a node that is switched off afterwards.
	Retires string `json:"retires"`
	// Prepare brings about the situation that calls for the procedure, without a mistake.
	Prepare []Step `json:"prepare"`
	Steps   []Step `json:"steps"`
	// Answers are those of the steps that have none.
	Answers []outcomes.Answer `json:"answers"`

	heldOut bool
	only    *regexp.Regexp // of the names of the mistakes that may be drawn; nil for all
}

// A Step is run on its nodes, one after the other.
type Step struct {
	Name string `json:"name"`
	// Node is a name, "all" for the control plane nodes, "every" for those and the worker, or "rest" for every one but cp1.
	Node string `json:"node"`
	Run  string `json:"run"`
	// Optional says that a cluster without the step is not broken, so leaving it out is no mistake.
	Optional bool `json:"optional"`
	// Answers are right if the step is left out, on any node, or comes at the wrong time.
	Answers []outcomes.Answer `json:"answers"`
	// Elsewhere is the wrong node on which it can be run.
	Elsewhere *Slip `json:"elsewhere"`
	// Foreign are files that Node can get from cp1 right after the step.
	Foreign *Slip `json:"foreign"`
}

// A Slip is a mistake that involves another node, with its own answers.
type Slip struct {
	Node    string            `json:"node"`
	Files   string            `json:"files"` // words of shell
	Answers []outcomes.Answer `json:"answers"`
}

// nodes returns where a step is run in a kind of cluster.
func (s Step) nodes(kind cluster.Kind) []string {
	switch every := append(kind.Nodes(), cluster.Worker); s.Node {
	case "all":
		return kind.Nodes()
	case "every":
		return every
	case "rest":
		return every[1:]
	}
	return []string{s.Node}
}

// fits reports whether there is such a slip, and the kind of cluster has its node.
func (s *Slip) fits(kind cluster.Kind) bool {
	return s != nil && (s.Node == cluster.Worker || slices.Contains(kind.Nodes(), s.Node))
}

// load returns the open procedures, and then those that are held out if they are asked for.
func load(heldOut bool) ([]*Procedure, error) {
	var open, held []*Procedure
	err := yaml.UnmarshalStrict(openFile, &open)
	if heldOut {
		err = errors.Join(err, yaml.UnmarshalStrict(heldOutFile, &held))
	}
	for _, p := range held {
		p.heldOut = true
	}
	return append(open, held...), err
}
