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
	i := slices.IndexFunc(report.Findings, func(f Finding) bool { return slices.Contains(strings.Split(want.Reason, "|"), f.Reason) })
	if i < 0 {
		return fmt.Errorf("no finding has the reason %s: %s", want.Reason, report.Verdict.Summary)
	}
	f, plan, err := report.Findings[i], &Plan{}, report.checkQuiet()
	if want.Outage {
		f, _ = report.Headline() // checkCause fails without one
		err = report.checkCause(want)
	}
	if err != nil || r.Capture {
		return err
	}
	for _, a := range want.Advice {
		var err error
		switch {
		case a.Follow != "":
			plan, err = r.followScript(ctx, a)
		case a.Printed != "":
			err = r.runPrinted(ctx, f, a)
		case a.Addresses != nil:
			err = r.runForAddresses(ctx, f, a)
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
	return r.follow(ctx, Plan{Steps: []Step{step}}, nil)
}

// runForAddresses runs the command that a finding gives for every address.
func (r *run) runForAddresses(ctx context.Context, f Finding, a scenario.Advice) error {
	plan := &Plan{}
	for _, step := range f.Fix {
		if _, command, ok := strings.Cut(step.Text, "For each ADDRESS, run: "); ok {
			for _, address := range a.Addresses {
				plan.Steps = append(plan.Steps, Step{Node: cmp.Or(a.Node, "cp1"), Command: strings.ReplaceAll(command, "ADDRESS", address)})
			}
		}
	}
	if plan.Steps == nil {
		return fmt.Errorf("no command has an ADDRESS in %s", f)
	}
	return r.follow(ctx, *plan, nil)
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
	warningLine = regexp.MustCompile(`^# Warning: (.*)$`)
	stepLine    = regexp.MustCompile(`^# \d+\. On (\S+): (.*)$`)
	checkLine   = regexp.MustCompile(`^# Check that this prints "(.*)"(?:\. It waits up to (\d+) (second|minute)s)?:$`)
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
			wait, _ := strconv.Atoi(m[2]) // 0 without one
			if m[3] == "minute" {
				wait *= 60
			}
			step.WaitSeconds, step.CheckWaits, step.Expect, lines = wait, wait > 0, m[1], &step.Check
		} else if lines != nil && line != "" {
			*lines = strings.TrimPrefix(*lines+"\n"+line, "\n")
		}
	}
	return plan
}
