// Package process is the model of a run: one process of a component, from its start to its end.
package process

import (
	"cmp"
	"time"

	"coldplane/analyze/cri"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/reason"
)

// ExitDelay is the most that passes between a process's last words and its exit.
const ExitDelay = time.Second

// A Run is one process of a component, as the runtime, its log or both show it. Of the zero Run nothing is known.
type Run struct {
	Container *cri.Container // nil when the runtime does not report it
	Log       *logs.Run      // nil when its log is not in the evidence
}

// Began is when it started; zero when not known.
func (r Run) Began() (t time.Time) {
	if r.Container != nil {
		t = r.Container.Began()
	}
	if r.Log != nil {
		t = cmp.Or(t, r.Log.From)
	}
	return t
}

// Ended reports whether it is known to have ended.
func (r Run) Ended() bool {
	if r.Container != nil {
		return r.Container.State == cri.Exited
	}
	return r.Log != nil && r.Log.Ended()
}

// EndedAt is when it ended; zero when not known.
func (r Run) EndedAt() (t time.Time) {
	if r.Container != nil {
		t = r.Container.FinishedAt
	}
	if w := r.Words(); w != nil {
		t = cmp.Or(t, w.Line.Time)
	}
	if r.Log != nil {
		t = cmp.Or(t, r.Log.To)
	}
	return t
}

// ExitCode is its exit code, or -1.
func (r Run) ExitCode() int {
	switch {
	case r.Container != nil && r.Container.ExitCode != nil:
		return *r.Container.ExitCode
	case r.Log != nil && r.Log.ExitCode != nil:
		return *r.Log.ExitCode
	}
	return -1
}

// Attempt is how often the kubelet had restarted its container before, or -1.
func (r Run) Attempt() int {
	if r.Container != nil {
		return r.Container.Attempt
	} else if r.Log == nil {
		return -1
	}
	return r.Log.Stream.Attempt
}

// Pod is the UID of its pod, or "".
func (r Run) Pod() string {
	if r.Container != nil {
		return cmp.Or(r.Container.PodUID, r.Container.Sandbox)
	} else if r.Log == nil {
		return ""
	}
	return r.Log.Stream.PodUID
}

// Words are its last words; nil if it has not ended or left none.
func (r Run) Words() *logs.LastWords {
	switch {
	case r.Log == nil || !r.Ended() || r.Terminated():
		return nil
	case r.GaveUp():
		return r.Log.Exit()
	}
	return r.Log.Words
}

// GaveUp reports a container that exited with an error and was not killed by a signal. klog.Fatal exits with 255.
func (r Run) GaveUp() bool {
	code := r.ExitCode()
	bySignal := code >= 128 && code != 255
	return r.Container != nil && code != 0 && !bySignal && !r.Terminated()
}

// Terminated reports a container that was ended from outside although its exit code does not say so.
// A Go program without a handler for SIGTERM, such as kube-controller-manager, exits with 2 as a
// container's first process; a panic does too, but leaves its stack. After a power cut the runtime
// gives 255 to what was running.
func (r Run) Terminated() bool {
	switch code := r.ExitCode(); {
	case r.Container == nil:
		return false
	case code == 2 && r.Log != nil && r.Log.Started && !r.Log.Stream.Open && r.Log.Program != signature.Etcd:
		w := r.Log.Words
		if w == nil {
			return true
		}
		crashed := w.Reason == reason.Panic || w.Line.Level == 'F' || w.Line.Level == 0 || w.Line.Usage
		return !crashed
	default:
		return code == 255 && r.Container.Reason == "Unknown"
	}
}

// Failed reports whether it ended other than on request.
func (r Run) Failed() bool {
	if !r.Ended() || r.Terminated() {
		return false
	}
	code := r.ExitCode()
	if code == 0 && r.quit() {
		return true
	}
	codeDecides := code == 0 || code == 137 || code == 143 || r.Words() == nil // 137 and 143 are SIGKILL and SIGTERM
	if r.Container != nil && codeDecides {
		return code != 0
	}
	return r.Log.Failed() || r.Log.Words == nil && r.Words() != nil
}

// quit reports that it ended by itself, for a fault that it named. etcd exits with 0 when its member was removed.
func (r Run) quit() bool {
	w := r.Words()
	return w != nil && !w.Orderly && w.Signature != nil && w.Signature.Effect == signature.Fatal && reason.ClassOf(w.Reason).NamesCause()
}

// Crashed is Failed for a run whose exit code or last words are known.
func (r Run) Crashed() bool {
	return r.Failed() && (r.ExitCode() > 0 || r.Log != nil && r.Log.Failed())
}

// Ref points at its container, or else at the end of its log.
func (r Run) Ref() bundle.Ref {
	if r.Container != nil {
		return r.Container.Where()
	} else if r.Log == nil {
		return bundle.Ref{}
	}
	if w := r.Log.Words; w != nil {
		return r.Log.Stream.Ref(w.Line.Number, w.Line.Offset)
	}
	return r.Log.Stream.Ref(r.Log.Last.Number, 0)
}

// LostDependency reports a run that ended because something that it calls did not answer.
func (r Run) LostDependency() bool {
	w := r.Words()
	unanswered := w != nil && reason.ClassOf(w.Reason) == reason.Unavailable
	return unanswered || r.LostLease()
}

// LostLease reports the exit of a leader that could not renew its lease, whatever kept it from that.
func (r Run) LostLease() bool {
	w := r.Words()
	if w == nil {
		return false
	}
	bySignature := w.Signature != nil && w.Signature.Reason == reason.LeaseLost
	return bySignature || w.Reason == reason.LeaseLost
}

// Lasted is the time from its start to its end.
func (r Run) Lasted() time.Duration { return r.EndedAt().Sub(r.Began()) }

// Ready reports that it said that it serves or leads.
func (r Run) Ready() bool { return r.Log != nil && r.Log.Ready }

// Canceled reports that it exited because it had canceled one of its own operations.
func (r Run) Canceled() bool { return r.Log != nil && r.Log.Canceled }
