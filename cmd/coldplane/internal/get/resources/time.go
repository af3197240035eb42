package resources

import (
	"errors"
	"fmt"
	"slices"
	"sort"
	"time"

	"coldplane/analyze/objects"
	"coldplane/bundle"
)

// WithReference returns the same view for an input that says when it was collected.
func (v *View) WithReference(t time.Time) *View {
	with := *v
	with.reference = t
	return &with
}

// Reference returns the time of the latest state: when the input was collected, or else
// its last write. It is zero if the input tells neither.
func (v *View) Reference() time.Time {
	if !v.reference.IsZero() {
		return v.reference
	}
	return v.lastWrite()
}

// Now returns the time that ages count from, which is that of the view's moment. It is
// the present if nothing in the input carries a time.
func (v *View) Now() time.Time {
	if !v.at.IsZero() {
		return v.at
	}
	if rev := v.moment.Revision; rev > 0 && rev < v.set.Store.MaxRev {
		if t, _ := v.set.Clock().At(rev); !t.IsZero() {
			return t
		}
	}
	if t := v.Reference(); !t.IsZero() {
		return t
	}
	return time.Now()
}

// TimeOf estimates when a revision was written, from the dated writes around it.
func (v *View) TimeOf(revision int64) (time.Time, bool) { return v.set.Clock().At(revision) }

// NotAfter returns a time by which a revision had been written, if a later write is dated.
func (v *View) NotAfter(revision int64) (time.Time, bool) { return v.set.Clock().NotAfter(revision) }

// findLastWrite also reads the newest object of each type, which may have been written
// after the last renewal of a Lease.
func (v *View) findLastWrite() time.Time {
	p, _ := v.set.LastWrite()
	last := p.Time
	if !v.HasHistory() {
		return last
	}
	for _, t := range v.set.Types() {
		for _, record := range v.set.Store.TypeSample(t.Type, 1) {
			if record.Rev.Main <= p.Rev {
				continue
			}
			if h, _, err := v.set.HeadOf(record); err == nil && Written(h).After(last) {
				last = Written(h)
			}
		}
	}
	return last
}

// Written returns the newest time that the API server put into an object's metadata.
func Written(h objects.Head) time.Time {
	t := h.Created
	for _, m := range h.Managers {
		if m.Time.After(t) {
			t = m.Time
		}
	}
	return t
}

// ErrNoClock means that no retained revision of a database carries a time.
var ErrNoClock = errors.New("no revision in the database has a known time")

// A TimeError means that a time is outside the range that a database has.
type TimeError struct{ Time, Oldest, Latest time.Time }

func (e *TimeError) Error() string {
	return fmt.Sprintf("%s is outside the history of the database, which is from %s to %s",
		bundle.FormatTime(e.Time), bundle.FormatTime(e.Oldest), bundle.FormatTime(e.Latest))
}

// A Resolution is the revision that stands for a time. etcd stores no times, so it is the
// last revision that is known to have been written by then.
type Resolution struct {
	Revision int64
	Written  time.Time // zero for the latest revision
	// Undated counts the revisions after it that may or may not have been written by then.
	// All were written by Until.
	Undated int64
	Until   time.Time
}

// String says which revision was chosen and how exact that is.
func (r Resolution) String() string {
	if r.Written.IsZero() {
		return fmt.Sprintf("revision %d, the latest", r.Revision)
	}
	s := fmt.Sprintf("revision %d, written at %s", r.Revision, bundle.FormatTime(r.Written))
	switch r.Undated {
	case 0:
		return s
	case 1:
		return fmt.Sprintf("%s (revision %d is left out: it was written between then and %s)", s, r.Revision+1, bundle.FormatTime(r.Until))
	}
	return fmt.Sprintf("%s (revisions %d to %d are left out: they were written between then and %s)", s, r.Revision+1, r.Revision+r.Undated, bundle.FormatTime(r.Until))
}

// Resolve finds the revision at the end of a second. It fails with ErrNoHistory, ErrNoClock
// or a *TimeError.
func (v *View) Resolve(t time.Time) (Resolution, error) {
	if !v.HasHistory() {
		return Resolution{}, ErrNoHistory
	}
	store, points := v.set.Store, v.set.Clock().Points
	points = points[sort.Search(len(points), func(i int) bool { return points[i].Rev >= store.Compacted() }):]
	// The last write ends the points, whatever revision carries its time.
	end := objects.Point{Rev: store.MaxRev + 1, Time: v.lastWrite()}
	if n := len(points); n > 0 && end.Time.Before(points[n-1].Time) {
		end.Time = points[n-1].Time
	}
	if end.Time.IsZero() {
		return Resolution{}, ErrNoClock
	}
	points = append(slices.Clip(points), end)
	latest := slices.MaxFunc([]time.Time{end.Time, v.reference}, time.Time.Compare)
	next := sort.Search(len(points), func(i int) bool { return points[i].Time.Unix() > t.Unix() })
	switch {
	case next == 0 || t.Unix() > latest.Unix():
		return Resolution{}, &TimeError{t, points[0].Time, latest}
	case next == len(points):
		return Resolution{Revision: store.MaxRev}, nil
	}
	p := points[next-1]
	return Resolution{Revision: p.Rev, Written: p.Time, Undated: points[next].Rev - p.Rev - 1, Until: points[next].Time}, nil
}

// AtTime is At for the revision that Resolve finds. Ages count from t.
func (v *View) AtTime(t time.Time, deleted bool) (*View, Resolution, error) {
	r, err := v.Resolve(t)
	if err != nil {
		return nil, r, err
	}
	at, err := v.At(Moment{Revision: r.Revision, Deleted: deleted})
	if err != nil {
		return nil, r, err
	}
	at.at = t
	return at, r, nil
}
