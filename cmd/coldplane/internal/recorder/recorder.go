// Package recorder decides when collect --if-failing takes a bundle, and which bundles stay.
package recorder

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	calm       = 25 * time.Second // without a failure, after which something counts as working
	secondLook = time.Minute      // after the first bundle of a failure, which may have caught a program just as it restarted
	spreading  = 15 * time.Minute // in which further failures are part of an incident
	relapse    = time.Hour        // after a recovery, in which the incident may begin again
	retry      = 10 * time.Minute // after a collection that failed
	refresh    = 24 * time.Hour   // the age at which the healthy bundle is replaced
	maxBundles = 8                // of an incident: its first and its latest
)

// afterRecovery are the times at which the bundle of a recovery is taken, each in the place of the last.
// An analysis counts a crash loop as over only after 5 minutes, and an OOM kill after 20.
var afterRecovery = []time.Duration{calm, 6 * time.Minute, 21 * time.Minute}

var errBudget = errors.New("no further bundle is collected, because the folder exceeds --keep-bytes")

// A Node is the machine that is recorded.
type Node interface {
	// Health returns the result of each check by its name.
	Health(context.Context) (map[string]error, error)
	// Name returns that of a new bundle.
	Name(State) string
	// Collect writes a bundle. A small one has no database.
	Collect(ctx context.Context, path string, small bool) error
	Now() time.Time
	Sleep(context.Context, time.Duration) error
}

// A Recorder keeps the bundles of a node in a folder.
type Recorder struct {
	Node
	*Folder
	Budget int64 // in bytes
}

func (in *Incident) failing() bool { return in.Recovered.IsZero() }

func (in *Incident) last() file { return in.Bundles[len(in.Bundles)-1] }

// apart is the time between two others, in either order, because a clock can be set back.
func apart(a, b time.Time) time.Duration { return a.Sub(b).Abs() }

func (in *Incident) ended(now time.Time) bool {
	return !in.failing() && apart(now, in.Recovered) > relapse
}

// observe ends an incident whose checks pass, and reports whether it changed. A check without a result has not passed:
// a lost manifest takes its check with it. It is given up after an hour, because a component can be removed for good.
func (in *Incident) observe(results map[string]error, now time.Time) (changed bool) {
	before := in.Unchecked
	switch {
	case slices.ContainsFunc(in.Checks, func(name string) bool { return results[name] != nil }):
		in.Unchecked = time.Time{}
	case !slices.ContainsFunc(in.Checks, func(name string) bool { _, made := results[name]; return !made }):
		in.Unchecked, in.Recovered = time.Time{}, now
	case before.IsZero():
		in.Unchecked = now
	case apart(now, before) > relapse:
		in.Unchecked, in.Recovered = time.Time{}, now
	}
	return !in.failing() || !in.Unchecked.Equal(before)
}

// Run checks the node once, or for as long as it takes to tell a failure from a restart. It says what it found.
func (r Recorder) Run(ctx context.Context) (found string, err error) {
	results, lasting, err := r.watch(ctx)
	if err != nil {
		return "", err
	}
	now, failed := r.Now(), failures(results)
	found = "these checks pass: " + strings.Join(slices.Sorted(maps.Keys(results)), ", ")
	if len(failed) > 0 {
		found = fmt.Sprintf("failing: %s (%s: %v)", strings.Join(failed, ", "), failed[0], results[failed[0]])
	}
	changed := false
	for _, in := range r.Incidents {
		if in.failing() && in.observe(results, now) {
			changed = true
		}
	}
	if lasting {
		checks := slices.DeleteFunc(slices.Clone(failed), r.known)
		if !r.extend(checks, now) {
			return found, r.begin(ctx, checks)
		}
	}
	if changed || lasting {
		if err := r.save(); err != nil {
			return found, err
		}
	}
	if err = r.takeWhatIsDue(ctx); errors.Is(err, errBudget) {
		return found + "; " + err.Error(), nil
	}
	return found, err
}

// known reports a check whose failure is part of an incident that goes on.
func (r Recorder) known(check string) bool {
	return slices.ContainsFunc(r.Incidents, func(in *Incident) bool { return in.failing() && slices.Contains(in.Checks, check) })
}

// extend adds failures to the latest incident, if they belong to it.
func (r Recorder) extend(checks []string, now time.Time) bool {
	if len(r.Incidents) == 0 {
		return false
	}
	switch in := r.Incidents[len(r.Incidents)-1]; {
	case in.failing() && apart(now, in.Began) < spreading:
		in.Checks = append(in.Checks, checks...)
		in.Spread = true
	case !in.failing() && !in.ended(now):
		in.Spread = slices.ContainsFunc(checks, func(name string) bool { return !slices.Contains(in.Checks, name) })
		in.Checks, in.Began, in.Recovered = checks, now, time.Time{}
	default:
		return false
	}
	return true
}

func (r Recorder) begin(ctx context.Context, checks []string) error {
	return r.take(ctx, Failing, true, func(x file) []file {
		r.Incidents, r.Healthy = append(r.Incidents, &Incident{Checks: checks, Began: x.Time, Before: r.Healthy, Bundles: []file{x}}), nil
		return nil
	})
}

// due returns the state of which an incident lacks a bundle, or "". One that keeps flapping gets few.
func (in *Incident) due(now time.Time) State {
	last := in.last()
	since := slices.IndexFunc(in.Bundles, func(x file) bool { return !x.Time.Before(in.Began) })
	seenOnce := since == len(in.Bundles)-1 && apart(now, last.Time) >= secondLook
	switch {
	case in.failing() && (last.State != Failing || in.Spread || seenOnce) && (in.Taken < 2*maxBundles || apart(now, last.Time) >= relapse):
		return Failing
	case !in.failing() && last.State == Failing && apart(now, in.Recovered) >= calm:
		return Recovered
	case !in.failing() && !in.ended(now) && last.Time.After(in.Recovered) && slices.ContainsFunc(afterRecovery, func(d time.Duration) bool {
		return last.Time.Sub(in.Recovered) < d && d <= now.Sub(in.Recovered)
	}):
		return Recovered
	}
	return ""
}

// add returns the bundles that give way to a new one.
func (in *Incident) add(x file) (dropped []file) {
	if last := in.last(); x.State == Recovered && last.State == Recovered {
		in.Bundles[len(in.Bundles)-1] = x
		return []file{last}
	}
	in.Taken++
	if in.Bundles, in.Spread = append(in.Bundles, x), false; len(in.Bundles) > maxBundles {
		const first = maxBundles / 2
		dropped = []file{in.Bundles[first]}
		in.Bundles = slices.Delete(in.Bundles, first, first+1)
	}
	return dropped
}

func (r Recorder) takeWhatIsDue(ctx context.Context) error {
	now := r.Now()
	for _, in := range slices.Backward(r.Incidents) {
		if state := in.due(now); state != "" {
			recovered := func(x file) bool { return x.State == Recovered }
			return r.take(ctx, state, state == Recovered && !slices.ContainsFunc(in.Bundles, recovered), in.add)
		}
	}
	recent := func(x file) bool { return apart(now, x.Time) < refresh && r.size([]file{x}) > 0 }
	recovering := func(in *Incident) bool { return !in.failing() && in.last().State == Failing }
	if slices.ContainsFunc(r.files(), recent) || slices.ContainsFunc(r.Incidents, recovering) {
		return nil
	}
	// A fault that nobody repairs must not leave the next incident without a bundle from before it.
	state := Healthy
	if slices.ContainsFunc(r.Incidents, (*Incident).failing) {
		state = Failing
	}
	return r.take(ctx, state, true, func(x file) (old []file) {
		old, r.Healthy = r.Healthy, []file{x}
		return old
	})
}

// take collects a bundle and enters it. Beyond the budget it takes only an essential one, and keeps that small.
func (r Recorder) take(ctx context.Context, state State, essential bool, enter func(file) (dropped []file)) error {
	now, failedBefore := r.Now(), r.Pending.State == state
	if failedBefore && r.Retried && apart(now, r.Pending.Time) < retry {
		return nil
	}
	if r.Pending.Name != "" {
		if err := r.remove(r.Pending); err != nil {
			return err
		}
	}
	if err := r.prune(r.Budget, now); err != nil {
		return err
	}
	full := r.size(r.files()) > r.Budget
	if full && !essential {
		return errBudget
	}
	x := file{r.Name(state), now.UTC(), state}
	r.Pending, r.Retried = x, failedBefore
	if err := r.save(); err != nil {
		return err
	}
	if err := r.Collect(ctx, r.path(x.Name), full || failedBefore); err != nil {
		return err
	}
	r.Pending, r.Retried = file{}, false
	return errors.Join(r.remove(enter(x)...), r.prune(r.Budget, now), r.save())
}
