package runner

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/inventory"
	"coldplane/lab/internal/node"
)

// How long an inventory waits for the runtime and the API server. On a broken cluster they may never answer.
const (
	healthyPatience = 30 * time.Second
	brokenPatience  = 4 * time.Second
)

// changes is what a session knows of the plans that it runs.
type changes struct {
	healthy, broken inventory.Inventory // before the fault, and before the first plan
	statements      []inventory.Statement
}

// TakeBaseline takes the inventory from before the fault. Without one, a session compares nothing.
func (r *Session) TakeBaseline(ctx context.Context) error {
	healthy, err := r.takeInventory(ctx, "before the fault", healthyPatience)
	r.changes = changes{healthy: healthy}
	return err
}

// beginPlan notes what a plan and its later ones announce. Before the first plan, it takes an inventory.
func (r *Session) beginPlan(ctx context.Context, plan Plan) (err error) {
	for _, p := range append([]Plan{plan}, plan.Later...) {
		r.changes.statements = append(r.changes.statements, p.statements()...)
	}
	if r.changes.healthy != nil && r.changes.broken == nil {
		r.changes.broken, err = r.takeInventory(ctx, "before the plan", brokenPatience)
	}
	return err
}

// statements leaves out the commands that only check.
func (p Plan) statements() []inventory.Statement {
	all := []inventory.Statement{{Words: p.Title + "\n" + p.Loses}}
	for _, step := range p.Steps {
		s := inventory.Statement{Words: step.Text + "\n" + step.Brief.Note, Diff: step.Diff}
		if !strings.Contains(step.Node, " ") { // such as "a control plane node"
			s.Node, _, _ = strings.Cut(step.Node, ".")
		}
		if step.Changes() {
			s.Command = step.Command
		}
		all = append(all, s)
	}
	return all
}

// CheckChanges returns an error if the plans have changed something that they did not announce.
// The cluster must work again. It leaves all differences in changes.txt in dir, and the inventories beside that.
func (r *Session) CheckChanges(ctx context.Context, dir string) error {
	c := r.changes
	if c.broken == nil {
		return nil
	}
	var (
		after                  inventory.Inventory
		announced, unannounced []inventory.Difference
		errGone                = errors.New("a source is gone")
	)
	// A component that is restarting may be back in a moment.
	err := node.Retry(ctx, healthyPatience, 2*time.Second, func() (err error) {
		if after, err = r.takeInventory(ctx, "after the plan", healthyPatience); err != nil {
			return err
		}
		announced, unannounced = inventory.Partition(inventory.Compare(c.healthy, c.broken, after), c.statements)
		if slices.ContainsFunc(unannounced, inventory.Difference.Gone) {
			return errGone
		}
		return nil
	})
	if err != nil && !errors.Is(err, errGone) {
		return err
	}
	inventories, err := json.MarshalIndent(map[string]inventory.Inventory{"beforeFault": c.healthy, "beforePlan": c.broken, "afterPlan": after}, "", " ")
	text := "Not announced:" + list(unannounced) + "\nAnnounced:" + list(announced) + "\n"
	err = errors.Join(err, os.WriteFile(filepath.Join(dir, "changes.txt"), []byte(text), 0o644), os.WriteFile(filepath.Join(dir, "inventories.json"), inventories, 0o644))
	if len(unannounced) > 0 {
		err = errors.Join(fmt.Errorf("the plan did not announce %d of its changes:%s", len(unannounced), list(unannounced)), err)
	}
	return err
}

func list(differences []inventory.Difference) string {
	var text strings.Builder
	for _, d := range differences {
		fmt.Fprint(&text, "\n  ", d)
	}
	return text.String()
}

// takeInventory also reads the files that flags named in the earlier inventories.
func (r *Session) takeInventory(ctx context.Context, when string, patience time.Duration) (inventory.Inventory, error) {
	var mu sync.Mutex
	began, all := time.Now(), inventory.Inventory{}
	err := r.cluster.EachWithWorkers(func(n *node.Node) error {
		if !n.On() {
			return nil
		}
		line := fmt.Sprint(r.cluster.Lab(), " inventory --timeout ", n.Stretch(patience))
		for _, file := range slices.Concat(r.changes.healthy[n.Name].NamedFiles(), r.changes.broken[n.Name].NamedFiles()) {
			line += " " + command.Quote(file)
		}
		out, err := n.Run(ctx, cluster.Script(line))
		var taken inventory.Node
		if err == nil {
			err = json.Unmarshal([]byte(out), &taken)
		}
		if err != nil {
			return fmt.Errorf("inventory %s: %w", when, err)
		}
		mu.Lock()
		defer mu.Unlock()
		all.Add(n.Name, taken)
		return nil
	})
	r.log.heading("inventory %s, in %.1fs", when, time.Since(began).Seconds())
	return all, err
}
