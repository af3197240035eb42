package state

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/report"
)

// A Process is one run of a component. The kubelet keeps the logs of only the last two, and of none
// whose manifest has changed. The journals of the runtime and of systemd know the others.
type Process struct {
	Period              // To is its last sign unless it has ended
	Ended     bool      // To is when
	Asked     time.Time // when it was told to stop; zero if it was not
	Container string    // its short ID, if the runtime's journal shows it
	Pod       string    // UID
	unit      string    // of a service whose start is in the journal
	cutOff    bool      // its machine stopped under it
	Run       process.Run
	Ready     time.Time // when it first said that it serves or leads; zero if its log does not
	// Vanished says that another container has replaced it, and nothing shows when it ended.
	Vanished bool
	// Watched says that its supervisor's journal shows it, and so would show a process between it and the one before.
	Watched bool
	// Since is the time before which that journal may lack a start; zero if it lacks none.
	Since      time.Time
	Start, End analyze.Evidence
}

// brief is less than a process that works lives.
const brief = 45 * time.Second

// exitUnknown is the code that a runtime gives to a container whose end it did not see.
const exitUnknown = 255

func (x Process) Brief() bool { return x.Ended && !x.cutOff && x.Length() < brief }

// firstSince reports that no other process can have started between a time and this one.
func (x Process) firstSince(t time.Time) bool { return x.Watched && !x.Since.After(t) }

// keptSince is the end of the gap before a line, if there were too many of its kind to keep more than the first and the last.
func (n *Host) keptSince(at logs.At) time.Time {
	if resumed := at.Stat.Hits[len(at.Stat.Hits)/2]; at.Stat.Dropped > 0 && at.Line >= resumed.Line {
		return n.At(resumed.Time)
	}
	return time.Time{}
}

// processesOf returns the processes of a component, the oldest first.
func (n *Host) processesOf(of report.ComponentName) []Process {
	all := n.containerProcesses(of)
	if all == nil {
		all = n.unitProcesses(of)
	}
	for _, r := range n.health.Of(of).Runs {
		x := n.processOf(r)
		if i := holder(all, x); i >= 0 {
			all[i].adopt(x)
		} else if !x.From.IsZero() {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b Process) int { return a.From.Compare(b.From) })
	for i, x := range all { // after a power cut, the runtime dates the exits by its own next start
		if x.Ended && slices.ContainsFunc(n.Boots, Period{x.From.Add(Instant), x.To}.Has) && x.Run.ExitCode() == exitUnknown {
			all[i].To, all[i].Asked, all[i].cutOff = n.LastSignBefore(x.From, x.To), time.Time{}, true
		}
	}
	n.findExits(all)
	return all
}

func (n *Host) processOf(r process.Run) Process {
	// A later run shows that this one has ended, but not when.
	ended := r.Ended() && (r.Container != nil || r.Words() != nil || r.Log.Unit != "" || r.Log.Respawned)
	x := Process{Period: Period{n.At(r.Began()), n.At(r.EndedAt())}, Ended: ended, Pod: r.Pod(), Run: r}
	x.Start, x.End = analyze.Evidence{Ref: r.Ref()}, analyze.Evidence{Ref: r.Ref()}
	if w := r.Words(); w != nil {
		x.End = analyze.Evidence{Ref: r.Log.Stream.Ref(w.Line.Number, w.Line.Offset), Excerpt: w.Line.Excerpt}
	}
	if r.Ready() {
		x.Ready = n.At(r.Log.ReadyAt) // the last time that it said so
		for _, at := range n.Logs.Events(r.Log.Program, event.Ready) {
			if at.Stream == r.Log.Stream && !at.Time.Before(r.Log.From) {
				x.Ready = Earliest(x.Ready, n.At(at.Time))
			}
		}
	}
	if x.To = Latest(x.From, x.To); x.Ended && !r.Failed() {
		x.Asked = x.To
	}
	return x
}

// holder returns the index of the process that a run, or a rotated part of its log, belongs to; -1 if there is none.
func holder(all []Process, run Process) int {
	for i, x := range slices.Backward(all) {
		if c := run.Run.Container; c != nil && c.ID != "" && x.Container == shortID(c.ID) {
			return i
		}
	}
	nearest, skew := -1, time.Second // between a process's first line and its supervisor's
	for i, x := range slices.Backward(all) {
		if x.Pod != "" && x.Pod == run.Pod && (x.Run.Log != nil || x.Run.Container != nil) && x.Run.Attempt() == run.Run.Attempt() {
			return i
		}
		apart := max(x.From.Sub(run.From), 0)
		if x.Ended {
			apart = max(apart, run.From.Sub(x.To))
		}
		if before := i - 1; x.Pod == "" && run.Has(x.From) && x.From.Sub(run.From) <= StartUp && (before < 0 || all[before].Ended && !all[before].To.After(run.From)) {
			apart = 0 // systemd calls a service started only when that says that it is ready
		}
		if x.Watched && (x.Pod == "" || run.Pod == "" || x.Pod == run.Pod) && !run.From.IsZero() && apart < skew {
			nearest, skew = i, apart
		}
	}
	return nearest
}

func (x *Process) adopt(other Process) {
	if !x.Ended {
		x.To, x.Ended, x.End = Latest(x.To, other.To), other.Ended, other.End
	} else if other.End.Excerpt != "" {
		x.End = other.End
	}
	x.From, x.Ready, x.Run, x.Pod = Earliest(x.From, other.From), cmp.Or(x.Ready, other.Ready), other.Run, cmp.Or(x.Pod, other.Pod)
}

// Emitter is the writer of a component's log.
func Emitter(of report.ComponentName) signature.Emitter {
	switch of {
	case component.Runtime:
		return signature.Containerd
	case component.Server:
		return logs.Server
	}
	return signature.Named(string(of))
}

// isUnitOf leaves out the units that only begin with a program's name, such as etcd-backup.
func isUnitOf(unit string, of report.ComponentName) bool {
	return scan.UnitProgram(unit) == Emitter(of) && (of == component.Server || !strings.Contains(unit, "-") || strings.TrimSuffix(unit, ".service") == string(of))
}

func (n *Host) unitProcesses(of report.ComponentName) (out []Process) {
	var lines []logs.At
	for _, f := range n.Logs.Where(func(st *scan.Stat) bool { return st.Program == signature.Systemd }) {
		for _, h := range f.Hits {
			if at := (logs.At{Stream: f.Stream, Stat: f.Stat, Hit: h}); !h.Time.IsZero() && isUnitOf(at.Value("unit"), of) {
				lines = append(lines, at)
			}
		}
	}
	starts := func(at logs.At) bool { return at.Says(event.UnitStarted, event.Ready) }
	if !slices.ContainsFunc(lines, starts) { // older versions of systemd name a unit only by its description
		return nil
	}
	logs.SortHits(lines)
	for _, at := range lines {
		t, effect := n.At(at.Time), at.Stat.Sig.Effect
		if starts(at) {
			out = append(out, Process{Period: Period{t, t}, unit: at.Value("unit"), Watched: true, Since: n.keptSince(at), Start: at.See(), End: at.See()})
			continue
		}
		if effect != signature.Stop && effect != signature.Exit {
			continue
		}
		if len(out) == 0 { // it was started before the log begins
			out = append(out, Process{Period: Period{n.At(at.Stream.Result.First), t}, Watched: true, Since: n.At(at.Stream.Result.First)})
		} else if last := out[len(out)-1]; last.Ended && t.Sub(last.To) > time.Second { // a service that announces its readiness did not get so far
			out = append(out, Process{Period: Period{t, t}, Watched: true, Since: n.keptSince(at)})
		}
		if x := &out[len(out)-1]; effect == signature.Stop {
			x.Asked, x.End = t, at.See()
		} else if !x.Ended {
			if x.To, x.Ended = t, true; x.Asked.IsZero() {
				x.End = at.See()
			}
		}
	}
	return out
}

// RanThrough reports that one process of a component, which had become ready, ran for the whole of a period.
func (l *Lane) RanThrough(in Period) bool {
	return slices.ContainsFunc(l.Processes, func(x Process) bool {
		log := x.Run.Log
		starting := log != nil && log.Started && (l.Component == component.Etcd || l.Component == component.APIServer) && (!log.Ready || x.Ready.After(in.From))
		return !x.From.After(in.From) && (!x.Ended && !x.Vanished || x.To.After(in.To) && (x.Asked.IsZero() || x.Asked.After(in.To))) && !starting
	})
}

// PodAt returns the UID of the pod of the last process that had started by a time.
func (l *Lane) PodAt(at time.Time) string {
	for _, x := range slices.Backward(l.Processes) {
		if !x.From.After(at) {
			return x.Pod
		}
	}
	return ""
}
