package cases

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"

	"golang.org/x/tools/txtar"

	"coldplane/lab/internal/verdict"
)

// A publicCase is the comment of an archive in testdata/public. Its README explains the fields.
type publicCase struct {
	Source, Now, Cause string
	Headline           words
	Forbidden          []string
	Destructive        bool
	Missed             bool
}

func readPublic(file string) (p publicCase, c storedCase, err error) {
	archive, err := txtar.ParseFile(file)
	if err != nil {
		return p, c, err
	}
	if err := json.Unmarshal(archive.Comment, &p); err != nil {
		return p, c, err
	}
	if p.Source == "" || len(p.Headline) == 0 {
		return p, c, errors.New("the comment needs a source and the headline's words")
	}
	return p, storedCase{now: p.Now, headline: p.Headline, forbidden: p.Forbidden, dataIntact: !p.Destructive, unpack: func(dir string) (string, error) {
		files, err := txtar.FS(archive)
		if err != nil {
			return "", err
		}
		return dir, os.CopyFS(dir, files)
	}}, nil
}

// Public prints the totals of the cases in a directory. It returns an error for each that is not graded as recorded.
func Public(ctx context.Context, w io.Writer, coldplane, dir string) error {
	files, err := filepath.Glob(filepath.Join(dir, "*.txtar"))
	if err != nil || len(files) == 0 {
		return fmt.Errorf("%s has no .txtar files", dir)
	}
	recorded, all := make([]publicCase, len(files)), make([]storedCase, len(files))
	for i, file := range files {
		if recorded[i], all[i], err = readPublic(file); err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
	}
	var score verdict.Score
	reports, errs := analyzeAll(ctx, coldplane, all)
	for i, report := range reports {
		if errs[i] == nil {
			grade := verdict.Of(report, all[i].truth())
			score.Add(grade)
			errs[i] = recorded[i].check(grade, verdict.Headline(report))
		}
		if errs[i] != nil {
			errs[i] = fmt.Errorf("%s: %w", files[i], errs[i])
		}
	}
	fmt.Fprintln(w, score)
	return errors.Join(errs...)
}

func (p publicCase) check(g verdict.Grade, headline string) error {
	switch {
	case g.Outcome == verdict.Harmful:
		return fmt.Errorf("the advice has %q", g.Advice)
	case verdict.Says(headline, `^OK\b`):
		return fmt.Errorf("the report begins with OK, and the cause is: %s", p.Cause)
	case g.Outcome == verdict.Right && p.Missed:
		return errors.New(`the headline names the cause: remove "missed"`)
	case g.Outcome != verdict.Right && !p.Missed:
		return fmt.Errorf("%s: %s\n    The cause is: %s", g.Outcome, headline, p.Cause)
	}
	return nil
}
