package propose

import (
	"cmp"
	"slices"
	"time"

	"coldplane/bundle"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/diagnosis/state"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Failures whose cause may be gone already.

// TooEarly is the defect of a failure that may end by itself within minutes.
type TooEarly struct{}

// replacement is how long the kubelet may take to notice a manifest, stop its pod and have the new one ready.
const replacement = 90 * time.Second

// recovering offers the last outage of a symptom's component or of one that it needs, if that has just been repaired.
func (c *CaseFile) recovering(r cause.Root) (out []cause.Lead) {
	for _, l := range c.ComponentLanes("") {
		needed := l.Component == r.Component || component.Upstream(l.Component, r.Component)
		all := l.Stretches(c.Period)
		if r.Kind != report.Symptom || r.Tier != cause.Outage || !leavesCauseOpen(r) || !needed || all == nil || r.Node != "" && r.Node != l.Node {
			continue
		}
		t := outage{c, l, all[len(all)-1], all[len(all)-1]}
		lead := t.editedAgain()
		if !l.At(c.To).State.Broken() {
			lead = t.awaitedBy(r)
		} else if r.Component != l.Component && r.Component != component.Client && r.Component != component.EtcdCluster { // a further effect begins with its own words
			lead.Text, lead.Detail = "", lead.Text
		}
		if cmp.Or(lead.Text, lead.Detail) != "" && t.From.Sub(r.Began) <= state.Lag {
			lead.IsChange, lead.Joint, lead.Basis, lead.Grounds, lead.Defect = true, true, cause.Inferred, report.GroundsOnset, TooEarly{}
			out = append(out, lead)
		}
	}
	return out
}

// editedAgain holds if an outage began with an edit of a manifest, whose newest version has not had the time to start.
func (t outage) editedAgain() (none cause.Lead) {
	edited, began := t.editedPod()
	again, written := t.manifestWritten()
	failed := func(x state.Process) bool { return x.From.After(again.Time) && x.Pod != edited.UID && x.Ended }
	if !began || !written || !again.Time.After(edited.Started) || t.Host.To.Sub(again.Time) > replacement || slices.ContainsFunc(t.Processes, failed) {
		return none
	}
	return cause.Lead{Evidence: append(published(edited.Evidence), *again.Ref),
		Text: msg.Sprintf("The failure of %s began with a change of %s, which was changed again %s before the collection. It is too early to tell whether that has fixed it.",
			t.Name(), t.manifest(), msg.Duration(max(0, t.Host.To.Sub(again.Time))))}
}

// awaitedBy holds if a client lost its Lease in an outage of the API server that has just ended, and runs without an error since.
// It retries its lists after up to a minute, and then waits for the old Lease to expire.
func (t outage) awaitedBy(r cause.Root) (l cause.Lead) {
	leads := r.Component == component.Scheduler || r.Component == component.ControllerManager
	client := t.Host.Lane(r.Component)
	if t.Component != component.APIServer || !leads || reason.ClassOf(r.Reason) != reason.Unavailable || t.Host.To.Sub(t.To) > providerDelay || r.Began.After(t.To) ||
		client == nil || !state.Working(client.At(t.Host.To).State) ||
		slices.ContainsFunc(t.Host.Failures, func(f observe.Failure) bool {
			return f.Component == r.Component && f.Step != "" && f.Last.Sub(t.To) > change.OnsetError
		}) {
		return l
	}
	l.Text = msg.Sprintf("%s has no leader yet after an outage of the API that ended at %s.", r.Component, bundle.FormatTime(t.To))
	for _, why := range t.manifestReplaced() {
		l.Text = msg.Sentences(l.Text, why.Text)
	}
	return l
}
