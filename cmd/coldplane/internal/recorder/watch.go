package recorder

import (
	"context"
	"errors"
	"maps"
	"slices"
	"strings"
	"time"
)

const (
	patience = 2 * time.Minute // longer than the restart of a static pod
	catchUp  = time.Minute     // that a check gets when one that it waits for passes again
	interval = 5 * time.Second // between the checks of something that fails
)

func failures(results map[string]error) []string {
	return slices.DeleteFunc(slices.Sorted(maps.Keys(results)), func(name string) bool { return results[name] == nil })
}

// A suspect is a check that has failed, but not yet for long.
type suspect struct {
	deadline, lastFailed time.Time
}

// An overdue error is about something that has been missing for some time already.
type overdue interface {
	error
	Age() time.Duration
}

// watch returns the last results, and whether a new failure has lasted. A crash loop passes now and then, but not for long.
func (r Recorder) watch(ctx context.Context) (results map[string]error, lasting bool, err error) {
	suspects, returned := map[string]*suspect{}, map[string]time.Time{}
	for {
		now := r.Now()
		if results, err = r.Health(ctx); err != nil {
			return nil, false, err
		}
		for name, s := range suspects {
			if results[name] == nil && returned[name].IsZero() {
				returned[name] = now
			}
			if results[name] == nil && apart(now, s.lastFailed) >= calm {
				delete(suspects, name)
			}
		}
		for _, name := range slices.DeleteFunc(failures(results), r.known) {
			if suspects[name] == nil {
				wait := patience
				if late, ok := errors.AsType[overdue](results[name]); ok {
					wait = max(wait-late.Age(), catchUp)
				}
				suspects[name] = &suspect{deadline: now.Add(wait)}
			}
			suspects[name].lastFailed = now
			lasting = lasting || !now.Before(suspects[name].deadline) && !catchingUp(name, returned, now)
		}
		if lasting || len(suspects) == 0 {
			return results, lasting, nil
		}
		if err := r.Sleep(ctx, interval); err != nil {
			return nil, false, err
		}
	}
}

// providers are the checks that others wait for. Each waits for those before it.
var providers = []string{"container runtime", "kubelet", "etcd", "kube-apiserver"}

// waitsFor also holds for a further check of a component, such as "kube-scheduler lease".
func waitsFor(check, other string) bool {
	own, provider := slices.Index(providers, check), slices.Index(providers, other)
	return provider >= 0 && (own < 0 || provider < own) || strings.HasPrefix(check, other+" ")
}

// catchingUp reports that something which a check waits for has just returned.
func catchingUp(check string, returned map[string]time.Time, now time.Time) bool {
	for other, at := range returned {
		if waitsFor(check, other) && apart(now, at) < catchUp {
			return true
		}
	}
	return false
}
