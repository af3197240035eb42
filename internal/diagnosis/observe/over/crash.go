package over

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/process"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/report"
)

// An Outcome is what has become of the last exit of a component that runs again.
type Outcome int

// The outcomes.
const (
	Passed   Outcome = iota // there was no crash, or the new run has got past it
	Pending                 // the new run may still end like the one before
	Repaired                // what ended the run before was seen to be gone
)

// loop is more restarts than one change causes.
const loop = 3

// A restart is a run that goes on, after one that ended.
type restart struct {
	*Judge
	of        report.ComponentName
	prev, run process.Run
	words     *logs.LastWords // of prev
}

// OfCrash judges the last exit of a component. erring says that its latest run keeps logging errors that hinder it.
func (j *Judge) OfCrash(c report.ComponentName, runs process.Runs, erring bool) Outcome {
	run, _ := runs.Latest()
	prev, ok := runs.LastEnded()
	if !ok || run.Ended() {
		return Passed
	}
	switch r := (restart{j, c, prev, run, prev.Words()}); {
	case j.Serving && r.servesNow(), j.Serving && !erring && r.disproved():
		return Repaired
	case j.Serving && !erring && (!r.inLoop(runs.Restarts()) || r.kubeletRestarted()) && r.interrupted() && r.competes():
		return Passed
	case prev.Crashed() && !r.gotPast(runs.Restarts()):
		return Pending
	}
	return Passed
}

// MayCrashAgain reports that a component which exited for a reason runs again, but too briefly to
// show that its crash loop has ended, and that nothing else shows so.
func (j *Judge) MayCrashAgain(name report.ComponentName, why report.Reason) bool {
	c := j.Components[name]
	run, _ := c.Latest()
	prev, _ := c.LastEnded()
	// crictl stop kills a slow container, and a restart of the kubelet cancels one that is starting.
	startCanceled := prev.Container != nil && prev.Container.Reason == "StartError"
	interrupted := startCanceled || why == reason.Killed
	// etcd is ready only when it has opened its data and has written through raft.
	ofData := why == reason.DataCorrupt || name == component.Etcd && reason.ClassOf(why) == reason.Unavailable
	// A full disk also takes the last words.
	silent := name == component.Etcd && j.Serving && prev.Log != nil && prev.Words() == nil
	switch {
	case c.Repaired, interrupted && j.Serving && !c.Broken:
		return false
	case reason.ClassOf(why) == reason.Config: // it would have exited at once
		return false
	case j.outlivedItsStart(run, prev) && !c.Broken:
		return false
	case (ofData || silent) && !prev.Ready() && run.Ready() && !c.Broken:
		return false
	}
	return !run.Began().IsZero() && !j.End.IsZero() && j.End.Sub(run.Began()) < calm
}

// outlivedItsStart reports a run that has served for a while, after a container that exited as it started.
func (j *Judge) outlivedItsStart(run, prev process.Run) bool {
	const atOnce, aWhile = 2 * time.Second, 20 * time.Second
	if prev.Container == nil || prev.Began().IsZero() || prev.Lasted() > atOnce {
		return false
	}
	return run.Ready() && !run.Began().IsZero() && j.End.Sub(run.Began()) >= aWhile
}

// inLoop reports restarts in a row. The kubelet's count includes those of other days, but its
// back-off does not: that reaches 20 seconds at the third restart in a row.
func (r restart) inLoop(restarts int) bool {
	const backOff = 20 * time.Second
	timed := r.prev.Container != nil && !r.prev.Container.FinishedAt.IsZero() && !r.run.Began().IsZero()
	return restarts >= loop && (!timed || r.run.Began().Sub(r.prev.EndedAt()) >= backOff)
}

// kubeletRestarted reports a new kubelet between the two runs. It has forgotten any back-off, so the pause was none.
func (r restart) kubeletRestarted() bool {
	return r.Logs != nil && !r.prev.EndedAt().IsZero() && slices.ContainsFunc(r.Logs.Events(signature.Kubelet, event.Starting), func(start logs.At) bool {
		return start.Time.After(r.prev.EndedAt()) && start.Time.Before(r.run.Began())
	})
}

// interrupted reports that nothing shows the run before to have failed by itself. It was killed, or its
// container was removed while it worked, and it had gone on after its last error, then or before.
func (r restart) interrupted() bool {
	if c := r.prev.Container; c != nil {
		code := r.prev.ExitCode()
		return (code == 137 || code == 143) && c.Reason != "OOMKilled"
	}
	if r.run.Container == nil || !r.prev.Ready() || r.words == nil || r.words.Signature != nil || r.words.Line.Level != 'E' {
		return false
	}
	repeated := func(t scan.Template) bool { return t.Last.Number == r.words.Line.Number && t.Count > 1 }
	return r.prev.Log.To.Sub(r.words.Line.Time) > process.ExitDelay || slices.ContainsFunc(slices.Concat(r.prev.Log.Errors, r.prev.Log.Foreign), repeated)
}

// servesNow reports an API server that gave up before it served. As it serves now, it has got further,
// whatever stopped it.
func (r restart) servesNow() bool {
	if r.of != component.APIServer || r.prev.Log == nil {
		return false
	}
	gaveUp := r.prev.GaveUp()
	if r.words != nil {
		gaveUp = r.words.Reason != reason.DiskFull
	}
	// It logs that it serves before its post-start hooks have run.
	const hooks = 30 * time.Second
	timed := !r.prev.Began().IsZero() && !r.run.Began().IsZero()
	outlived := timed && r.prev.Lasted() < hooks && r.Age(r.run) > r.prev.Lasted()+hooks
	return gaveUp && (!r.prev.Ready() || outlived)
}

// disproved reports that an API server which serves rules out what the run before ended with: a
// dependency that did not answer, or its own settings or certificates.
func (r restart) disproved() bool {
	if r.words == nil {
		return r.prev.Canceled()
	}
	class := reason.ClassOf(r.words.Reason)
	fixed := class.NamesCause()
	if class == reason.DiskSpace { // it fills up again, unless there is ample room
		fixed = r.Mounts != nil && HasRoom(r.Mounts, syserr.Parse(r.words.Text).Path)
	}
	switch {
	case class == reason.Unclassified:
		return r.startsNow()
	case r.of == component.APIServer:
		return fixed || class == reason.Unavailable || class == reason.Credential
	case r.of == component.Etcd:
		return fixed
	case r.diedTakingOver() && class != reason.Unavailable:
		return r.run.Ready()
	case r.prev.LostLease(), class.NamesCause():
		return r.competes()
	case class == reason.Credential:
		return r.Age(r.run) > streak.Turns*leaseRetry && r.competes()
	}
	return class == reason.Unavailable
}

// diedTakingOver reports that the run before failed by itself soon after it got its lease. Only a leader
// starts its controllers and reads their files, so a standby shows nothing of that fault.
func (r restart) diedTakingOver() bool {
	return r.prev.Ready() && !r.prev.LostLease() && r.prev.Lasted() <= process.Starting
}

// startsNow reports that the run before gave up while it was starting, whatever its words, and that this one has started.
func (r restart) startsNow() bool {
	if !r.prev.GaveUp() || r.prev.Ready() || r.prev.Began().IsZero() || r.prev.Lasted() > streak.Settling/streak.Turns {
		return false
	}
	standsBy := r.of != component.Etcd && r.of != component.APIServer && r.Age(r.run) > streak.Settling && r.competes()
	return r.run.Ready() || standsBy
}

// competes reports that a client leads, or stands by without an error that hinders it.
func (r restart) competes() bool {
	if r.run.Ready() {
		return true
	}
	return r.run.Log != nil && r.Age(r.run) > leaseRetry && !slices.ContainsFunc(r.run.Log.Errors, func(t scan.Template) bool {
		return t.Last.Level != 'W' && r.Until(r.run).Sub(t.Last.Time) <= leaseRetry && Hinders(t)
	})
}

// Hinders reports an error that can keep a program from its work: a system error, or a Lease that it
// cannot read. Programs that work repeat other errors too.
func Hinders(t scan.Template) bool {
	text := t.Last.Text()
	return syserr.Classify(text).Step != "" || strings.Contains(text, "error retrieving")
}

// gotPast reports whether the run has got past what ended the one before it.
func (r restart) gotPast(restarts int) bool {
	if r.run.Began().IsZero() || r.Until(r.run).IsZero() {
		return r.run.Container != nil || r.run.Ready()
	}
	age, lasted := r.Age(r.run), r.prev.Lasted()
	leaseLost := r.words != nil && r.words.Reason == reason.LeaseLost
	switch {
	case age > process.Starting, r.run.Pod() != r.prev.Pod(): // a changed manifest makes another pod
		return true
	case r.run.Ready():
		return !r.prev.Ready() || r.prev.LostLease() || lasted > process.Starting || age > lasted+StartUp
	case leaseLost: // it exits by design, and waits for the lease again
		return restarts < loop || lasted > process.Starting
	}
	// It has outlived its predecessor by far, and settings are checked at once.
	misconfigured := r.words != nil && reason.ClassOf(r.words.Reason) == reason.Config && !r.prev.Ready()
	return misconfigured && age > max(streak.Settling, streak.Turns*min(lasted, process.Starting))
}
