package runner

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
)

// Analyze collects a bundle on every live node and analyzes them together. It leaves
// NODE.tar.zst, report.json and report.txt in dir.
func Analyze(ctx context.Context, c *cluster.Cluster, coldplane, dir string) (*Report, error) {
	if err := Collect(ctx, c, dir); err != nil {
		return nil, err
	}
	return AnalyzeBundles(ctx, coldplane, dir)
}

// Collect leaves the bundle of every live node in dir.
func Collect(ctx context.Context, c *cluster.Cluster, dir string, flags ...string) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
		return err
	}
	return c.EachWithWorkers(func(n *node.Node) error {
		if !n.On() && n.Machine != nil {
			return n.Machine.CollectDead(ctx, c.Shared("coldplane"), filepath.Join(dir, n.Name+".tar.zst"))
		} else if !n.On() {
			return nil
		}
		// At its usual priority, collecting would starve on a busy host.
		// The node's disk may be full, so the bundle goes to the directory that the nodes share.
		name, options := n.Name+".tar.zst", strings.Join(flags, " ")
		if n.Machine != nil { // 9p cannot resize a file that is unlinked
			options += " --spool /run"
		}
		if _, err := n.Run(ctx, c.AsOperator("TMPDIR=/run coldplane collect --quiet --low-priority=false -o $shared/"+name+" "+options)); err != nil {
			return err
		}
		return command.Run(ctx, "mv", c.Shared(name), filepath.Join(dir, name))
	})
}

// CommandLogs matches the saved output of an operator's commands that failed.
const CommandLogs = "kubeadm-*.log"

// AnalyzeBundles analyzes the bundles and the CommandLogs in dir together, and leaves the report in each form beside them.
func AnalyzeBundles(ctx context.Context, coldplane, dir string) (*Report, error) {
	bundles, err := filepath.Glob(filepath.Join(dir, "*.tar.zst"))
	if err != nil {
		return nil, err
	}
	logs, err := filepath.Glob(filepath.Join(dir, CommandLogs))
	if err != nil {
		return nil, err
	}
	return analyzeFiles(ctx, coldplane, dir, bundles, logs)
}

// AnalyzeInputs runs coldplane analyze with some arguments, and leaves its reports in dir.
func AnalyzeInputs(ctx context.Context, coldplane, dir string, args ...string) (*Report, error) {
	return analyzeFiles(ctx, coldplane, dir, args, nil)
}

func analyzeFiles(ctx context.Context, coldplane, dir string, bundles, logs []string) (_ *Report, err error) {
	analyze := func(flags ...string) (string, error) {
		const unrecognized = 2 // exit code: the other inputs are still analyzed
		out, err := command.Output(exec.CommandContext(ctx, coldplane, slices.Concat([]string{"analyze", "--fail-on", "none"}, flags, bundles, logs)...))
		if exit := (*exec.ExitError)(nil); len(logs) > 0 && out != "" && errors.As(err, &exit) && exit.ExitCode() == unrecognized {
			err = nil
		}
		return out, err
	}
	r := &Report{Script: filepath.Join(dir, "recover.sh")}
	jsonFile, checklistFile := filepath.Join(dir, "report.json"), filepath.Join(dir, "checklist.txt")
	if err := errors.Join(os.RemoveAll(jsonFile), os.RemoveAll(r.Script)); err != nil {
		return nil, err
	}
	if r.Text, err = analyze("--report", "json="+jsonFile, "--report", "checklist="+checklistFile, "--report", "script="+r.Script); err != nil {
		return nil, err
	}
	if err := os.WriteFile(filepath.Join(dir, "report.txt"), []byte(r.Text), 0o644); err != nil {
		return nil, err
	}
	data, err := os.ReadFile(jsonFile)
	if err != nil {
		return nil, err
	}
	if err := json.Unmarshal(data, r); err != nil {
		return nil, err
	}
	checklist, err := os.ReadFile(checklistFile)
	r.Checklist = string(checklist)
	return r, err
}
