// Package audittrail finds the audit logs of a node and reads them as one series of
// requests. It knows no rule.
//
//	t, err := audittrail.OnNode.Get(c) // a *bundle.MissingError when the node has no audit log
//	covered, err := t.Requests(ctx, func(r audittrail.Request) bool {
//		// r.Verb, r.User, r.Time and the other fields of auditlog.Event; r.Ref(); r.Node()
//		return true // false ends the pass
//	})
//
// The fact only finds the files. Each call of Requests reads all of them, so gather
// everything in one pass, in a fact. Join makes one Trail of several nodes' trails.
// A Request is a value and may be kept.
package audittrail

import (
	"context"
	"errors"
	"fmt"
	"iter"
	"slices"
	"time"

	"coldplane/bundle"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/evidence/layout"
)

// A Trail is audit logs, the oldest first.
type Trail struct{ logs []log }

type log struct {
	file      *bundle.File
	first     time.Time // of its first event; zero when not known
	truncated bool      // the collector left events out
	skipped   int       // damaged lines that the collector left out
}

// Join returns the trail of several nodes.
func Join(trails ...*Trail) *Trail {
	all := &Trail{}
	for _, t := range trails {
		all.logs = append(all.logs, t.logs...)
	}
	slices.SortStableFunc(all.logs, func(a, b log) int { return a.first.Compare(b.first) })
	return all
}

// Files returns the logs, the oldest first.
func (t *Trail) Files() []*bundle.File {
	var files []*bundle.File
	for _, l := range t.logs {
		files = append(files, l.file)
	}
	return files
}

// AsOf returns the time up to which the trail goes: the latest of its nodes' times. That is
// now for the running system, else the collection time, else that of the last event.
func (t *Trail) AsOf(ctx context.Context, now time.Time) time.Time {
	var latest time.Time
	done := map[*bundle.Node]bool{}
	for _, l := range slices.Backward(t.logs) {
		n := l.file.Node
		at := n.CollectedAt
		if n.Live {
			at = now
		} else if at.IsZero() && !done[n] {
			at = l.last(ctx)
		}
		done[n] = done[n] || !at.IsZero()
		if at.After(latest) {
			latest = at
		}
	}
	return latest
}

func (l log) last(ctx context.Context) time.Time {
	c, err := l.file.OpenPart()
	if err != nil {
		return time.Time{} // Requests reports it
	}
	defer c.Close()
	return auditlog.Last(ctx, c, c.Size())
}

// A Request is one request to an API server. The secrets in its user agent are overwritten.
type Request struct {
	auditlog.Event
	file *bundle.File
}

// Ref points at the request's line.
func (r *Request) Ref() bundle.Ref { return r.file.Line(r.Line) }

// Node is the name of the node whose API server logged the request.
func (r *Request) Node() string { return r.file.Node.Name }

// Coverage says what a pass has read.
type Coverage struct {
	First, Last time.Time // when the first and the last event were logged; zero without events
	Requests    int
	Skipped     int  // cut or damaged lines
	Truncated   bool // the collector left out events within its --since, for size or time
	// Unread are the files that could not be read, or not to their end.
	Unread []*bundle.MissingError
}

// maxOpen bounds the files that are read side by side. Others wait for their turn.
const maxOpen = 8

// Requests calls yield once for each request (see auditlog.Requests) until it returns
// false. They come in the order in which they were answered, which differs from that of
// their Time by their duration. The error is the context's.
func (t *Trail) Requests(ctx context.Context, yield func(Request) bool) (Coverage, error) {
	var cov Coverage
	requests := auditlog.NewRequests(func(e *auditlog.Event) bool {
		cov.Requests++
		return yield(Request{*e, t.logs[e.File].file})
	})
	whole := t.merge(ctx, &cov, func(e *auditlog.Event) bool {
		if cov.First.IsZero() || e.StageTime.Before(cov.First) {
			cov.First = e.StageTime
		}
		if e.StageTime.After(cov.Last) {
			cov.Last = e.StageTime
		}
		return requests.Add(e)
	})
	if whole && ctx.Err() == nil {
		requests.Flush()
	}
	return cov, ctx.Err()
}

// merge gives the events of all logs in the order of their StageTime, and reports whether
// yield took them all. A log is opened when the others have reached its first event.
func (t *Trail) merge(ctx context.Context, cov *Coverage, yield func(*auditlog.Event) bool) bool {
	type reader struct {
		head *auditlog.Event
		next func() (*auditlog.Event, bool)
		stop func()
	}
	var open []*reader
	defer func() {
		for _, r := range open {
			r.stop()
		}
	}()
	for unopened := 0; ctx.Err() == nil; {
		var r *reader
		if len(open) > 0 {
			r = slices.MinFunc(open, func(a, b *reader) int { return a.head.StageTime.Compare(b.head.StageTime) })
		}
		switch {
		case unopened < len(t.logs) && (r == nil || len(open) < maxOpen && !t.logs[unopened].first.After(r.head.StageTime)):
			r = &reader{}
			r.next, r.stop = iter.Pull(t.events(ctx, unopened, cov))
			open = append(open, r)
			unopened++
		case r == nil:
			return true
		case !yield(r.head):
			return false
		}
		if r.head, _ = r.next(); r.head == nil {
			open = slices.DeleteFunc(open, func(o *reader) bool { return o == r })
		}
	}
	return false
}

// events reads one log, and adds to cov what it lacks.
func (t *Trail) events(ctx context.Context, i int, cov *Coverage) iter.Seq[*auditlog.Event] {
	return func(yield func(*auditlog.Event) bool) {
		l := t.logs[i]
		cov.Truncated = cov.Truncated || l.truncated
		unread := func(reason bundle.Reason, detail string) {
			cov.Unread = append(cov.Unread, &bundle.MissingError{Evidence: l.file.Origin, Node: l.file.Node.Name, Reason: reason, Detail: detail, Ref: l.file.Ref()})
		}
		c, err := l.file.OpenPart()
		if m := (*bundle.MissingError)(nil); errors.As(err, &m) {
			unread(m.Reason, m.Detail)
		}
		if err != nil {
			return
		}
		defer c.Close()
		stopped, agents := false, auditlog.Agents{Redactor: layout.Redactor(l.file.Node)}
		stats, err := auditlog.Scan(ctx, bundle.Reader(c), func(e *auditlog.Event) bool {
			e.File, e.UserAgent = i, agents.Mask(e.UserAgent)
			stopped = !yield(e)
			return !stopped
		})
		cov.Skipped += stats.Skipped + l.skipped
		if err != nil && ctx.Err() == nil {
			unread(bundle.Truncated, err.Error())
		} else if l.file.Cut != "" {
			unread(bundle.Truncated, l.file.Cut)
		} else if stats.Skipped > stats.Events && !stopped {
			unread(bundle.Damaged, fmt.Sprintf("%d of %d lines of the audit log are damaged or in an old format", stats.Skipped, stats.Skipped+stats.Events))
		}
	}
}
