// Package probe asks a control plane node every two seconds what works, and notes each change.
// Its record is the truth against which coldplane's story of an incident is judged.
package probe

import (
	"context"
	"encoding/json"
	"io"
	"sync"
	"time"
)

const (
	interval = 2 * time.Second
	timeout  = 4 * time.Second
)

// A Transition is a check that has begun to fail, or to succeed.
type Transition struct {
	Time  time.Time `json:"time"`
	Node  string    `json:"node"`
	Check Check     `json:"check"`
	Error string    `json:"error,omitempty"` // "" if it succeeds
}

// Run probes this node until the context ends, and writes each Transition as a line of JSON.
func Run(ctx context.Context, node Node, w io.Writer) error {
	checks, err := node.checks(ctx)
	if err != nil {
		return err
	}
	var (
		mu  sync.Mutex
		all sync.WaitGroup
	)
	lines := json.NewEncoder(w)
	for name, try := range checks {
		all.Go(func() {
			watch(ctx, try, func(t Transition) {
				mu.Lock()
				defer mu.Unlock()
				t.Node, t.Check = node.Name, name
				if failed := lines.Encode(t); failed != nil {
					err = failed
				}
			})
		})
	}
	all.Wait()
	return err
}

func watch(ctx context.Context, try func(context.Context) error, note func(Transition)) {
	var succeeded time.Time // when it last began to
	for failing, tick := false, time.Tick(interval); ctx.Err() == nil; <-tick {
		t := Transition{Time: time.Now()}
		limited, cancel := context.WithTimeout(ctx, timeout)
		err := try(limited)
		cancel()
		if failing == (err != nil) || ctx.Err() != nil {
			continue
		}
		if failing = err != nil; failing {
			t.Error = err.Error()
		} else {
			succeeded = t.Time
		}
		if stale, ok := err.(staleLease); ok && stale.renewed.After(succeeded) {
			t.Time = stale.renewed
		}
		note(t)
	}
}
