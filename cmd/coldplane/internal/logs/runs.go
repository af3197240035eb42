package logs

import (
	"bytes"
	"slices"
	"time"

	"coldplane/analyze/cri"
)

// A program is a component on one node.
type program struct {
	programKey
	runs []*run // by their starts, once the tally is closed
	// The times between which the node's logs were written.
	begin, end time.Time
}

type programKey struct{ node, component string }

// A run is one process: an attempt of a container, or a process ID in a journal. Of the
// latter only the errors are read, so its times are theirs.
type run struct {
	runKey
	start, end time.Time
	file       *file // in which it ends
	words      words
	failed     bool // systemd says so
}

// words are the gravest error of a run's last second, and of those the last.
type words struct {
	history  *history
	level    level
	time     time.Time
	lastLine int
}

type runKey struct {
	pod          string
	attempt, pid int
}

func (t *tally) program(node, component string) *program {
	if len(t.programs) >= maxGroups {
		component = ""
	}
	k := programKey{node, component}
	if t.programs[k] == nil {
		t.programs[k] = &program{programKey: k}
	}
	return t.programs[k]
}

// runOf returns the run that wrote to a file at a time.
func (p *program) runOf(f *file, pid int, at time.Time) *run {
	k := runKey{f.PodUID, f.Attempt, pid}
	if k.pod == "" && !f.OnHost { // saved from kubectl or crictl
		k.pod = f.File.Path
	}
	for _, r := range slices.Backward(p.runs) {
		// The output of crictl logs names the attempt, but not the pod.
		if r.runKey == k || k.attempt >= 0 && f.mayShare(r.file) && (f.PodUID == "" || r.file.PodUID == "") && f.first.Sub(r.file.first).Abs() < copyLag {
			if at.Before(r.start) {
				r.start = at
			}
			if at.After(r.end) {
				r.end, r.file = at, f
			}
			return r
		}
	}
	r := &run{runKey: k, start: at, end: at, file: f}
	p.runs = append(p.runs[max(0, len(p.runs)+1-maxRuns):], r)
	return r
}

// close adds what the files tell once they have been read: the runs without errors, and
// when runs and logs end. Nothing after until counts, unless that is zero.
func (t *tally) close(files []*file, until time.Time) {
	clip := func(at time.Time) time.Time {
		if !until.IsZero() && at.After(until) {
			return until
		}
		return at
	}
	begin, end := map[string]time.Time{}, map[string]time.Time{}
	for _, f := range files {
		if f.lines == 0 || clip(f.first).Before(f.first) {
			continue
		}
		if begin[f.node].IsZero() {
			begin[f.node] = f.first
		}
		end[f.node] = later(end[f.node], clip(f.last))
		if !f.mixed {
			p := t.program(f.node, f.component())
			p.runOf(f, 0, f.first)
			p.runOf(f, 0, clip(f.last))
		}
	}
	for _, p := range t.programs {
		p.begin, p.end = begin[p.node], end[p.node]
		slices.SortStableFunc(p.runs, func(a, b *run) int { return a.start.Compare(b.start) })
	}
}

func (p *program) current() *run { return p.runs[len(p.runs)-1] }

// noteFailure marks the run that an error of systemd is about: "etcd.service: Failed with result".
func (t *tally) noteFailure(e *entry) {
	unit, _, _ := bytes.Cut(e.body, []byte(".service: "))
	if p := t.programs[programKey{e.file.node, string(unit)}]; p != nil && e.time.Sub(p.current().end) <= exitDelay {
		p.current().failed = true
	}
}

// crashed reports whether a run ended with an error.
func (p *program) crashed(r *run) bool {
	const trailing = 12 // lines that other goroutines still write
	const killed = 128  // and above: the exit codes of signals
	w, c := r.words, r.file.container
	switch {
	case w.history == nil || r.end.Sub(w.time) > exitDelay || p.component == "systemd" || p.component == "kernel":
		return false
	case c != nil && c.State == cri.Running:
		return false
	case w.level == levelFatal || r.failed:
		return true
	case c != nil && c.ExitCode != nil:
		return *c.ExitCode != 0 && *c.ExitCode < killed
	}
	// Nothing but the log tells.
	age := r.end.Sub(r.start)
	return w.level == levelError && (r != p.current() || r.attempt > 0 && age < exitDelay || age < settling && r.file.lines-w.lastLine <= trailing)
}

// isLatest reports whether no later run has had the time to get further than r.
func (p *program) isLatest(r *run) bool {
	if r == p.current() { // in a journal, a later run may have logged no error
		return !r.file.mixed || r.file.last.Sub(r.end) <= exitDelay || p.end.Sub(r.end) <= settling
	}
	n := len(p.runs)
	return n > 1 && r == p.runs[n-2] && p.end.Sub(p.current().start) < min(settling, r.end.Sub(r.start)+startup)
}

// outlived reports whether a run went on without the error, and so was a good one at the time.
func (p *program) outlived(s *streak) bool {
	return p.endOf(s.run).Sub(s.last) >= max(settling, 3*s.pause)
}

// endOf is until when a run is known to have lived. systemd starts the next within seconds.
func (p *program) endOf(r *run) time.Time {
	if i := slices.Index(p.runs, r); r.pid != 0 && i >= 0 && i+1 < len(p.runs) {
		return later(r.end, p.runs[i+1].start.Add(-10*time.Second))
	}
	return r.end
}
