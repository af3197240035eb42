package sta

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA302", Name: "control-plane-container-dead", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium, report.Low},
	Symptom:    true, Reason: reason.NotRunning,
	Doc: analyze.Doc{
		Title: "A control plane container has exited or is in CrashLoopBackOff",
		Why: "The kubelet restarts a failing static pod with an increasing delay of up to five minutes. While the container is down, that component is " +
			"unavailable on this node. The cause is in the last log lines of the run that exited, not in those of the current run.",
		Fix:   "Read the log of the last run that exited, and fix the cause that it names. A restart does not help while the cause remains.",
		Links: []string{"https://kubernetes.io/docs/tasks/debug/debug-cluster/crictl/"},
		Since: "v0.1",
	},
	Params: []analyze.Param{
		{Name: "attempts", Default: 3, Unit: "restarts", Source: "more restarts than one change or upgrade causes"},
		{Name: "recent", Default: 15, Unit: "minutes", Source: "three times the kubelet's longest restart delay (5 min, pkg/kubelet/kubelet.go)"},
		{Name: "repeats", Default: 12, Unit: "stops", Source: "more clean shutdowns than maintenance causes"},
	},
	Wants: []analyze.Need{cri.OnNode, logs.OnNode, host.Processes, staticpod.Manifests, health.OnNode},
	Uses:  blame.Needs,
	Run:   containerDead,
	Fallback: &analyze.Fallback{Needs: saidOfEnds.Needs, Run: func(p *analyze.Pass) error {
		if listedPods(p) {
			return nil
		}
		return saidOfEnds.Run(p)
	}},
})

// saidOfEnds is what others than the container itself say of its end.
var saidOfEnds = said.Reports(said.Condition{Name: "accused", Over: accused})

// accused reports that kubeadm, or the kubelet itself, named who did not come up.
func accused(p *analyze.Pass, n *bundle.Node, _ time.Time) bool {
	l, err := logs.OnNode.Try(p, n)
	return err == nil && (l.CountEvents(0, event.WaitTimedOut) > 0 || l.Has(signature.Kubelet|signature.Etcd|signature.APIServer) && l.CountEvents(signature.Kubelet|signature.Etcd|signature.APIServer, event.UnitExited, event.StackPrinted, event.CommandFailed) > 0)
}

func containerDead(p *analyze.Pass) error {
	_, viewErr := cri.OnNode.Try(p, p.Node())
	log, logErr := logs.OnNode.Try(p, p.Node())
	h, _ := health.OnNode.In(p)
	seen := false
	for _, program := range health.Programs {
		s := h.Of(program.Component)
		if s.Component == component.Kubelet { // NOD106
			continue
		}
		run, ok := s.Latest()
		seen = seen || ok && slices.Contains(staticpod.Components(), string(s.Component)) && (run.Container != nil || !run.Log.Stream.Open)
		if manifests, err := staticpod.Manifests.Try(p, p.Node()); err == nil && manifests.Held(string(s.Component)) { // PRO104
			continue
		}
		j := judgement{p: p, node: h, status: s, name: nameOf(s.Component, run.Log), who: whoIs(s.Component, run.Log), log: log}
		j.judge()
	}
	if seen { // else the fallback does
		listedPods(p)
	}
	if viewErr != nil && logErr != nil && !seen {
		p.UnknownErr(bundle.KindCRI, p.Node(), viewErr)
	} else if !seen {
		p.Unknown(bundle.KindCRI, p.Node(), bundle.NotCollected, "no container or log of a control plane component")
	}
	return nil
}

// nameOf is what findings call a component, and their subject.
func nameOf(c report.ComponentName, run *logs.Run) string {
	switch {
	case c == component.Server:
		return "the server process"
	case c == component.Endpoint:
		return "kube-vip"
	case c == health.Unidentified && run != nil:
		return "the program in " + run.Stream.File.Name()
	}
	return string(c)
}

// whoIs is nameOf for the beginning of a sentence.
func whoIs(c report.ComponentName, run *logs.Run) msg.Text {
	switch {
	case c == component.Server:
		return msg.Text("The server process")
	case c == component.Runtime:
		return msg.Text("The container runtime")
	case c == health.Unidentified && run != nil:
		return msg.Sprintf("The program that wrote %s", run.Stream.File.Name())
	}
	return msg.Plain(nameOf(c, run))
}

// A judgement is about one component of one node.
type judgement struct {
	p      *analyze.Pass
	node   *health.Node
	status *health.Status
	name   string
	who    msg.Text   // name, to begin a sentence with
	log    *logs.Node // nil without logs
}

// down is the severity of a component that does not run.
func down(c report.ComponentName) report.Severity {
	if c == component.Etcd || c == component.APIServer {
		return report.Critical
	}
	return report.High
}

func (j *judgement) judge() {
	s := j.status
	now := s.Now()
	latest, _ := s.Latest()
	ended, ok := s.LastEnded()
	switch {
	case s.Paused != 0:
		j.p.Report(analyze.Finding{Subject: j.name, Severity: down(s.Component), Reason: reason.Stopped, Kind: report.Fault,
			Text:     msg.Sprintf("%s (PID %d) is stopped by a signal and does not respond.", j.who, s.Paused),
			Evidence: []analyze.Evidence{analyze.See(now.Ref, "state T")},
			Defect:   defect.Paused{Of: j.status.Component, PID: s.Paused}})
	case now.State == health.Down && now.Source == health.Systemd && j.stoppedUnit(now):
	case now.State == health.Down && now.Source == health.Processes && (!ok || !latest.Failed()):
		j.noProcess(now)
	case !ok && now.State == health.Down && j.failedUnit(now):
	case !ok:
	case latest.Ended() && now.State == health.Up: // its log is older than the process that runs
	case latest.Ended():
		j.exited(j.end(ended))
	default:
		j.restarted(j.end(ended), latest)
	}
}

// stoppedUnit reports a service that was stopped without an error, and that is enabled or ran until then.
func (j *judgement) stoppedUnit(now health.Interval) bool {
	u := j.status.Service
	if u == nil || !u.Stopped() || u.FileState != "enabled" && !u.FromJournal {
		return false
	}
	text := msg.Sprintf("%s.service is enabled but stopped.", u.Program())
	if u.FromJournal {
		text = msg.Sprintf("%s.service is stopped.", u.Program())
	}
	j.p.Report(analyze.Finding{Subject: j.name, Component: j.status.Component, Severity: down(j.status.Component), Reason: reason.Stopped, Kind: report.Fault, ObservedAt: now.From,
		Args: report.Args{StoppedUnit: u.Name}, Text: text, Evidence: []analyze.Evidence{analyze.See(now.Ref, now.Text.String())},
		Defect: defect.StoppedService{Of: j.status.Component}})
	return true
}

// noProcess reports a component that has a manifest and neither container nor process.
func (j *judgement) noProcess(now health.Interval) {
	d, err := staticpod.Manifests.Try(j.p, j.p.Node())
	if err != nil || d.Component(j.name) == nil {
		return
	}
	f := analyze.Finding{Subject: j.name, Severity: down(j.status.Component), Text: msg.Sprintf("%s has a manifest but is not running.", j.name),
		Evidence: []analyze.Evidence{analyze.See(now.Ref, "no such process"), analyze.Expect(d.Component(j.name).File().Ref(), j.name)},
		Defect:   defect.NeverStarted}
	if line, ok := j.hangingMirrorPod(); ok {
		f.Kind, f.Reason, f.Confidence, f.Defect, f.Evidence = report.Fault, reason.StartFailed, report.Probable, defect.MirrorPodHangs, append(f.Evidence, line)
		f.Text = msg.Text("The kubelet has not started etcd yet, because it waits for an API server that hangs without etcd. It first tries to delete the mirror pod of the old manifest.")
	}
	j.p.Report(f)
}

// hangingMirrorPod finds a recent timeout of the kubelet's request to delete etcd's mirror pod.
func (j *judgement) hangingMirrorPod() (line analyze.Evidence, ok bool) {
	const threeTimeouts = 2 * time.Minute
	run, ok := j.node.Of(component.Kubelet).Latest()
	if !ok || run.Log == nil || run.Ended() || j.status.Component != component.Etcd || j.node.Of(component.APIServer).Now().State == health.Down {
		return line, false
	}
	for _, t := range slices.Concat(run.Log.Errors, run.Log.Foreign) {
		l := t.Last
		if l.Message == "Failed deleting a mirror pod" && strings.Contains(l.Excerpt, "kube-system/etcd-") && strings.Contains(l.Text(), "Timeout") && j.node.End.Sub(l.Time) < threeTimeouts {
			return analyze.Context(run.Log.Stream.Ref(l.Number, l.Offset), l.Excerpt), true
		}
	}
	return line, false
}

// exited reports a component whose latest run has ended.
func (j *judgement) exited(e *ending) {
	sev, what := down(j.status.Component), j.exits(e)
	switch {
	case e.reason == reason.Stopped && j.machineKeepsStopping(e):
		return
	case e.reason == reason.Stopped:
		count, how := j.stops(e)
		if count < j.p.Least("repeats") {
			return // on purpose, by an edit or for maintenance
		}
		what = account{clause: msg.Sprintf("%s keeps being stopped from outside", j.who), tally: how}
		if e.run.Container == nil {
			sev = report.High
		}
	case e.reason == reason.LeaseLost && e.run.Container == nil: // it exits by design; the next log may not be here
		sev = report.Medium
	}
	j.report(sev, what, e, time.Time{})
}

// restarted reports a component that runs again after a run that ended.
func (j *judgement) restarted(e *ending, run process.Run) {
	restarts := j.status.Restarts()
	since := func(t time.Time) time.Duration {
		if t.IsZero() || j.node.End.IsZero() {
			return 1<<63 - 1
		}
		return j.node.End.Sub(t)
	}
	recent := since(cmp.Or(e.run.EndedAt(), run.Began())) < time.Duration(j.p.Param("recent"))*time.Minute
	many := restarts >= int(j.p.Param("attempts"))
	if run.Container != nil {
		e.evidence = append(e.evidence, analyze.Context(run.Container.Ref, state(run.Container)))
	}
	looping := j.exits(e)
	over := account{before: msg.Sprintf("%s is running again after %s.", j.who, restartCount(restarts)),
		clause: msg.Text("Its previous run exited")}
	if restarts == 0 { // a changed manifest made a new pod
		over.before = msg.Sprintf("%s is running again.", j.who)
	}
	if code := e.run.ExitCode(); code > 0 {
		over.clause = msg.Sprintf("Its previous run exited (code %d)", code)
	}
	unsettled := many && recent && j.node.Judge.MayCrashAgain(j.status.Component, e.reason)
	gotFurther := run.Ready() && e.run.Log != nil && e.run.Log.Started && !e.run.Ready() // what fails now is something else
	switch byDesign := e.reason == reason.LeaseLost || e.reason == reason.Stopped; {
	case j.status.Restarting && !byDesign:
		j.report(down(j.status.Component), looping, e, time.Time{})
	case unsettled && !byDesign:
		j.report(report.High, looping, e, time.Time{})
	case j.status.Broken() && recent && !gotFurther && e.reason != reason.Stopped, unsettled && e.reason == reason.LeaseLost:
		j.report(report.Medium, looping, e, time.Time{})
	case e.reason == reason.Stopped && restarts < j.p.Least("repeats"): // by reboots and maintenance
	// Restarts in a pod older than a day say nothing of today.
	case many && (recent || since(j.podCreated(run)) < 24*time.Hour):
		j.report(report.Medium, over, e, cmp.Or(run.Began(), e.run.EndedAt()))
	case recent && e.run.Crashed():
		j.report(report.Low, over, e, cmp.Or(run.Began(), e.run.EndedAt()))
	}
}

// podCreated is when the sandbox of a run was created; zero when not known.
func (j *judgement) podCreated(run process.Run) time.Time {
	if v, err := cri.OnNode.Try(j.p, j.p.Node()); err == nil && run.Container != nil {
		for _, s := range v.Sandboxes {
			if s.ID == run.Container.Sandbox {
				return s.CreatedAt
			}
		}
	}
	return time.Time{}
}

// exits is the account of a component whose run has failed.
func (j *judgement) exits(e *ending) account {
	a := account{clause: msg.Sprintf("%s exited", j.who), code: e.run.ExitCode()}
	if n := j.status.Restarts(); n > 1 {
		a.clause, a.tally = msg.Sprintf("%s keeps exiting", j.who), restartCount(n)
		if e.run.Container != nil || e.run.Log != nil && e.run.Log.Stream.Pod != "" {
			a.clause = msg.Sprintf("%s is in CrashLoopBackOff", j.who)
		}
	}
	return a
}

// report makes the finding. ended is when the trouble was over, zero while it lasts.
func (j *judgement) report(sev report.Severity, what account, e *ending, ended time.Time) {
	loop := j.status.Loop()
	f := analyze.Finding{Subject: j.name, Component: cmp.Or(j.status.Component, component.Server), Reason: e.reason, Severity: sev, Text: what.message(e),
		Evidence: e.evidence, Defect: j.exit(e), ObservedAt: loop.First, BeganEarlier: loop.Earlier, EndedAt: ended, Args: report.Args{Address: e.address}}
	if e.run.Container == nil {
		f.Confidence = report.Probable
	}
	if j.status.Component == component.Etcd {
		f.Args.Member = j.p.Node().Name
	}
	switch {
	case !ended.IsZero():
		f.Defect = defect.Recovered
	case j.recorded(&f, what, e):
	case misplacedLocalhost(e.errors) != "":
		f.Kind, f.Defect = report.Fault, defect.Misconfigured{Edit: msg.Text("Put 127.0.0.1 localhost into /etc/hosts. Remove the DNS record localhost in the search domain of /etc/resolv.conf, or that search domain.")}
	case reason.ClassOf(e.reason).NamesCause():
		f.Kind = report.Fault
		fallthrough
	case e.run.Failed() && len(e.errors) > 0 && e.reason != reason.LeaseLost && e.reason != reason.ProbeFailed:
		accuse(j.p, j.node, &f, what.clause, what.lastRun(e), e.errors)
	}
	j.p.Report(f)
}

// recorded gives a finding the words and the steps that a signature's record has for the last error, if it has any.
func (j *judgement) recorded(f *analyze.Finding, what account, e *ending) bool {
	w := e.run.Words()
	if w == nil || e.words == "" {
		return false
	}
	line, ok := said.OfExit(j.p.Rule().ID, w)
	if !ok {
		return false
	}
	f.Text = msg.Plain(line.Says)
	if names, evidence := line.NamedBefore(j.log, w); names != nil {
		f.Text, f.Evidence = msg.Sentences(f.Text, msg.Sprintf("The log names %s.", msg.List(names, 0))), append(f.Evidence, evidence...)
	}
	f.Text = msg.Sentences(f.Text, what.lastRun(e))
	f.Kind, f.Fix, f.Defect = cmp.Or(line.Kind, report.Fault), line.Fix, nil
	return true
}
