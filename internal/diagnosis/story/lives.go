package story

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

// A life is one process of a component. The kubelet keeps the logs of only the last two, and of none
// whose manifest has changed. The journals of the runtime and of systemd know the others.
type life struct {
	period           // To is its last sign unless it has ended
	ended  bool      // To is when
	asked  time.Time // when it was told to stop; zero if it was not
	pod    string    // UID
	unit   string    // of a service whose start is in the journal
	run    process.Run
	ready  time.Time // when it first said that it serves or leads; zero if its log does not
	// watched says that its supervisor's journal shows it, and so would show a process between it and the one before.
	watched    bool
	start, end analyze.Evidence
}

// brief is less than a process that works lives.
const brief = 45 * time.Second

func (x life) brief() bool { return x.ended && x.length() < brief }

// livesOf returns the processes of a component, the oldest first.
func (n *node) livesOf(of report.ComponentName) []life {
	all := n.containerLives(of)
	if all == nil {
		all = n.unitLives(of)
	}
	for _, r := range n.health.Of(of).Runs {
		x := n.lifeOf(r)
		if i := holder(all, x); i >= 0 {
			all[i].adopt(x)
		} else if !x.From.IsZero() {
			all = append(all, x)
		}
	}
	slices.SortStableFunc(all, func(a, b life) int { return a.From.Compare(b.From) })
	return all
}

func (n *node) lifeOf(r process.Run) life {
	// A later run shows that this one has ended, but not when.
	ended := r.Ended() && (r.Container != nil || r.Words() != nil || r.Log.Unit != "" || r.Log.Respawned)
	x := life{period: period{n.at(r.Began()), n.at(r.EndedAt())}, ended: ended, pod: r.Pod(), run: r}
	x.start, x.end = analyze.Evidence{Ref: r.Ref()}, analyze.Evidence{Ref: r.Ref()}
	if w := r.Words(); w != nil {
		x.end = analyze.Evidence{Ref: r.Log.Stream.Ref(w.Line.Number, w.Line.Offset), Excerpt: w.Line.Excerpt}
	}
	if r.Ready() {
		x.ready = n.at(r.Log.ReadyAt) // the last time that it said so
		for _, at := range n.logs.Events(r.Log.Program, event.Ready) {
			if at.Stream == r.Log.Stream && !at.Time.Before(r.Log.From) {
				x.ready = earliest(x.ready, n.at(at.Time))
			}
		}
	}
	if x.To = latest(x.From, x.To); x.ended && !r.Failed() {
		x.asked = x.To
	}
	return x
}

// holder returns the index of the life that a run, or a rotated part of its log, belongs to; -1 if there is none.
func holder(all []life, run life) int {
	nearest, skew := -1, time.Second // between a process's first line and its supervisor's
	for i, x := range slices.Backward(all) {
		if x.pod != "" && x.pod == run.pod && (x.run.Log != nil || x.run.Container != nil) && x.run.Attempt() == run.run.Attempt() {
			return i
		}
		apart := max(x.From.Sub(run.From), 0)
		if x.ended {
			apart = max(apart, run.From.Sub(x.To))
		}
		if before := i - 1; x.pod == "" && run.has(x.From) && x.From.Sub(run.From) <= startUp && (before < 0 || all[before].ended && !all[before].To.After(run.From)) {
			apart = 0 // systemd calls a service started only when that says that it is ready
		}
		if x.watched && (x.pod == "" || run.pod == "" || x.pod == run.pod) && !run.From.IsZero() && apart < skew {
			nearest, skew = i, apart
		}
	}
	return nearest
}

func (x *life) adopt(other life) {
	if !x.ended {
		x.To, x.ended, x.end = latest(x.To, other.To), other.ended, other.end
	} else if other.end.Excerpt != "" {
		x.end = other.end
	}
	x.From, x.ready, x.run, x.pod = earliest(x.From, other.From), cmp.Or(x.ready, other.ready), other.run, cmp.Or(x.pod, other.pod)
}

// A sandbox is the start of a static pod.
type sandbox struct {
	logs.At
	uid string
}

// evidence leaves out the end of the Go value that the excerpt begins with.
func (s sandbox) evidence() analyze.Evidence {
	return analyze.See(s.Ref(), strings.TrimLeft(s.Excerpt(), ",} "))
}

// sandboxes returns those of a component, the oldest first.
func (n *node) sandboxes(of report.ComponentName) (out []sandbox) {
	for _, at := range n.logs.Events(signature.Containerd, event.SandboxStarted) {
		// The UID of a static pod is a hash, and has no hyphens.
		if uid := at.Value("uid"); strings.HasPrefix(at.Value("pod"), string(of)+"-") && at.Value("namespace") == "kube-system" && !strings.Contains(uid, "-") {
			out = append(out, sandbox{at, uid})
		}
	}
	return out
}

func (n *node) containerLives(of report.ComponentName) (out []life) {
	pods, byID := map[string]string{}, map[string]int{}
	for _, s := range n.sandboxes(of) {
		pods[s.Value("sandbox")] = s.uid
	}
	others := map[string]bool{}
	for _, at := range n.logs.Events(signature.Containerd, event.SandboxStarted) {
		others[at.Value("sandbox")] = pods[at.Value("sandbox")] == ""
	}
	for _, at := range n.logs.Events(signature.Containerd, event.ContainerCreated, event.ContainerSignaled, event.ContainerExited) {
		id, t := at.Value("id"), n.at(at.Time)
		i, known := byID[id[:min(len(id), 12)]]
		switch {
		case id == "" || t.IsZero():
		case at.Event() == event.ContainerCreated:
			if at.Value("container") == string(of) && !others[at.Value("sandbox")] {
				byID[id], out = len(out), append(out, life{period: period{t, t}, pod: pods[at.Value("sandbox")], watched: true, start: at.See(), end: at.See()})
			}
		case !known || out[i].ended:
		case at.Event() == event.ContainerSignaled:
			out[i].asked, out[i].end = t, at.See()
		default:
			if out[i].To, out[i].ended = t, true; out[i].asked.IsZero() {
				out[i].end = at.See()
			}
		}
	}
	return out
}

// emitter is the writer of a component's log.
func emitter(of report.ComponentName) signature.Emitter {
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
	return scan.UnitProgram(unit) == emitter(of) && (of == component.Server || !strings.Contains(unit, "-") || strings.TrimSuffix(unit, ".service") == string(of))
}

func (n *node) unitLives(of report.ComponentName) (out []life) {
	var lines []logs.At
	for _, f := range n.logs.Where(func(st *scan.Stat) bool { return st.Program == signature.Systemd }) {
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
		t, effect := n.at(at.Time), at.Stat.Sig.Effect
		if starts(at) {
			out = append(out, life{period: period{t, t}, unit: at.Value("unit"), watched: true, start: at.See(), end: at.See()})
			continue
		}
		if effect != signature.Stop && effect != signature.Exit {
			continue
		}
		if len(out) == 0 { // it was started before the log begins
			out = append(out, life{period: period{n.at(at.Stream.Result.First), t}, watched: true})
		} else if last := out[len(out)-1]; last.ended && t.Sub(last.To) > time.Second { // a service that announces its readiness did not get so far
			out = append(out, life{period: period{t, t}, watched: true})
		}
		if x := &out[len(out)-1]; effect == signature.Stop {
			x.asked, x.end = t, at.See()
		} else if !x.ended {
			if x.To, x.ended = t, true; x.asked.IsZero() {
				x.end = at.See()
			}
		}
	}
	return out
}
