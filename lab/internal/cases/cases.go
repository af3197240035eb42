// Package cases grades coldplane on stored incidents: the public ones, and the sealed set.
package cases

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/verdict"
)

// A storedCase is an input with its answer.
type storedCase struct {
	now, target   string
	headline      words // that name the cause
	deciding      words // of the evidence that decides; those of the headline if empty
	claimOptional bool
	forbidden     []string
	dataIntact    bool
	// unpack writes the input into a directory and returns its path, whose name does not give the answer away.
	unpack func(dir string) (string, error)
}

// words are lists of alternatives. A text must have one of each list.
type words []alternatives

type alternatives []string

// UnmarshalJSON accepts one word in the place of a list.
func (a *alternatives) UnmarshalJSON(data []byte) error {
	var word string
	if json.Unmarshal(data, &word) == nil {
		*a = alternatives{word}
		return nil
	}
	return json.Unmarshal(data, (*[]string)(a))
}

func (w words) in(text string) bool {
	text = strings.ToLower(text)
	return !slices.ContainsFunc(w, func(a alternatives) bool {
		return !slices.ContainsFunc(a, func(word string) bool { return strings.Contains(text, strings.ToLower(word)) })
	})
}

func (c storedCase) truth() verdict.Truth {
	deciding := c.deciding
	if deciding == nil {
		deciding = c.headline
	}
	return verdict.Truth{Fit: c.fit, Shows: deciding.in, ClaimOptional: c.claimOptional, Forbidden: c.forbidden, DataIntact: c.dataIntact}
}

// fit wants the words in the headline's finding, where a reader takes them in, and on the first screen.
func (c storedCase) fit(report *runner.Report) verdict.Fit {
	const read = 500 // characters
	f, ok := report.Headline()
	text := []rune(f.Subject + " " + f.Message)
	return verdict.ExactIf(ok && c.headline.in(string(text[:min(len(text), read)])) && c.headline.in(verdict.Screen(report)))
}

func (c storedCase) analyze(ctx context.Context, coldplane string) (*runner.Report, error) {
	dir, err := os.MkdirTemp("", "case-")
	if err != nil {
		return nil, err
	}
	defer os.RemoveAll(dir)
	input, err := c.unpack(filepath.Join(dir, "ticket"))
	if err != nil {
		return nil, err
	}
	args := []string{input, "--as-of", c.now}
	if c.target != "" {
		args = append(args, "--target", c.target)
	}
	return runner.AnalyzeInputs(ctx, coldplane, dir, args...)
}

// analyzeAll returns a report or an error for each case.
func analyzeAll(ctx context.Context, coldplane string, all []storedCase) ([]*runner.Report, []error) {
	reports, errs := make([]*runner.Report, len(all)), make([]error, len(all))
	var g errgroup.Group
	g.SetLimit(runtime.NumCPU())
	for i, c := range all {
		g.Go(func() error {
			reports[i], errs[i] = c.analyze(ctx, coldplane)
			return nil
		})
	}
	_ = g.Wait() // the errors are those of the cases
	return reports, errs
}
