package runner

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/scenario"
)

// commandLimit is how long one command of a plan or a scenario may take.
const commandLimit = 8 * time.Minute

// Follow runs a plan as it is printed, in one shell for each node. If a check fails, help may
// change something and return true, and the check is then tried once more. help may be nil.
// The later plans follow, and only the last check of the last one must pass.
func (r *Session) Follow(ctx context.Context, plan *Plan, help func() bool) error {
	if err := r.beginPlan(ctx, *plan); err != nil {
		return err
	}
	all := append([]Plan{*plan}, plan.Later...)
	for i, p := range all {
		if i < len(all)-1 && p.Steps[len(p.Steps)-1].Expect == "works" {
			p.Steps = p.Steps[:len(p.Steps)-1]
		}
		if err := r.follow(ctx, p, help); err != nil {
			return fmt.Errorf("%s: %w", p.Plan, err)
		}
	}
	return nil
}

func (r *Session) follow(ctx context.Context, plan Plan, help func() bool) error {
	shells := map[string]*node.Shell{}
	for i, step := range plan.Steps {
		r.log.heading("step %d: %s", i+1, step.Text)
		if step.Command == "" && step.Check == "" {
			continue
		}
		n := r.cluster.Node(step.Node)
		if n == nil {
			return fmt.Errorf("step %d is for %q, which is not a node", i+1, step.Node)
		}
		if shells[n.Name] == nil {
			shell, err := n.Shell(ctx)
			if err == nil {
				_, _, err = shell.Run(ctx, awkwardShell)
			}
			if err != nil {
				return fmt.Errorf("step %d: %w", i+1, err)
			}
			shells[n.Name] = shell
		}
		err := r.step(ctx, shells[n.Name], Step{Node: step.Node, Command: step.Command})
		if lacksCrictl(err, plan) {
			// The node is without it again for the next plan.
			defer r.Perform(ctx, "remove crictl", scenario.Action{Node: step.Node, Run: "rm /usr/bin/crictl"}) //nolint:errcheck // the transcript has it
			if err = r.Perform(ctx, "install crictl", scenario.Action{Node: step.Node, Run: "ln -s /run/lab/bin/crictl /usr/bin/"}); err == nil {
				err = r.step(ctx, shells[n.Name], Step{Node: step.Node, Command: step.Command})
			}
		}
		if step.Command = ""; err == nil {
			if err = r.step(ctx, shells[n.Name], step); err != nil && help != nil && help() {
				err = r.step(ctx, shells[n.Name], step)
			}
		}
		if err != nil {
			return fmt.Errorf("step %d on %s: %w", i+1, n.Name, err)
		}
	}
	return nil
}

// lacksCrictl reports that the preconditions stopped a plan for want of crictl, and that the plan says how to get it.
func lacksCrictl(err error, plan Plan) bool {
	return err != nil && strings.Contains(err.Error(), "hash: crictl: not found") &&
		slices.ContainsFunc(plan.Steps, func(s Step) bool { return strings.Contains(s.Text, "cri-tools") })
}

func (r *Session) step(ctx context.Context, shell *node.Shell, step Step) error {
	wait := time.Duration(step.WaitSeconds) * time.Second
	ctx, cancel := context.WithTimeout(ctx, commandLimit+wait)
	defer cancel()
	var output string
	try := func(what, lines, expect string) (err error) {
		var status int
		output, status, err = shell.Run(ctx, lines)
		switch {
		case err != nil:
			return fmt.Errorf("the %s did not finish: %w\n%s", what, err, command.Tail(output))
		case status != 0 && expect != "NotFound":
			return fmt.Errorf("the %s exits %d\n%s", what, status, command.Tail(output))
		case !strings.Contains(output, expect):
			return fmt.Errorf("the %s does not print %q\n%s", what, expect, command.Tail(output))
		}
		return nil
	}
	if step.Command != "" {
		err := try("command", step.Command, "")
		r.log.command(step.Node, step.Command, output)
		if err != nil {
			return err
		}
	}
	if step.Check == "" {
		return nil
	}
	if step.CheckWaits {
		wait = 0
	}
	err := node.Retry(ctx, wait, time.Second, func() error { return try("check", step.Check, step.Expect) })
	r.log.command(step.Node, step.Check, output)
	return err
}
