package logs

import (
	"bytes"
	"slices"
	"time"

	"coldplane/analyze/logs/scan"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/diagnosis/observe/rank"
	"coldplane/internal/diagnosis/observe/streak"
)

import nodelogs "coldplane/analyze/logs"

// A program is a component on one node.
type program struct {
	rank.Program
	component string
	writers   []*writer
}

type programKey struct{ node, component string }

// A writer collects a run from its entries: those of one attempt of a container, or of one process
// ID in a journal. Of the latter only the errors are read, so its times are theirs.
type writer struct {
	process.Run
	key    writerKey
	file   *file // in which it ends
	words  words
	failed bool // systemd says so
}

type writerKey struct {
	pod          string
	attempt, pid int
}

// words are the gravest error of a run's last second, and of those the last.
type words struct {
	level          level
	time           time.Time
	line, lastLine int
}

func (t *tally) program(node, component string) *program {
	if len(t.programs) >= maxGroups {
		component = ""
	}
	k := programKey{node, component}
	if t.programs[k] == nil {
		t.programs[k] = &program{Program: rank.Program{Node: node}, component: component}
	}
	return t.programs[k]
}

// writerOf returns who wrote to a file at a time.
func (p *program) writerOf(f *file, pid int, at time.Time) *writer {
	k := writerKey{f.PodUID, f.Attempt, pid}
	if k.pod == "" && !f.OnHost { // saved from kubectl or crictl
		k.pod = f.File.Path
	}
	for _, w := range slices.Backward(p.writers) {
		if w.key == k || sameAttempt(f, w.file) {
			if at.Before(w.Log.From) {
				w.Log.From = at
			}
			if at.After(w.Log.To) {
				w.Log.To, w.file = at, f
			}
			return w
		}
	}
	w := &writer{key: k, file: f}
	w.Log = &nodelogs.Run{Stream: f.Stream, Program: f.Program, From: at, To: at, Started: pid > 1 || f.Attempt >= 0}
	p.writers = append(p.writers[max(0, len(p.writers)+1-maxRuns):], w)
	return w
}

// sameAttempt reports two logs of one container. The output of crictl logs names the attempt, but not the pod.
func sameAttempt(a, b *file) bool {
	podUnknown := a.PodUID == "" || b.PodUID == ""
	return a.Attempt >= 0 && podUnknown && a.mayShare(b) && a.first.Sub(b.first).Abs() < copyLag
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
			p.writerOf(f, 0, f.first)
			p.writerOf(f, 0, clip(f.last))
		}
	}
	for _, p := range t.programs {
		p.Begin, p.End = begin[p.Node], end[p.Node]
		p.close()
	}
}

// close completes the program's runs.
func (p *program) close() {
	slices.SortStableFunc(p.writers, func(a, b *writer) int { return a.Log.From.Compare(b.Log.From) })
	for _, w := range p.writers {
		if c := w.file.container; c != nil && process.Ran(c) {
			w.Container = c
		}
		if w.Log.Exited = w != p.latest(); p.endedWithWords(w) {
			w.Log.Words = &nodelogs.LastWords{Line: scan.Line{Number: w.words.line, Time: w.words.time, Level: levelLetters[w.words.level]}}
		}
		p.Runs = append(p.Runs, &w.Run)
	}
	p.Excerpt = p.latest().file.Saved()
}

func (p *program) latest() *writer { return p.writers[len(p.writers)-1] }

// noteFailure marks the run that an error of systemd is about: "etcd.service: Failed with result".
func (t *tally) noteFailure(e *entry) {
	unit, _, _ := bytes.Cut(e.body, []byte(".service: "))
	if p := t.programs[programKey{e.file.node, string(unit)}]; p != nil && e.time.Sub(p.latest().Log.To) <= process.ExitDelay {
		p.latest().failed = true
	}
}

// endedWithWords reports whether a run's last error is the one that it exited with.
func (p *program) endedWithWords(w *writer) bool {
	const trailing = 12 // lines that other goroutines still write
	end := w.Log.To
	journalGoesOn := w.file.mixed && w.file.last.Sub(end) > process.ExitDelay && p.End.Sub(end) > streak.Settling
	switch {
	case w.words.line == 0, end.Sub(w.words.time) > process.ExitDelay, p.component == "systemd", p.component == "kernel":
		return false
	case journalGoesOn && !w.Log.Exited: // a later run may have logged no error
		return false
	case w.words.level == levelFatal, w.failed:
		return true
	case w.ExitCode() >= 0:
		return w.GaveUp()
	case w.words.level != levelError:
		return false
	case w.key.pid != 0 && w.file.components["systemd"] != "": // systemd would have said so
		return false
	}
	age := end.Sub(w.Log.From)
	looping := w.key.attempt > 0 && age < process.ExitDelay
	cutShort := age < streak.Settling && w.file.lines-w.words.lastLine <= trailing
	return w.Log.Exited || looping || cutShort
}
