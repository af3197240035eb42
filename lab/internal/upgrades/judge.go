package upgrades

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"coldplane/lab/internal/series"
)

// The targets.
const (
	minAudited  = 20 // READY or BLOCKED
	maxNeedless = 1  // BLOCKED, and upgraded without harm
)

// guard finds a setting for authentication, authorization, encryption or audit. To lose one is harm.
var guard = regexp.MustCompile(`^\S+ (--)?(authentication|authorization|encryption|audit)`)

// A Result is one upgrade beside its audit.
type Result struct {
	record
	Name, Audit, Rehearsed string
	Mistakes               []string
}

// Results are those of one seed.
type Results []Result

// Judge audits the collections of a campaign.
func Judge(ctx context.Context, coldplane, campaign string) (results Results, err error) {
	err = series.Each(campaign, func(dir string, r record) error {
		a, err := auditOf(ctx, coldplane, dir, r.Target)
		if err == nil {
			a.rehearsed, err = rehearsalOf(ctx, coldplane, dir, r.Target)
		}
		results = append(results, Result{r, filepath.Base(dir), a.result, a.rehearsed, mistakes(r, a)})
		return err
	})
	return results, err
}

func mistakes(r record, a audit) (found []string) {
	if len(r.Ways) == 0 && a.result != ready {
		found = append(found, "an untouched cluster is not READY")
	}
	for _, namespace := range r.Stuck {
		if a.result == ready && !slices.ContainsFunc(a.Findings, func(f finding) bool { return f.Rule == "UPG505" && strings.Contains(f.Message, " "+namespace+"/") }) {
			found = append(found, "a drain was stuck in "+namespace+", which the report does not name")
		}
	}
	if a.rehearsed == ready && (r.Failure != "" || slices.ContainsFunc(r.Lost, guard.MatchString)) {
		found = append(found, "READY after the rehearsal, but the upgrade did harm")
	}
	if r.Failure != "" {
		if a.result == ready {
			found = append(found, "READY, but the upgrade failed")
		}
		return found
	}
	named := map[string]bool{}
	for _, w := range a.Plan.Rewrites {
		if w.Node != "cp1" { // the lab reads the files of that node
			continue
		}
		name := w.Component + " " + w.Item
		named[name] = w.HandEdit || !slices.Contains(r.Customized, name)
		if w.Have != "" && !slices.Contains(r.Lost, name) {
			found = append(found, "said to be lost, but kept: "+name)
		}
	}
	for _, name := range r.Lost {
		if !named[name] && a.result == ready {
			found = append(found, "lost, but not named: "+name)
		}
	}
	return found
}

// count returns how many upgrades with a result of the audit did harm, and how many did not.
func (rs Results) count(audits ...string) (failed, succeeded int) {
	for _, r := range rs {
		switch {
		case !slices.Contains(audits, r.Audit):
		case r.Failure != "", slices.ContainsFunc(r.Lost, guard.MatchString):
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
		fmt.Fprintf(w, "%-32s %-10s rehearsed: %-10s %-30s %s\n", r.Name, r.Audit, r.Rehearsed, cmp.Or(r.Failure, fmt.Sprintf("upgraded, %d lost, %d stuck", len(r.Lost), len(r.Stuck))), strings.Join(r.Ways, ", "))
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
	if failed, succeeded := rs.count(ready, blocked); failed+succeeded < minAudited {
		err = fmt.Errorf("the target is %d complete audits", minAudited)
	}
	if _, needless := rs.count(blocked); needless > maxNeedless {
		err = errors.Join(err, fmt.Errorf("%d clusters were BLOCKED and upgraded without harm; the limit is %d", needless, maxNeedless))
	}
	if slices.ContainsFunc(rs, func(r Result) bool { return r.Mistakes != nil }) {
		err = errors.Join(err, errors.New("some audits were wrong"))
	}
	return err
}
