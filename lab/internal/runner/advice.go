package runner

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/scenario"
)

// takeAdvice does what a scenario has in the place of a plan, and checks the cluster afterwards.
func (r *run) takeAdvice(ctx context.Context, report *Report) error {
	want := r.scenario.Expect
	i := slices.IndexFunc(report.Findings, func(f Finding) bool { return f.Reason == want.Reason })
	if i < 0 {
		return fmt.Errorf("no finding has the reason %s: %s", want.Reason, report.Verdict.Summary)
	}
	if err := report.checkQuiet(); err != nil || r.Capture {
		return err
	}
	f, plan := report.Findings[i], &Plan{}
	for _, a := range want.Advice {
		var err error
		switch {
		case a.Follow != "":
			plan, err = r.followScript(ctx, a)
		case a.Printed != "":
			err = r.runPrinted(ctx, f, a)
		default:
			err = r.Perform(ctx, "advice", a.Action)
		}
		if err != nil {
			return err
		}
	}
	return r.checkRecovered(ctx, plan)
}

// runPrinted runs one command of a finding, in a shell that has none of the lab's functions.
func (r *run) runPrinted(ctx context.Context, f Finding, a scenario.Advice) error {
	i := slices.IndexFunc(f.Fix, func(s Step) bool { return strings.Contains(s.Command, a.Printed) })
	if i < 0 {
		return fmt.Errorf("no command has %q in %s", a.Printed, f)
	}
	step := f.Fix[i]
	step.Node = cmp.Or(a.Node, "cp1")
	return r.Follow(ctx, &Plan{Steps: []Step{step}}, nil)
}

// followScript runs the plan that a script prints.
func (r *run) followScript(ctx context.Context, a scenario.Advice) (*Plan, error) {
	n := r.cluster.Node(cmp.Or(a.Node, "cp1"))
	limited, cancel := context.WithTimeout(ctx, commandLimit)
	defer cancel()
	output, err := n.Run(limited, cluster.Script(a.Follow))
	if r.log.command(n.Name, a.Follow, output); err != nil {
		return nil, err
	}
	plan := parsePlan(output)
	if len(plan.Steps) == 0 {
		return nil, fmt.Errorf("%s prints no plan", a.Follow)
	}
	return plan, r.Follow(ctx, plan, nil)
}

var (
	warningLine = regexp.MustCompile(`^# .*Warning: (.*)$`)
	stepLine    = regexp.MustCompile(`^# \d+\. On (\S+): (.*)$`)
	checkLine   = regexp.MustCompile(`^# (?:Check that|Wait up to (\d+) (second|minute)s until) this prints "(.*)":$`)
)

// parsePlan reads the steps that coldplane verify --cluster prints.
func parsePlan(text string) *Plan {
	plan := &Plan{}
	var lines *string // of the command or the check that is being read
	for line := range strings.SplitSeq(text, "\n") {
		if m := stepLine.FindStringSubmatch(line); m != nil {
			plan.Steps = append(plan.Steps, Step{Node: m[1], Text: m[2]})
			lines = &plan.Steps[len(plan.Steps)-1].Command
		} else if m := warningLine.FindStringSubmatch(line); m != nil && lines == nil {
			plan.Loses = m[1]
		} else if m := checkLine.FindStringSubmatch(line); m != nil && lines != nil {
			step := &plan.Steps[len(plan.Steps)-1]
			wait, _ := strconv.Atoi(m[1]) // 0 without one
			if m[2] == "minute" {
				wait *= 60
			}
			step.WaitSeconds, step.Expect, lines = wait, m[3], &step.Check
		} else if lines != nil && line != "" {
			*lines = strings.TrimPrefix(*lines+"\n"+line, "\n")
		}
	}
	return plan
}
