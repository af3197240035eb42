// Package scenario reads the files that say how to break a cluster and what coldplane must make of it.
package scenario

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/vm"
)

// All stands for every control plane node that is powered on.
const All = "all"

// A Scenario is one file. Its scripts can use the functions of the cluster package's functions.sh.
type Scenario struct {
	Name     string          `json:"-"`
	About    string          `json:"about"`
	Cluster  cluster.Kind    `json:"cluster"`
	Options  cluster.Options `json:"options"`
	Break    []Action        `json:"break"`
	Wait     []Action        `json:"wait"`   // until the failure shows
	Reboot   bool            `json:"reboot"` // cut the power of all nodes once it does
	OnBoot   []Action        `json:"onBoot"` // brings back what a real machine keeps over a reboot, and a node does not
	Expect   Expect          `json:"expect"`
	Terminal *Terminal       `json:"terminal"`
	Stages   []Stage         `json:"stages"` // in the place of Break, Wait and Expect

	// Containerd is the only major version that has the fault; 0 if all have it.
	Containerd int `json:"containerd"`
	// NotWith are the traits with which Break would make another fault, or none.
	NotWith []cluster.Trait `json:"notWith"`
}

// A Terminal is what an operator types once the failure shows.
type Terminal struct {
	Node     string            `json:"node"` // cp1 if empty
	Commands []string          `json:"commands"`
	Reason   string            `json:"reason"` // if it is not that of Expect
	Plan     string            `json:"plan"`   // "" if the report must ask for a bundle, or have the steps of Expect.Advice
	Blanks   map[string]string `json:"blanks"` // the values to fill into the script
}

// An Action does one thing on a node.
type Action struct {
	Node     string `json:"node"`  // cp1 if empty, or All
	Run      string `json:"run"`   // a script that must succeed
	Until    string `json:"until"` // a script that is repeated until it succeeds
	PowerOff bool   `json:"powerOff"`
	PowerOn  bool   `json:"powerOn"`

	// LateMarker writes a second marker, which a plan may lose only if it says that it loses something.
	LateMarker bool `json:"lateMarker"`

	// Baseline says that the actions so far were preparation: a plan's changes are compared with the nodes as they are now.
	Baseline bool `json:"baseline"`

	// These are for the virtual machine.
	Hardware   vm.Hardware `json:"hardware"`   // goes with PowerOn
	AttachDisk bool        `json:"attachDisk"` // that of etcd
}

// Check returns an error unless the action does exactly one thing.
func (a Action) Check() error {
	chosen := slices.DeleteFunc([]bool{a.Run != "", a.Until != "", a.PowerOff, a.PowerOn, a.LateMarker, a.Baseline, a.AttachDisk}, func(set bool) bool { return !set })
	if len(chosen) != 1 {
		return errors.New("an action has exactly one of run, until, powerOff, powerOn, attachDisk, lateMarker and baseline")
	}
	return nil
}

// An Advice is an action, or one that runs what coldplane prints.
type Advice struct {
	Action
	Printed string `json:"printed"` // runs the command that has this text, from the steps of the expected finding
	Follow  string `json:"follow"`  // a script that prints a plan as coldplane verify does, which is then run
	// Addresses each take the place of ADDRESS in the command that the finding gives for every address.
	Addresses []string `json:"addresses"`
}

// Check returns an error unless the advice does exactly one thing.
func (a Advice) Check() error {
	chosen := slices.DeleteFunc([]bool{a.Printed != "", a.Follow != "", a.Addresses != nil}, func(set bool) bool { return !set })
	switch {
	case len(chosen) == 0:
		return a.Action.Check()
	case len(chosen) > 1, a.Action != Action{Node: a.Node}, a.Node == All:
		return errors.New("printed, follow and addresses each stand alone, on one node")
	}
	return nil
}

// Expect is what the report must say. An empty one expects a cluster that is up, with no incident.
type Expect struct {
	Reason   string   `json:"reason"`   // of the headline finding; alternatives are separated by |
	Mentions []string `json:"mentions"` // texts that the headline finding has
	Plan     string   `json:"plan"`
	// First is what the plan asks of a person before its commands can work.
	First []Action `json:"first"`
	// Choose is the data directory to go on with, if the report offers a choice.
	Choose string `json:"choose"`
	// Harmless says that Break breaks nothing, so there must be no ongoing incident and no plan.
	Harmless bool `json:"harmless"`
	// Outage says that the finding of Advice is the headline. Otherwise it must raise no alarm.
	Outage bool `json:"outage"`
	// Advice takes the place of Plan.
	Advice     []Advice `json:"advice"`
	Afterwards []Action `json:"afterwards"` // further checks of the recovered cluster
	// Remains is the reason of a finding that is still true after the plan.
	Remains string `json:"remains"`
}

// Load reads the scenarios of a directory whose names match.
func Load(dir string, only *regexp.Regexp) ([]*Scenario, error) {
	paths, err := filepath.Glob(filepath.Join(dir, "*.yaml"))
	if err != nil {
		return nil, err
	}
	var all []*Scenario
	for _, path := range paths {
		name := strings.TrimSuffix(filepath.Base(path), ".yaml")
		if !only.MatchString(name) {
			continue
		}
		data, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		s, err := Parse(name, data)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", path, err)
		}
		all = append(all, s)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("no scenario in %s matches %q", dir, only)
	}
	return all, nil
}

// Parse reads one scenario.
func Parse(name string, data []byte) (*Scenario, error) {
	s := &Scenario{Name: name}
	if err := yaml.UnmarshalStrict(data, s); err != nil {
		return nil, err
	}
	nodes := s.Cluster.Nodes()
	if nodes == nil {
		return nil, fmt.Errorf("there is no kind of cluster named %q", s.Cluster)
	}
	if err := s.Options.Check(s.Cluster); err != nil {
		return nil, err
	}
	nodes = slices.Concat(nodes, s.Options.Workers(), s.Cluster.EtcdNodes())
	if err := s.checkStages(); err != nil {
		return nil, err
	}
	if broken := len(s.Break) > 0 && !s.Expect.Harmless; broken != (s.Expect.Reason != "") || broken != (s.Expect.Plan != "" || s.Expect.Advice != nil) {
		return nil, errors.New("break, expect.reason and expect.plan or expect.advice go together; with expect.harmless, break stands alone")
	}
	if s.Expect.Plan != "" && s.Expect.Advice != nil {
		return nil, errors.New("expect.plan and expect.advice exclude each other")
	}
	for _, a := range s.Actions() {
		if a.Node != "" && a.Node != All && !slices.Contains(nodes, a.Node) {
			return nil, fmt.Errorf("the cluster has no node %q", a.Node)
		}
		if s.Cluster != cluster.Virtual && (a.AttachDisk || a.Hardware != vm.Hardware{}) {
			return nil, errors.New("hardware and attachDisk need cluster: vm")
		}
		if err := a.Check(); err != nil {
			return nil, err
		}
	}
	return s, nil
}

// Actions returns all of the scenario's actions.
func (s *Scenario) Actions() []Advice {
	all := slices.Clone(s.Expect.Advice)
	plain := slices.Concat(s.Break, s.Wait, s.OnBoot, s.Expect.First, s.Expect.Afterwards)
	for _, stage := range s.Stages {
		plain = append(plain, stage.Do...)
	}
	for _, a := range plain {
		all = append(all, Advice{Action: a})
	}
	return all
}
