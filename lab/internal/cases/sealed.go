package cases

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"github.com/dlclark/regexp2/v2"

	"coldplane/lab/internal/verdict"
)

// Sealed prints the totals of the archive's four folders. Nothing that it prints or returns tells of a case.
func Sealed(ctx context.Context, w io.Writer, coldplane, archive string) error {
	dir, err := os.MkdirTemp("", "sealed-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	if err := unpackArchive(archive, dir); err != nil {
		return fmt.Errorf("cannot unpack %s: %w", archive, withoutPath(err))
	}
	for _, part := range []struct {
		name  string
		total func(ctx context.Context, coldplane, dir string) (string, error)
	}{{"public", faultsTotal}, {"lab", faultsTotal}, {"repaired", checksTotal}, {"healthy", healthyTotal}} {
		total, err := part.total(ctx, coldplane, filepath.Join(dir, part.name))
		if err != nil {
			return fmt.Errorf("%s: %w", part.name, withoutPath(err))
		}
		fmt.Fprintf(w, "%s: %s\n", part.name, total)
	}
	return ctx.Err()
}

func withoutPath(err error) error {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		return e.Err
	}
	return err
}

// readExpected reads the cases of a folder: NAME/ with an expected.json, or NAME.tar.zst beside NAME.expected.json.
func readExpected(dir string) (all []storedCase, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, err
	}
	for _, entry := range entries {
		input := filepath.Join(dir, entry.Name())
		answer, suffix := filepath.Join(input, "expected.json"), ""
		if name, ok := strings.CutSuffix(input, ".tar.zst"); ok {
			answer, suffix = name+".expected.json", ".tar.zst"
		}
		data, err := os.ReadFile(answer)
		if err != nil { // the entry is no case
			continue
		}
		var e struct {
			Now, Target   string
			Deciding      words
			Headline      words    `json:"headline_tokens"`
			Healthy       bool     `json:"headline_none"`
			ClaimOptional bool     `json:"claim_optional"`
			Forbidden     []string `json:"text_must_not_show"`
		}
		if err := errors.Join(json.Unmarshal(data, &e), os.Remove(answer)); err != nil {
			return nil, err
		}
		if e.Healthy {
			e.Headline = nil
		}
		all = append(all, storedCase{now: e.Now, target: e.Target, headline: e.Headline, deciding: e.Deciding, claimOptional: e.ClaimOptional, forbidden: e.Forbidden,
			unpack: func(to string) (string, error) { return to + suffix, os.Rename(input, to+suffix) }})
	}
	return all, nil
}

// faultsTotal counts a case that could not be analyzed as one whose failure was not noticed.
func faultsTotal(ctx context.Context, coldplane, dir string) (string, error) {
	all, err := readExpected(dir)
	all = slices.DeleteFunc(all, func(c storedCase) bool { return len(c.headline) == 0 })
	var score verdict.Score
	reports, errs := analyzeAll(ctx, coldplane, all)
	for i, report := range reports {
		if errs[i] != nil {
			score.Add(verdict.Grade{Outcome: verdict.NotFound})
		} else {
			score.Add(verdict.Of(report, all[i].truth()))
		}
	}
	return score.String() + notAnalyzed(errs), err
}

func healthyTotal(ctx context.Context, coldplane, dir string) (string, error) {
	all, err := readExpected(dir)
	reports, errs := analyzeAll(ctx, coldplane, all)
	alarms := 0
	for i, report := range reports {
		if errs[i] == nil && report.Verdict.Incident == "ongoing" {
			alarms++
		}
	}
	return fmt.Sprintf("of %d: false alarms %d%s", len(all), alarms, notAnalyzed(errs)), err
}

func notAnalyzed(errs []error) string {
	if n := len(slices.DeleteFunc(errs, func(err error) bool { return err == nil })); n > 0 {
		return fmt.Sprintf(", not analyzed %d", n)
	}
	return ""
}

// A check is a command with patterns for its output. These use lookahead, which package regexp lacks.
type check struct {
	Args, Must []string
	MustNot    []string `json:"must_not"`
}

// checksTotal runs the commands of checks.json beside the folder's inputs.
func checksTotal(ctx context.Context, coldplane, dir string) (string, error) {
	var all []check
	data, err := os.ReadFile(filepath.Join(dir, "checks.json"))
	if err == nil {
		err = json.Unmarshal(data, &all)
	}
	if err != nil {
		return "", err
	}
	if err := unpackArchive(filepath.Join(dir, "inputs.tar.zst"), dir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return "", err
	}
	held := 0
	for _, c := range all {
		cmd := exec.CommandContext(ctx, coldplane, c.Args...)
		cmd.Dir = dir
		out, _ := cmd.CombinedOutput() // findings give an exit code too
		must, err1 := matches(string(out), c.Must)
		mustNot, err2 := matches(string(out), c.MustNot)
		if errors.Join(err1, err2) != nil {
			return "", errors.New("a pattern is invalid")
		}
		if code := cmd.ProcessState.ExitCode(); code >= 0 && code <= 3 && must == len(c.Must) && mustNot == 0 {
			held++
		}
	}
	return fmt.Sprintf("of %d: named %d", len(all), held), nil
}

func matches(text string, patterns []string) (n int, err error) {
	for _, p := range patterns {
		re, err := regexp2.Compile(p)
		if err != nil {
			return 0, err
		}
		found, err := re.MatchString(text)
		if err != nil {
			return 0, err
		}
		if found {
			n++
		}
	}
	return n, nil
}
