package over

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

const (
	// leaseRetry is how soon a client that cannot get at its lease says so again.
	leaseRetry = 5 * time.Second
	// StartUp is how long a provider that has started may still refuse connections.
	StartUp = 10 * time.Second
	// warmUp is how long one that has said it is ready may still refuse requests.
	warmUp = time.Minute
)

// Repeats reports that a run of a component keeps logging an error up to the end of the evidence.
func (j *Judge) Repeats(c report.ComponentName, r *logs.Run, t scan.Template) bool {
	e := Repeated(r.Stream, t)
	if r.Ended() || r.Stream.Open || e.Last.IsZero() {
		return false
	}
	if e.Count < 2 {
		return !j.paused(e) && j.stalls(c, r, t)
	}
	// The kubelet tries a mirror pod only when it syncs the pod, which has no rhythm.
	if j.paused(e) && !AboutMirrorPod(t.Last.Text()) {
		return false
	}
	return !j.Refutes(c, r.Stream, t)
}

// stalls reports an error that waiting cannot end, of a client that has started and does not yet compete
// for its lease. One is enough, because a lookup that times out is slow to be repeated.
func (j *Judge) stalls(c report.ComponentName, r *logs.Run, t scan.Template) bool {
	provider, _ := Provider(c)
	if provider != component.APIServer || !r.Started || r.Ready || !syserr.Classify(t.Last.Text()).Step.Lasting() {
		return false
	}
	return !slices.ContainsFunc(j.Logs.Events(r.Program, event.LeaseAwaited), func(at logs.At) bool { return at.Stream == r.Stream && at.Line > t.Last.Number })
}

// AboutMirrorPod reports the kubelet's failure to create a mirror pod.
func AboutMirrorPod(text string) bool { return strings.Contains(text, "creating a mirror pod") }

// Refutes reports that something later speaks against an error of an operation that a component retries.
func (j *Judge) Refutes(c report.ComponentName, s *logs.Stream, t scan.Template) bool {
	e, text := Repeated(s, t), t.Last.Text()
	e.Reason, e.Component, e.Retried = syserr.Classify(text).Reason, c, true
	// kube-apiserver speaks gRPC to etcd, so an error with a URL is about a kubelet or an extension.
	elsewhere := c == component.APIServer && strings.Contains(text, `"https://`)
	if !elsewhere && j.providerReturned(e) || j.localAPIReturned(e, text) || j.wonElection(e, t.Last.Caller) {
		return true
	}
	return j.Of(e).Over() || e.Reason == "" && whileFull(e) && j.wroteAfter(e)
}

// whileFull reports an error that came only while a full etcd refused the writes of its program.
func whileFull(e Error) bool {
	return slices.ContainsFunc(e.Stream.Result.Errors, func(t scan.Template) bool {
		return t.First.Time.Sub(e.First) < leaseRetry && e.Last.Sub(t.Last.Time) < leaseRetry && syserr.Classify(t.Last.Text()).Step == syserr.Storage
	})
}

// wonElection reports an error of the leader election, after which its program has acquired the Lease.
func (j *Judge) wonElection(e Error, caller string) bool {
	if !strings.HasPrefix(caller, "leaderelection.go") || e.Component == component.Server { // that holds several
		return false
	}
	return slices.ContainsFunc(j.Logs.Events(e.Program, event.LeaseAcquired), func(at logs.At) bool { return at.Stream == e.Stream && e.precedes(at) })
}

// paused reports that an error has fallen out of its rhythm.
func (j *Judge) paused(e Error) bool {
	if j.Serving { // the error is in doubt already, so two missed turns are enough
		const twoHeartbeats = 20 * time.Second // of the kubelet
		return j.since(e) > max(twoHeartbeats, min(e.Pause*5/2, calm))
	}
	return Rhythm{Latest: e.Streak, Silence: j.since(e)}.Stopped()
}

// providerReturned reports an error from before what its component depends on worked again: that came
// up since, or the API server was ready at collection and the error was not repeated when due.
func (j *Judge) providerReturned(e Error) bool {
	silence := j.since(e)
	for name, ok := Provider(e.Component); ok; name, ok = Provider(name) {
		if p := j.Components[name]; p != nil && p.Up && p.overtakes(e.Last, silence) {
			return true
		}
	}
	_, calls := Provider(e.Component)
	return calls && j.Serving && e.is(reason.Unavailable) && silence > e.Pause+leaseRetry
}

// localRequest matches the URL of a request to an API server on the same node.
var localRequest = lazyregexp.New(`"https://(?:127\.0\.0\.1|localhost|\[::1\]):6443/api`)

// localAPIReturned reports an error of the kubelet from before the API server that it called became ready.
// At any other address, the kubelet may call a load balancer or another node.
func (j *Judge) localAPIReturned(e Error, text string) bool {
	api := j.Components[component.APIServer]
	if e.Component != component.Kubelet || api == nil || !api.Up || syserr.Parse(text).Step.Lasting() || !localRequest.MatchString(text) {
		return false
	}
	run, ok := api.Latest()
	return ok && run.Log != nil && run.Log.ReadyAt.After(e.Last)
}

// overtakes reports whether a client's error stopped when this provider came up.
func (c *Component) overtakes(last time.Time, silence time.Duration) bool {
	up, grace := c.Since, StartUp
	if run, ok := c.Latest(); ok && run.Log != nil && run.Log.ReadyAt.After(up) {
		up = run.Log.ReadyAt
	}
	if silence > 2*leaseRetry {
		grace = warmUp
	}
	return last.Before(up.Add(grace))
}
