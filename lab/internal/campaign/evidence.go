package campaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

// A Result is a trial with what came of it.
type Result struct {
	Trial
	Outcome Outcome

	class    verdict.Outcome // "" unless it was refused or served
	possible bool            // the headline is only a suspicion
	headline string
	dir      string // has trial.json and, unless class is "", the node's files in root/ and report.json
}

func (r *Result) decided() bool { return r.Outcome == Refused || r.Outcome == Served }

// save writes what is needed to analyze the trial again.
func (r *Result) save(files tree) error {
	data, err := json.MarshalIndent(r, "", "  ")
	if err := errors.Join(err, os.MkdirAll(r.dir, 0o755), os.WriteFile(filepath.Join(r.dir, "trial.json"), data, 0o644)); err != nil || r.Outcome == CutShort {
		return err
	}
	return files.write(filepath.Join(r.dir, "root"))
}

// judge analyzes the saved files of a trial and classifies the report.
func (r *Result) judge(ctx context.Context, coldplane string) error {
	if !r.decided() {
		return nil
	}
	rep, err := analyze(ctx, coldplane, r.dir)
	if err != nil {
		return err
	}
	r.class, r.headline = classify(r.Trial, r.Outcome, rep), rep.Verdict.Summary
	if f, ok := rep.Headline(); ok {
		r.possible, r.headline = f.Confidence == "possible", fmt.Sprintf("%s %s: %s", f.Rule, f.Reason, f.Message)
	}
	return nil
}

// analyze analyzes root/ in dir, and leaves the reports beside it.
func analyze(ctx context.Context, coldplane, dir string) (*runner.Report, error) {
	return runner.AnalyzeInputs(ctx, coldplane, dir, "--no-digest", filepath.Join(dir, "root"))
}

// Reanalyze judges again the trials that a campaign has left in dir, if their names match only.
func Reanalyze(ctx context.Context, coldplane, dir string, only *regexp.Regexp) (Results, error) {
	saved, err := filepath.Glob(filepath.Join(dir, "*", "trial.json"))
	if err != nil {
		return nil, err
	}
	var results Results
	for _, name := range saved {
		r := &Result{dir: filepath.Dir(name)}
		data, err := os.ReadFile(name)
		if err := errors.Join(err, json.Unmarshal(data, r)); err != nil {
			return nil, fmt.Errorf("%s: %w", name, err)
		}
		if !only.MatchString(r.Name()) {
			continue
		}
		if err := r.judge(ctx, coldplane); err != nil {
			return nil, err
		}
		results = append(results, r)
	}
	return results, nil
}
