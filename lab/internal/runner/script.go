package runner

import (
	"cmp"
	"context"
	_ "embed"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/scenario"
)

//go:embed script.sh
var scriptFunctions string

var (
	nextPart   = regexp.MustCompile(`Run on (\S+):\n +sudo bash recover.sh (.*)\n$`)
	progressIn = regexp.MustCompile(`(?m)^work=(\S+)\nplan_id=(\w+)$`)
	// errAnalyzeAgain says that a script which was killed cannot go on.
	errAnalyzeAgain = errors.New("the script asks for a new analysis")
)

// runScripts runs the script of a report, and that of a new analysis if it asks for one after it was killed.
func (r *run) runScripts(ctx context.Context, report *Report) error {
	const rounds = 4
	err := r.prepareForScripts(ctx)
	for round := 1; err == nil; round++ {
		if err = r.runScript(ctx, report); !errors.Is(err, errAnalyzeAgain) || round == rounds {
			break
		}
		r.log.heading("new analysis %d", round)
		if report, err = Analyze(ctx, r.cluster, r.Coldplane, filepath.Join(r.dir, fmt.Sprint("killed-", round))); err == nil && report.Recovery == nil {
			err = fmt.Errorf("no plan after the script was killed: %s", report.Verdict.Summary)
		}
	}
	if r.Kill {
		r.log.heading("kills\n%s", r.kills())
	}
	return err
}

func (r *run) kills() string {
	log, _ := os.ReadFile(r.cluster.Shared("kills")) // it is absent before the first
	return string(log)
}

// onEveryNode runs lines that may call the functions of script.sh, on the workers too.
func (r *run) onEveryNode(ctx context.Context, lines string) error {
	for _, n := range r.cluster.All() {
		if !n.On() {
			continue
		}
		if _, err := n.Run(ctx, cluster.Script(scriptFunctions+lines)); err != nil {
			return err
		}
	}
	return nil
}

func (r *run) prepareForScripts(ctx context.Context) error {
	switch r.Form {
	case WithSudo:
		return r.onEveryNode(ctx, "allow_sudo; echo "+command.Quote(awkwardShell)+" >/run/awkward.sh")
	case OverSSH:
		return r.onEveryNode(ctx, "allow_sudo; [ -e $shared/ssh-key ] || make_ssh_key; allow_admin")
	}
	return nil
}

// answers are the options with which a script asks nothing, and the number of its plan.
func (r *Report) answers() (options string, plan int) {
	plan = 1 + max(0, slices.IndexFunc(r.Choices, func(p Plan) bool { return p.Keeps == r.Recovery.Keeps }))
	options = fmt.Sprint("--yes --accept-loss --option ", plan)
	for _, s := range r.Recovery.Steps {
		if s.Confirm.Gone != nil {
			options += " --gone " + strings.Join(s.Confirm.Gone, ",")
		}
	}
	return options, plan
}

// deliver puts a report's script on every node.
func (r *run) deliver(ctx context.Context, report *Report, plan int) error {
	script, err := os.ReadFile(report.Script)
	if err == nil {
		err = os.WriteFile(r.cluster.Shared("recover.sh"), script, 0o644)
	}
	if err != nil {
		return err
	}
	lines := "cp $shared/recover.sh /run/"
	if m := progressIn.FindSubmatch(script); r.Kill && m != nil {
		lines += fmt.Sprintf(`
install -d -m 700 %[1]s
progress=%[1]s/progress-%[2]s-%[3]d.log
: >>$progress
{ declare -p shared; declare -f kill_each_change; echo kill_each_change $progress $(($(wc -l <$progress) + 1)); } >/run/kill-%[2]s.sh
systemd-run --quiet --nice -15 bash /run/kill-%[2]s.sh`, m[1], m[2], plan)
	}
	return r.onEveryNode(ctx, lines)
}

// runScript goes from node to node as the script says. After a kill, it runs the same command again.
func (r *run) runScript(ctx context.Context, report *Report) error {
	options, plan := report.answers()
	if err := errors.Join(r.beginPlan(ctx, report.planOfJSON()), r.deliver(ctx, report, plan)); err != nil {
		return err
	}
	start := map[Form]string{
		WithSudo: "sudo env BASH_ENV=/run/awkward.sh bash /run/recover.sh",
		OverSSH:  "sudo -u admin env -C / bash /run/recover.sh --ssh",
	}[r.Form]
	for on := report.Recovery.Steps[0].Node; ; {
		line, kills := cmp.Or(start, "bash /run/recover.sh")+" "+options, r.kills()
		output, err := r.runPart(ctx, on, line)
		switch next := nextPart.FindStringSubmatch(output); {
		case err == nil:
			return nil
		case next != nil:
			on, options = next[1], next[2]
		case r.RebootLate && strings.Contains(strings.TrimPrefix(r.kills(), kills), " applied;"):
			if err := errors.Join(r.Session.Reboot(ctx, r.scenario.OnBoot...), r.deliver(ctx, report, plan)); err != nil {
				return err
			}
		case r.kills() != kills:
		case r.Kill && strings.Contains(output, "analyze all nodes again"):
			return fmt.Errorf("%w: %w", errAnalyzeAgain, err)
		case lacksCrictl(err, *report.Recovery):
			if err := r.Perform(ctx, "install crictl", scenario.Action{Node: on, Run: "ln -s /run/lab/bin/crictl /usr/bin/"}); err != nil {
				return err
			}
		default:
			return fmt.Errorf("the script has stopped %w", err)
		}
	}
}

func (r *run) runPart(ctx context.Context, on, line string) (string, error) {
	if strings.Contains(on, " ") { // such as "a control plane node"
		on = "cp1"
	}
	n := r.cluster.Node(on)
	if n == nil {
		return "", fmt.Errorf("%q is not a node", on)
	}
	ctx, cancel := context.WithTimeout(ctx, n.Stretch(2*commandLimit))
	defer cancel()
	r.log.heading("the script on %s", on)
	output, err := n.Run(ctx, "setsid -fw env --default-signal "+line) // a process group of its own, as in a terminal
	if r.log.command(n.Name, line, output); r.Kill {
		time.Sleep(time.Second) // until the kill is written down
	}
	return output, err
}
