package upgrades

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/series"
)

// The targets.
const (
	minAudited  = 30 // READY or BLOCKED
	minEach     = 10 // failures, and successes
	maxNeedless = 1  // BLOCKED, and upgraded without harm
)

// The results of an audit.
const (
	ready      = "READY"
	blocked    = "BLOCKED"
	incomplete = "INCOMPLETE"
)

// A rewrite is a change of a setting that a report announces.
type rewrite struct {
	Component, Item, Have string
	HandEdit              bool
}

// A Result is one upgrade beside its audit.
type Result struct {
	record
	Name, Audit string
	Mistakes    []string
}

// Results are those of one seed.
type Results []Result

// Judge audits the collections of a campaign. The result of an audit is its exit code.
func Judge(ctx context.Context, coldplane, campaign string) (results Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		cmd := exec.CommandContext(ctx, coldplane, "analyze", filepath.Join(dir, "cp1.tar.zst"), "--target", r.Target, "--gate", "-o", "json", "--report", "text="+filepath.Join(dir, "report.txt"))
		out, err := command.Output(cmd)
		audit, ok := map[int]string{0: ready, 1: blocked, 3: incomplete}[cmd.ProcessState.ExitCode()]
		if !ok {
			return err
		}
		var report struct{ Plan struct{ Rewrites []rewrite } }
		err = json.Unmarshal([]byte(out), &report)
		results = append(results, Result{r, filepath.Base(dir), audit, mistakes(r, audit, report.Plan.Rewrites)})
		return err
	})
	return results, err
}

func mistakes(r record, audit string, announced []rewrite) (found []string) {
	if len(r.Ways) == 0 && audit != ready {
		found = append(found, "an untouched cluster is not READY")
	}
	if r.Failure != "" {
		if audit == ready {
			found = append(found, "READY, but the upgrade failed")
		}
		return found
	}
	named := map[string]bool{}
	for _, w := range announced {
		name := w.Component + " " + w.Item
		named[name] = w.HandEdit || !slices.Contains(r.Customized, name)
		if w.Have != "" && !slices.Contains(r.Lost, name) {
			found = append(found, "said to be lost, but kept: "+name)
		}
	}
	for _, name := range r.Lost {
		if !named[name] && audit == ready {
			found = append(found, "lost, but not named: "+name)
		}
	}
	return found
}

// count returns how many upgrades with a result of the audit failed, and how many succeeded.
func (rs Results) count(audits ...string) (failed, succeeded int) {
	for _, r := range rs {
		switch {
		case !slices.Contains(audits, r.Audit):
		case r.Failure != "":
			failed++
		default:
			succeeded++
		}
	}
	return failed, succeeded
}

// Print lists every upgrade, and the totals.
func (rs Results) Print(w io.Writer) {
	for _, r := range rs {
		fmt.Fprintf(w, "%-32s %-10s %-17s %s\n", r.Name, r.Audit, cmp.Or(r.Failure, fmt.Sprintf("upgraded, %d lost", len(r.Lost))), strings.Join(r.Ways, ", "))
		for _, m := range r.Mistakes {
			fmt.Fprintln(w, "    "+m)
		}
	}
	for _, audit := range []string{ready, blocked, incomplete} {
		failed, succeeded := rs.count(audit)
		fmt.Fprintf(w, "%s: %d succeeded, %d failed\n", audit, succeeded, failed)
	}
}

// Check returns an error unless the results meet the campaign's targets.
func (rs Results) Check() (err error) {
	if failed, succeeded := rs.count(ready, blocked); failed+succeeded < minAudited || min(failed, succeeded) < minEach {
		err = fmt.Errorf("the target is %d complete audits, with %d upgrades that fail and as many that succeed", minAudited, minEach)
	}
	if _, needless := rs.count(blocked); needless > maxNeedless {
		err = errors.Join(err, fmt.Errorf("%d clusters were BLOCKED and upgraded without harm; the limit is %d", needless, maxNeedless))
	}
	if slices.ContainsFunc(rs, func(r Result) bool { return r.Mistakes != nil }) {
		err = errors.Join(err, errors.New("some audits were wrong"))
	}
	return err
}
