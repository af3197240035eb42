package cli

import (
	"context"
	"fmt"
	"path/filepath"

	"coldplane/analyze"
	"coldplane/report"
	"coldplane/report/words"
	"coldplane/rules"
)

// printRollBack prints and returns the steps that replace the data of a cluster with a snapshot.
func printRollBack(ctx context.Context, e *env, g *globals, snapshot string, cluster []string, from *source) (*report.Recovery, error) {
	file, err := filepath.Abs(snapshot)
	if err != nil {
		return nil, err
	}
	set, err := from.open(ctx, e, g, cluster)
	if err != nil {
		return nil, err
	}
	defer set.Close()
	plan, err := rules.RollBack(ctx, set, rules.Options{Options: analyze.Options{Now: e.now()}}, file)
	if ctx.Err() != nil {
		return nil, ctx.Err()
	} else if err != nil {
		return nil, usagef("give --cluster a new bundle of every control plane and etcd node", "%s", err.Error())
	}
	say := words.For("")
	fmt.Fprintf(e.out, "\n# %s.\n", visible(plan.Title))
	for _, line := range say.Cautions(plan) {
		fmt.Fprintf(e.out, "# %s\n", visible(line))
	}
	for i, s := range plan.Steps {
		fmt.Fprintf(e.out, "\n# %d. %s\n", i+1, report.Visible(say.StepText(s), 0))
		for _, line := range say.Script(s) {
			fmt.Fprintln(e.out, report.VisibleCommand(line))
		}
	}
	return plan, nil
}
