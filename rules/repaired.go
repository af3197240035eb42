package rules

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/staticpod"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// repairable are the faults that an edit and a restart end at once. A slow disk or too little
// memory also restarts components, and is not over for that.
var repairable = []reason.Class{reason.Config, reason.Credential, reason.Data, reason.Membership, reason.Quota}

// repaired ends what logs alone tell of a fault from before a repair: every node was seen working
// when it was collected, and the complaint has stopped.
func repaired(e *analyze.Engine, fs []report.Finding) {
	restart, end, ok := working(e)
	if !ok {
		return
	}
	for i := range fs {
		f := &fs[i]
		peers := f.Reason == reason.PeerUnreachable || f.Reason == reason.PeerSilent || f.Reason == reason.ConnectionRefused
		if f.EndedAt != nil || f.Kind == report.Risk || !peers && !slices.Contains(repairable, reason.ClassOf(f.Reason)) {
			continue
		}
		// The old process may complain for a moment beside the new one.
		last, pause, ok := lastComplaint(e, f)
		if ok && last.Before(restart.Add(30*time.Second)) && end.Sub(last) > max(10*time.Second, 3*pause) {
			f.EndedAt = &last
			f.Message = e.Render(over(f.Message, last, end.Sub(last)))
		}
	}
}

// working reports whether the collector found every node's API server ready and its other
// components up. It returns the latest start of any of them, and the earliest end of the evidence.
func working(e *analyze.Engine) (restart, end time.Time, ok bool) {
	for _, n := range e.Set().Nodes {
		h, err := health.OnNode.Get(e.Ctx(n))
		probes, probeErr := host.Ladder.Get(e.Ctx(n))
		if err != nil || probeErr != nil || !slices.ContainsFunc(probes.Items, func(t hostfacts.Target) bool {
			return t.Name == "local" && slices.ContainsFunc(t.Rungs, func(r hostfacts.Rung) bool { return r.Step == "readyz" && r.OK })
		}) {
			return restart, end, false
		}
		for _, name := range append(staticpod.Components(), "kubelet") {
			s := h.Of(report.ComponentName(name))
			if s.Expected && s.Broken() {
				return restart, end, false
			}
			if from := s.Now().From; from.After(restart) {
				restart = from
			}
		}
		if end.IsZero() || h.End.Before(end) {
			end = h.End
		}
	}
	return restart, end, !restart.IsZero()
}

// lastComplaint is when the texts that a finding rests on were logged last, and how long the
// longest usual pause between two of them was. ok is false if it rests on anything else.
func lastComplaint(e *analyze.Engine, f *report.Finding) (last time.Time, pause time.Duration, ok bool) {
	for _, x := range f.Evidence {
		l, at, found := spoken(e, x)
		if !found {
			if x.Role == report.RoleSubject {
				return last, pause, false
			}
			continue
		}
		hits := l.Hits(at.Stat.Program, at.Stat.Sig.Name)
		newest := hits[len(hits)-1]
		if newest.Time.IsZero() || newest.Stream.Result.ZoneAssumed {
			return last, pause, false
		}
		if newest.Time.After(last) {
			last = newest.Time
		}
		pause = max(pause, newest.Time.Sub(hits[0].Time)/time.Duration(max(len(hits)-1, 1)))
	}
	return last, pause, !last.IsZero()
}
