package state

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const (
	// silence is how long a node may log nothing before its state is unknown. etcd logs a compaction every five minutes.
	silence = 10 * time.Minute
	// bootLog is how long after a boot a journal may begin, and still have all of that boot.
	bootLog = Shortest
	// Instant is the length of a state that was seen only at the collection.
	Instant = time.Second
)

func (tl *Timeline) paintComponents() {
	for _, n := range tl.Hosts {
		for _, of := range Programs {
			tried := slices.ContainsFunc(n.Failures, func(f observe.Failure) bool { return f.Starting() && f.Component == of })
			if processes := n.processesOf(of); (len(processes) > 0 || tried || n.health.Of(of).Expected) && !(n.worker && slices.Index(Programs, of) > slices.Index(Programs, component.Kubelet)) {
				l := newLane(report.Subject{Node: n.Name, Component: of}, tl.Period)
				l.Host, l.Processes, n.lanes = n, processes, append(n.lanes, l)
				l.paintProcesses()
				l.paintPresence()
				l.paintGaps()
				l.paintErrors()
			}
		}
		if l := n.Lane(component.Etcd); l != nil {
			l.paintElections()
		}
	}
	tl.paintUnanswered()
	tl.paintStaleCaches()
	tl.paintNeverLed()
	tl.paintEvents()
	for _, n := range tl.Hosts {
		for _, l := range n.lanes {
			l.reachPresent(tl.To)
		}
	}
}

// paintProcesses paints each process, and the time until the next.
func (l *Lane) paintProcesses() {
	n := l.Host
	for i, x := range l.Processes {
		next := Process{Period: Period{From: n.To}, Watched: x.Watched}
		if i+1 < len(l.Processes) {
			next = l.Processes[i+1]
		}
		if !x.Ended && (next.To.IsZero() && n.health.Of(l.Component).Now().State != health.Unknown || x.Watched && !x.Vanished) {
			x.To = Latest(x.To, n.LastSignBefore(x.From, next.From))
		}
		l.paintProcess(x, l.loops(i))
		unnumbered := x.Run.Log == nil || next.Run.Log == nil || next.Run.Attempt() < 0
		follows := next.firstSince(x.To) || next.To.IsZero() || x.Pod == next.Pod && (unnumbered && !next.Watched || !unnumbered && next.Run.Attempt() <= x.Run.Attempt()+1)
		if !x.Ended || !follows {
			continue
		}
		gap := Span{Period: Period{x.To, next.From}, State: report.SpanDown, Text: msg.Text("it had exited"), Evidence: []analyze.Evidence{x.End}}
		switch {
		case x.cutOff:
			gap.Text = msg.Text("its machine had stopped")
		case l.loops(i) || x.Asked.IsZero() && !next.To.IsZero() && l.loops(i+1):
			gap.State, gap.Text = report.SpanFailing, keptExiting
		case !x.Asked.IsZero():
			gap.Text = wasStopped
		}
		l.paint(gap)
	}
	// A container's attempt does not show that it is the first, because each version of a manifest counts from 0.
	for _, boot := range n.Boots {
		if i := slices.IndexFunc(l.Processes, func(x Process) bool { return !x.From.Before(boot) }); i >= 0 && l.Processes[i].firstSince(boot.Add(bootLog)) {
			l.paint(Span{Period: Period{boot, l.Processes[i].From}, State: report.SpanDown, Text: msg.Text("it had not started since the boot"), Evidence: []analyze.Evidence{l.Processes[i].Start}}, report.SpanUnknown)
		}
	}
}

// The texts of spans that others look for.
var keptExiting, wasStopped, WasBlocked = msg.Text("it kept exiting"), msg.Text("it was stopped"), msg.Text("its main loop was blocked")

// loops reports that a process is one of a crash loop.
func (l *Lane) loops(i int) bool {
	x := l.Processes[i]
	replaced := i+1 < len(l.Processes) && l.Processes[i+1].Pod != x.Pod
	alike := func(j int) bool {
		return j >= 0 && j < len(l.Processes) && l.Processes[j].Brief() && l.Processes[j].Pod == x.Pod
	}
	if !alike(i-1) && alike(i+1) { // the run before a loop may be short too, but it ends in another way
		if next := l.Processes[i+1]; !x.Asked.IsZero() && next.Asked.IsZero() || x.Run.Ready() && !next.Run.Ready() {
			return false
		}
	}
	return x.Brief() && (x.Asked.IsZero() || x.Pod != "" && !replaced) && (alike(i-1) || alike(i+1))
}

func (l *Lane) paintProcess(x Process, loops bool) {
	s := Span{Period: x.Period, State: report.SpanWorking, Text: msg.Text("it ran, and logged nothing that stops its work"), Evidence: []analyze.Evidence{x.Start}}
	log := x.Run.Log
	announces := log != nil && log.Started && !log.Stream.File.Elided && (l.Component == component.Etcd || l.Component == component.APIServer)
	switch {
	case loops:
		s.State, s.Text, s.Evidence = report.SpanFailing, keptExiting, []analyze.Evidence{x.End}
	case x.Asked.IsZero() && (x.Brief() && !x.Run.Ready() || announces && !log.Ready && x.Ended && x.Run.Failed()):
		s.State, s.Text, s.Evidence = report.SpanFailing, msg.Text("it started and failed"), []analyze.Evidence{x.End}
	case log == nil && x.Pod != "":
		s.Text = msg.Text("its container ran. Its log is gone")
	}
	l.paint(s)
	if !x.Asked.IsZero() && !loops {
		l.paint(Span{Period: Period{x.Asked, x.To}, State: report.SpanDown, Text: wasStopped, Evidence: []analyze.Evidence{x.End}})
	}
	if announces && log.Ready && !loops {
		l.paint(Span{Period: Period{x.From, x.Ready}.Within(x.Period), State: report.SpanDown, Text: msg.Text("it was starting"), Evidence: s.Evidence})
	}
}

// LastSignBefore returns a time, or the node's last line before a boot that comes earlier.
func (n *Host) LastSignBefore(from, limit time.Time) time.Time {
	i := slices.IndexFunc(n.Boots, Period{from.Add(Instant), limit}.Has)
	if i < 0 {
		return limit
	}
	last := from
	for _, s := range n.Logs.Streams {
		if s.Result == nil {
			continue
		}
		for _, active := range s.Result.Activity {
			if from := n.At(active.From); from.Before(n.Boots[i]) {
				last = Latest(last, Earliest(n.At(active.To), n.Boots[i]))
			}
		}
	}
	return last
}

// paintPresence paints a process that was seen at the collection back to its start, where no log tells of it.
func (l *Lane) paintPresence() {
	if now := l.Host.health.Of(l.Component).Now(); now.State == health.Up && !now.From.IsZero() {
		l.paint(Span{Period: Period{l.Host.At(now.From), l.Host.To}.Within(l.Host.Period), State: report.SpanWorking, Text: now.Text, Evidence: []analyze.Evidence{{Ref: now.Ref}}}, report.SpanUnknown)
	}
}

func (l *Lane) paintGaps() {
	var active []Period
	for _, s := range l.Host.Logs.Streams {
		for _, x := range cmp.Or(s.Result, &scan.Result{}).Activity {
			active = append(active, Period{l.Host.At(x.From), l.Host.At(x.To)})
		}
	}
	active = Joined(active, silence)
	for i := 1; i < len(active); i++ { // what was stopped before and started after it stays down
		l.paint(Span{Period: Period{active[i-1].To, active[i].From}, State: report.SpanUnknown, Text: NothingLogged}, report.SpanWorking, report.SpanFailing)
	}
}

// The texts of spans without a process or without a log.
var NothingLogged, NotStarting = msg.Text("nothing was logged on this node"), msg.Text("the kubelet could not start it")

// paintErrors paints the times in which it could not do its work, or the kubelet could not start it.
func (l *Lane) paintErrors() {
	for _, b := range bursts(l.Host.Failures, func(f observe.Failure) bool { return f.Vital && f.Component == l.Component }) {
		main := b.Main()
		l.paint(Span{Period: Period{main.First, b.To}, State: report.SpanFailing, Text: msg.Plain(main.Gist()), Evidence: b.Evidence()}, report.SpanWorking, report.SpanUnknown)
		l.paint(Span{Period: Period{b.From, main.First}, State: report.SpanFailing, Text: msg.Plain(b.failures[0].Gist()), Evidence: b.Evidence()}, report.SpanWorking, report.SpanUnknown)
		if l.logEndsIn(b.Period) && !l.Host.wroteAfter(b) {
			l.paint(Span{Period: Period{b.To, l.Host.To}, State: report.SpanUnknown, Text: LogEnds}, report.SpanWorking, report.SpanUnknown)
		}
	}
	for _, f := range l.Host.Failures {
		if f.Component != l.Component {
			continue
		}
		if waited := blockedFor(f); waited >= Shortest {
			l.paint(Span{Period: Around(f.First, waited, 0), State: report.SpanFailing, Text: WasBlocked, Evidence: []analyze.Evidence{f.Evidence}}, report.SpanWorking)
		}
	}
	for _, b := range bursts(l.Host.Failures, func(f observe.Failure) bool { return f.Starting() && f.Component == l.Component }) {
		s := Span{Period: b.Period, State: report.SpanDown, Text: NotStarting, Evidence: b.Evidence()}
		l.paint(s, report.SpanUnknown, report.SpanDown)
	}
}

// LogEnds is the text of the time after errors that last to the end of their log. That is no recovery.
var LogEnds = msg.Text("its log ends while it was failing")

// logEndsIn reports that only a log shows the component, and that it ends before the next of some errors was due.
func (l *Lane) logEndsIn(errors Period) bool {
	s := l.Host.health.Of(l.Component)
	run, _ := s.Latest()
	return s.Now().Source == health.Logs && run.Log != nil && l.Host.CollectedAt.IsZero() && !l.Host.At(run.Began()).After(errors.To) &&
		!l.Host.At(run.Log.ReadyAt).After(errors.To) && l.Host.At(run.Log.Stream.Result.Last).Sub(errors.To) <= Retry
}

// wroteAfter reports writes that a full etcd refused, and a Lease that was acquired after them.
func (n *Host) wroteAfter(b Burst) bool {
	at, ok := n.Logs.LastWrite()
	return ok && b.Main().Step == syserr.Storage && n.At(at.Time).After(b.Main().Last)
}

// paintElections paints the times in which an etcd member had no leader.
func (l *Lane) paintElections() {
	var lost *Span
	for _, at := range l.Host.Logs.Events(signature.Etcd, event.LeaderLost, event.LeaderElected, event.Starting) {
		if t := l.Host.At(at.Time); at.Event() == event.LeaderLost && lost == nil {
			lost = &Span{Period: Period{t, l.Host.At(at.Stream.Result.Last)}, State: report.SpanFailing, Text: msg.Text("it had no leader"), Evidence: []analyze.Evidence{at.See()}}
		} else if lost != nil && at.Event() != event.LeaderLost {
			lost.To, lost.Evidence = Earliest(lost.To, t), append(lost.Evidence, at.See())
			l.paint(*lost, report.SpanWorking)
			lost = nil
		}
	}
	if lost != nil && !lost.From.IsZero() {
		l.paint(*lost, report.SpanWorking)
	}
}

// paintUnanswered paints an API server as failing while two of its clients get no answer. One alone may be at fault itself.
func (tl *Timeline) paintUnanswered() {
	for _, server := range tl.ComponentLanes(component.APIServer) {
		var clients [][]Burst
		for _, l := range tl.ComponentLanes("") {
			clients = append(clients, bursts(l.Host.Failures, func(f observe.Failure) bool {
				return f.Vital && f.Component == l.Component && f.Unanswered() && tl.Provider(f) == server
			}))
		}
		for i, own := range clients {
			for _, a := range own {
				for _, b := range slices.Concat(clients[i+1:]...) {
					server.paint(Span{Period: a.Within(b.Period), State: report.SpanFailing, Text: msg.Text("its clients got no answer"),
						Evidence: []analyze.Evidence{a.Main().Evidence, b.Main().Evidence}}, report.SpanWorking, report.SpanUnknown)
				}
			}
		}
	}
}

// paintStaleCaches paints an API server from a restore of its etcd until it was restarted. One that still runs is the verdict's.
func (tl *Timeline) paintStaleCaches() {
	for _, e := range tl.Changes {
		for _, l := range tl.ComponentLanes(component.APIServer) {
			for _, x := range l.Processes {
				if e.Change.Type == change.Restore && e.Node == l.Node && x.Ended && e.Time.Sub(x.From) > Shortest {
					l.paint(Span{Period: Period{e.Time, x.To}, State: report.SpanFailing, Text: msg.Text("it kept its cache from before the etcd restore"),
						Evidence: []analyze.Evidence{x.Start}, doubted: true}, report.SpanWorking)
				}
			}
		}
	}
}

var ofHealth = map[health.State]report.SpanState{health.Up: report.SpanWorking, health.Failing: report.SpanFailing, health.Down: report.SpanDown, health.Unknown: report.SpanUnknown}

// reachPresent ends a component's lane in its health, which holds until the last node was collected.
func (l *Lane) reachPresent(end time.Time) {
	n := l.Host
	now, last := n.health.Of(l.Component).Now(), l.At(n.To.Add(-time.Nanosecond))
	if now.State == health.Up && last.State == report.SpanDown { // its start was missed
		l.paint(Span{Period: last.Period, State: report.SpanUnknown, Text: msg.Text("the input does not show when it started again")})
	}
	var since time.Time
	if !now.From.IsZero() && now.Source != health.Probe { // a probe does not tell since when
		since = n.At(now.From)
	}
	if now.State != health.Up || last.State != report.SpanFailing && last.Text != LogEnds { // that a process exists ends none of its errors
		l.endIn(Span{Period: n.Period, State: ofHealth[now.State], Text: now.Text, Evidence: []analyze.Evidence{{Ref: now.Ref}}}, since)
	}
	if last = l.At(n.To.Add(-time.Nanosecond)); end.Sub(n.To) <= Pause || last.Text == LogEnds {
		last.Period = Period{n.To, end}
		l.paint(last)
	}
}

// paintPending goes on with the errors of an ongoing incident whose next one is not due yet, or not in the log.
func (tl *Timeline) paintPending() {
	for _, l := range tl.lanes() {
		if broken := l.Broken(tl.Period); len(broken) > 0 {
			s := broken[len(broken)-1]
			pending := tl.To.Sub(s.To) <= Retry && s.State == report.SpanFailing && s.Length() >= Retry
			if s.Period = (Period{s.To, tl.To}); l.At(tl.To).Text == LogEnds && s.Length() <= Lead {
				l.paint(s)
			} else if pending {
				l.paint(s, report.SpanWorking)
			}
		}
	}
}
