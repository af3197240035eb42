package upgrades

import (
	"context"
	"encoding/json"
	"os/exec"
	"path/filepath"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/programs"
)

// The results of an audit.
const (
	ready      = "READY"
	blocked    = "BLOCKED"
	incomplete = "INCOMPLETE"
)

// An audit is what the lab reads of a report.
type audit struct {
	result, rehearsed string
	Findings          []finding
	Plan              struct {
		First    []planStep
		Stages   []struct{ Steps []planStep }
		Rewrites []rewrite
	}
}

type finding struct{ Rule, Message string }

type planStep struct{ Node, Text, Command string }

// A rewrite is a change of a setting that a report announces.
type rewrite struct {
	Node, Component, Item, Have string
	HandEdit                    bool
}

// auditOf audits the bundles in a directory, and leaves report.txt there. The result is the exit code's.
func auditOf(ctx context.Context, coldplane, dir, target string) (a audit, err error) {
	bundles, err := filepath.Glob(filepath.Join(dir, "*.tar.zst"))
	if err != nil {
		return a, err
	}
	cmd := exec.CommandContext(ctx, coldplane, append([]string{"analyze", "--target", target, "--gate", "-o", "json", "--report", "text=" + filepath.Join(dir, "report.txt")}, bundles...)...)
	out, err := command.Output(cmd)
	if a.result = gate[cmd.ProcessState.ExitCode()]; a.result == "" {
		return a, err
	}
	err = json.Unmarshal([]byte(out), &a)
	return a, err
}

// rehearsalOf returns the result of the audit with the target's real programs, and leaves rehearsal.txt in the directory.
func rehearsalOf(ctx context.Context, coldplane, dir, target string) (string, error) {
	release, err := programs.Get(ctx, target, "")
	if err != nil {
		return "", err
	}
	bundles, _ := filepath.Glob(filepath.Join(dir, "*.tar.zst")) // auditOf has used the pattern
	cmd := exec.CommandContext(ctx, coldplane, append([]string{"rehearse", "--target", target, "--programs", release.Kubernetes, "--programs", release.Etcd,
		"--allow-control-plane", "--out", filepath.Join(dir, "rehearsal.txt")}, bundles...)...)
	_, err = command.Output(cmd)
	if result := gate[cmd.ProcessState.ExitCode()]; result != "" {
		return result, nil
	}
	return "", err
}

// gate has the result of each exit code.
var gate = map[int]string{0: ready, 1: blocked, 3: incomplete}
