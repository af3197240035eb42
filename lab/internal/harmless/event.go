// Package harmless is a campaign of events that leave a cluster working. After them,
// coldplane must raise no alarm.
package harmless

import (
	"cmp"
	_ "embed"
	"fmt"

	"sigs.k8s.io/yaml"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/scenario"
)

//go:embed events.yaml
var eventsFile []byte

// An Event is something that happens to clusters in ordinary operation.
type Event struct {
	Name          string            `json:"name"`
	For           []string          `json:"for"`           // one of them is picked, and is $it in the scripts
	Cluster       cluster.Kind      `json:"cluster"`       // the only kind that it fits, if any
	Rolling       bool              `json:"rolling"`       // it happens to every node in turn, not to one
	First         bool              `json:"first"`         // it writes manifests, and so must precede manual changes
	PreviousMinor bool              `json:"previousMinor"` // the cluster starts one minor version back
	Risks         []string          `json:"risks"`         // rules whose risk is true of the setting that it changes
	Do            []scenario.Action `json:"do"`            // an action without a node is for the picked one
}

func loadEvents() ([]*Event, error) {
	var events []*Event
	if err := yaml.UnmarshalStrict(eventsFile, &events); err != nil {
		return nil, err
	}
	for _, e := range events {
		for _, a := range e.Do {
			if err := a.Check(); err != nil {
				return nil, fmt.Errorf("event %s: %w", e.Name, err)
			}
		}
	}
	return events, nil
}

// actions returns what the event does to a node.
func (e *Event) actions(node, it string) []scenario.Action {
	var actions []scenario.Action
	for _, a := range e.Do {
		a.Node = cmp.Or(a.Node, node)
		for _, script := range []*string{&a.Run, &a.Until} {
			if *script != "" && it != "" {
				*script = "it=" + it + "\n" + *script
			}
		}
		actions = append(actions, a)
	}
	return actions
}
