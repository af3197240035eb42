package over

import (
	"slices"
	"time"

	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/diagnosis/observe/streak"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
)

// A Sequel is what a detector has seen of an operation after it failed. What it has not seen is zero, and proves nothing.
type Sequel struct {
	Succeeded  time.Time // the operation's latest success
	ProviderUp time.Time // the start of the process that now serves it
	Answered   time.Time // the same operation succeeded for the collector
	// End is that of the evidence, and Patience the longest silence of a failure that goes on.
	End      time.Time
	Patience time.Duration
}

// Ends reports that it shows a failure to be over. A fatal one is not repeated until the next start.
func (s Sequel) Ends(failure streak.Streak, fatal bool) bool {
	switch last := failure.Last; {
	case last.IsZero():
		return false
	case s.Succeeded.After(last), s.ProviderUp.Add(StartUp).After(last):
		return true
	case !s.Answered.IsZero() && (fatal || s.Answered.Sub(last) > max(leaseRetry, 2*failure.Pause)):
		return true
	default:
		return s.Patience > 0 && s.End.Sub(last) > s.Patience
	}
}

// Superseded reports that one of the lines with which an operation succeeds comes after its failure.
func Superseded(failure logs.At, successes []logs.At) bool {
	e := Logged(failure)
	return slices.ContainsFunc(successes, func(at logs.At) bool { return e.precedes(at) && (at.Stream == e.Stream || !e.Last.IsZero()) })
}

// KubeletWorkedAfter reports that the kubelet has taken up its work since a time. That ends whatever kept it or the runtime from starting.
func (j *Judge) KubeletWorkedAfter(t time.Time) bool {
	synced, ok := j.Logs.LastEvent(signature.Kubelet, event.PodSynced)
	kubelet := j.Components[component.Kubelet]
	return ok && synced.Time.After(t) || kubelet.Repaired && kubelet.Started.After(t)
}
