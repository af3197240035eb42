package state

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/internal/model/change"
	"coldplane/report"
)

// Lead is how long after its end a failure may still have to do with the next one.
const Lead = 10 * time.Minute

// onset is the latest time at which the ongoing incident can have begun. The failures that touch it may reach further back.
func (tl *Timeline) onset(r *report.Report) time.Time {
	root := r.HeadlineFinding()
	var lasting []time.Time // since when each lane is broken that still is
	var ended Period        // the last failure that is over, if it may have left the fault behind
	var rebooted time.Time  // the last boot after which such a lane still worked
	for _, l := range tl.Watched() {
		for _, p := range l.Stretches(Period{tl.started(l), tl.To}) {
			if !p.To.Before(tl.To) && p.Length() > Instant {
				lasting, rebooted = append(lasting, p.From), Latest(rebooted, l.goodBoot(p.From))
			} else if p.To.Before(tl.To) && p.To.After(ended.To) && (tl.To.Sub(p.To) <= StartUp || tl.restoredIn(p)) {
				ended = p
			}
		}
	}
	first, well := FirstReported(r.Findings), tl.lastWell()
	switch {
	case lasting != nil && root != nil && root.ObservedAt != nil && root.ObservedAt.After(well) && r.Onset().Before(well): // an effect also had an earlier cause
		return Earliest(root.ObservedAt.UTC(), tl.To)
	case root != nil && root.ObservedAt != nil && root.Kind != report.Risk && r.Onset().After(rebooted):
		return Earliest(r.Onset().UTC(), tl.To)
	case first != nil && (lasting == nil || first.ObservedAt.After(Latest(tl.From, rebooted, well))):
		return Earliest(append(lasting, first.ObservedAt.UTC(), tl.To)...)
	case lasting != nil:
		return Earliest(lasting...)
	}
	return cmp.Or(tl.blamedChange(root, tl.From), ended.To, tl.To.Add(-Instant))
}

// lastWell is when the last failure ended after which the API worked, and nothing was broken for a Pause. It is zero if none did.
func (tl *Timeline) lastWell() (at time.Time) {
	var broken []Period
	for _, l := range tl.Watched() {
		broken = append(broken, l.Stretches(Period{tl.started(l), tl.To})...)
	}
	for _, p := range Joined(broken, Pause) {
		if calm := p.To.Add(Pause); calm.Before(tl.To) && Working(tl.function(report.FunctionAPI).At(calm).State) {
			at = p.To
		}
	}
	return at
}

// restoredIn reports that etcd was started on a snapshot in a period, and not long ago.
func (tl *Timeline) restoredIn(p Period) bool {
	return slices.ContainsFunc(tl.Changes, func(e report.Event) bool {
		return e.Change.Type == change.Restore && p.Near(Period{e.Time, e.Time}, Lag) && tl.To.Sub(e.Time) <= Lead
	})
}

// goodBoot returns the last boot before a time if the component worked between the two, and else zero.
func (l *Lane) goodBoot(before time.Time) time.Time {
	for _, boot := range slices.Backward(cmp.Or(l.Host, &Host{}).Boots) {
		if slices.ContainsFunc(l.Spans, func(s Span) bool { return Working(s.State) && s.Within(Period{boot, before}).Length() >= Shortest }) {
			return boot
		}
	}
	return time.Time{}
}

// blamedChange is when the file was written or the object deleted that a headline is about; zero if that was not after a time.
func (tl *Timeline) blamedChange(root *report.Finding, after time.Time) time.Time {
	for _, e := range tl.Changes {
		if root == nil || e.Ref == nil || !e.Time.After(after) || !e.Time.Before(tl.To) {
			continue
		}
		file := e.Ref.Path != "" && e.Ref.Node == root.Evidence[0].Node && e.Ref.Path == root.Evidence[0].Path
		about := root.Args.About
		deleted := e.Change.Action == "deleted" && about.Name != "" && strings.Contains(e.Ref.Key, "/"+about.Resource+"/") && slices.Contains(e.Change.Names, about.Name)
		if root.ObservedAt == nil && deleted || root.ObservedAt != nil && (file || deleted) && Around(*root.ObservedAt, Lag, change.OnsetError).Has(e.Time) {
			return e.Time
		}
	}
	return time.Time{}
}

// backdate lets the functions that fail since an unknown time fail since the onset.
func (tl *Timeline) backdate(onset time.Time) {
	for _, l := range tl.functions {
		if s := l.At(tl.To); s.undated {
			s.From = onset
			l.paint(s, report.SpanWorking, report.SpanUnknown)
		}
	}
}
