package sta

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/oom"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

// An ending is why a run ended, as far as anything tells.
type ending struct {
	run      process.Run
	of       report.ComponentName
	reason   report.Reason
	cause    msg.Text // a clause for what killed it; "" if nothing did
	words    string   // its last error, in quotes; "" if there is none
	earlier  string   // an error before that, in quotes
	probe    string   // the output of the probe that failed, in quotes
	errors   []string // the last words and the errors before them, in full
	address  string   // that it could not reach
	evidence []analyze.Evidence
}

// end finds out why a run ended: from the runtime, the kernel, the kubelet's probes
// and its own last words.
func (j *judgement) end(run process.Run) *ending {
	e := &ending{run: run, of: j.status.Component, reason: reason.NotRunning}
	if c := run.Container; c != nil {
		e.evidence = append(e.evidence, analyze.See(c.Where(), state(c)))
		if !c.InspectRef.IsZero() && c.Ref.Path != c.InspectRef.Path {
			e.evidence = append(e.evidence, analyze.Context(c.Ref, state(c)))
		}
	}
	if w := run.Words(); w != nil {
		e.quote(w, run.Log.Stream)
	} else if run.Log != nil {
		last := run.Log.Last
		if syserr.Canceled(last.Text()) {
			last.Excerpt = "last line of its log"
		}
		e.evidence = append(e.evidence, analyze.Context(run.Log.Stream.Ref(max(last.Number, 1), 0), last.Excerpt))
	}
	switch code := run.ExitCode(); {
	case run.Container != nil && run.Container.Reason == "OOMKilled" || run.Log != nil && run.Log.Result == "oom-kill" || j.kernelKill(e):
		e.reason, e.cause, e.words = reason.OutOfMemory, msg.Text("it ran out of memory (OOMKilled)"), ""
	case run.Failed() && j.awaitedQuorum(e):
		e.reason, e.cause, e.words, e.errors = reason.PeerSilent, msg.Text("it cannot pass its probes without quorum"), "", nil
	case e.reason == reason.FatalError && code != 137 && e.awaitedEtcd():
		e.reason, e.cause = reason.DependencyUnavailable, causeByClass[logs.ClassStore]
	case (code == 137 || code == 143 || run.Terminated()) && j.probeKill(e):
		e.reason, e.cause, e.words = reason.ProbeFailed, msg.Text("its liveness probe failed"), ""
	case code == 137:
		e.reason, e.cause = reason.Killed, msg.Text("it was killed by a signal")
	case !run.Failed():
		e.reason = reason.Stopped
	}
	return e
}

// quote takes over a run's last words.
func (e *ending) quote(w *logs.LastWords, s *logs.Stream) {
	e.reason, e.words, e.errors = w.Reason, quoted(gist.Of(strings.TrimSpace(w.Text))), []string{w.Text}
	if value := gist.Of(w.Value); !strings.Contains(e.words, value[:min(len(value), 60)]) {
		e.words += " (" + value + ")"
	}
	e.evidence = append(e.evidence, analyze.See(s.Ref(w.Line.Number, w.Line.Offset), w.Line.Excerpt))
	if l := w.Earlier; l != nil {
		e.errors = append(e.errors, l.Text())
		e.earlier = quoted(rootError(l.Text()))
		e.evidence = append(e.evidence, analyze.Context(s.Ref(l.Number, l.Offset), l.Excerpt))
	}
	e.address = logs.Dialed(strings.Join(e.errors, " "))
}

// rootError shortens an error to its cause, which gRPC and client-go put behind much else.
func rootError(text string) string {
	for _, from := range []string{"dial tcp", "x509: ", "tls: ", "error reading server preface"} {
		if i := strings.LastIndex(text, from); i >= 0 {
			return gist.Of(strings.TrimRight(text[i:], `"\ `))
		}
	}
	return gist.Of(text)
}

// kernelKill looks for a kill of the component by the kernel near its end.
func (j *judgement) kernelKill(e *ending) bool {
	if e.run.EndedAt().IsZero() || !oom.MayHaveEnded(e.run) {
		return false
	}
	kills, _ := oom.OnNode.Try(j.p, j.p.Node()) // always there
	for _, at := range kills.Of(j.name) {
		if at.Time.Sub(e.run.EndedAt()).Abs() < 30*time.Second {
			e.evidence = append(e.evidence, analyze.Context(at.Ref(), at.Excerpt()))
			return true
		}
	}
	return false
}

// awaitedQuorum reports an etcd container that was looking for a leader up to its end, and had no fatal error.
// The kubelet ends it when its startup probe runs out, and logs that only at a higher verbosity.
func (j *judgement) awaitedQuorum(e *ending) bool {
	run, words := e.run.Log, e.run.Words()
	if e.of != component.Etcd || e.run.Container == nil || run == nil || j.log == nil || e.run.Lasted() < time.Minute ||
		words != nil && (words.Signature != nil || words.Line.Level == 'F' || reason.ClassOf(words.Reason).NamesCause() || words.Reason == reason.Panic) {
		return false
	}
	return slices.ContainsFunc(j.log.NoQuorum(), func(p logs.Period) bool {
		return run.To.Sub(p.From) > time.Minute/2 && run.To.Sub(p.To) < 10*time.Second
	})
}

// awaitedEtcd reports an API server whose requests to etcd timed out up to its end. The hook that then gives up does not say why.
func (e *ending) awaitedEtcd() bool {
	const hookTimeout = 30 * time.Second // the shortest
	run := e.run.Log
	return e.of == component.APIServer && run != nil && e.run.Lasted() >= hookTimeout && slices.ContainsFunc(run.Errors, func(t scan.Template) bool {
		unanswered := strings.Contains(t.Last.Error, "code = Unavailable") || strings.Contains(t.Last.Error, "code = DeadlineExceeded")
		return t.Last.Message == "retrying of unary invoker failed" && unanswered && t.Count > 1 && run.To.Sub(t.Last.Time) < hookTimeout/2
	})
}

// probeKill looks for a failed liveness probe of the component before its end.
func (j *judgement) probeKill(e *ending) bool {
	if j.log == nil {
		return false
	}
	end := e.run.EndedAt()
	hits := j.log.Events(signature.Kubelet|signature.Events, event.ContainerUnhealthy)
	for i := len(hits) - 1; i >= 0; i-- {
		at := hits[i]
		text := at.Excerpt()
		if strings.Contains(strings.ToLower(text), "readiness") || at.Value("probeType") == "Readiness" {
			continue
		}
		if n := at.Value("containerName"); n != "" && n != j.name || n == "" && !strings.Contains(text, j.name) {
			continue
		}
		if !end.IsZero() && !at.Time.IsZero() && (at.Time.After(end.Add(5*time.Second)) || end.Sub(at.Time) > 2*time.Minute) {
			continue
		}
		e.evidence = append(e.evidence, analyze.Context(at.Ref(), text))
		found := at.Value("output")
		if found == "" && !strings.HasPrefix(said.Words(at), "Probe failed") {
			found = said.Words(at)
		}
		e.probe = quoted(gist.Of(found))
		return true
	}
	return false
}

// stops counts how often the component was stopped, by its restarts and by saved events.
func (j *judgement) stops(e *ending) (count int, how msg.Text) {
	count, how = j.status.Restarts(), restartCount(j.status.Restarts())
	if j.log == nil {
		return count, how
	}
	for _, at := range j.log.Events(signature.Events, event.SandboxChanged, event.Killing, event.BackOff) {
		text := at.Excerpt()
		if at.Says(event.Killing) && !strings.Contains(text, j.name) {
			continue
		}
		e.evidence = append(e.evidence, analyze.Context(at.Ref(), text))
		if n, err := strconv.Atoi(at.Value("times")); err == nil && n > count {
			count, how = n, msg.Sprintf("%d stops in %s", n, at.Value("span"))
		}
	}
	return count, how
}

func (j *judgement) exit(e *ending) defect.Exit {
	text := strings.Join(e.errors, " ")
	d := defect.Exit{Of: j.status.Component, Reason: e.reason, Silent: e.words == "" && e.cause == "",
		Forbidden: strings.Contains(text, "permission denied") || strings.Contains(text, "operation not permitted"), OnHost: e.run.Container == nil && e.run.Log.Stream.OnHost}
	if o := syserr.ObstacleIn(text); e.reason == reason.DataBlocked || d.Of == component.Etcd && (o.Stray() || strings.Contains(text, "lock") && o.Locked) {
		d.Obstacle = o
	}
	return d
}

// lostAPIServer reports a failed connection of a component that talks to the API server and not to etcd.
func (e *ending) lostAPIServer() bool {
	class := logs.ClassOf(e.reason)
	return (class == logs.ClassStore || class == logs.ClassTLS) && slices.Contains([]report.ComponentName{component.ControllerManager, component.Scheduler, component.Endpoint}, e.of)
}

func state(c *cri.Container) string {
	s := fmt.Sprintf("%s attempt %d %s", c.Name, c.Attempt, c.State)
	if c.ExitCode != nil {
		s += fmt.Sprintf(" exitCode %d reason %s", *c.ExitCode, c.Reason)
	}
	return s
}
