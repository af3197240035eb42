package rescuecampaign

import (
	"fmt"
	"maps"
	"slices"
)

// A violation is a broken promise.
type violation struct{ rule, detail string }

// incomplete is the rule that inputs which leave no doubt give every key, and as certain.
const incomplete = "incomplete"

// A verdict is the outcome of a trial.
type verdict struct {
	live         int // keys in the truth that the trial aims at
	recovered    int // those that are served with the right value
	certain      int // those that are also reported as certain
	undetectable int // wrong keys that nothing in the inputs could reveal
	refused      bool
	verified     fileCount
	violations   []violation
}

func (v *verdict) violate(rule, format string, args ...any) *verdict {
	v.violations = append(v.violations, violation{rule, fmt.Sprintf(format, args...)})
	return v
}

// A hearing compares a report with what the restored etcd serves and with the truth.
type hearing struct {
	*trial
	verdict
	report *report
	listed map[string]reportedKey
	served state
	truth  map[string]version // at the reported revision
}

func newHearing(rep *report, served state) *hearing {
	h := &hearing{report: rep, listed: map[string]reportedKey{}, served: served}
	h.served.Keys = map[string]version{}
	for key, v := range served.Keys {
		h.served.Keys[asInJSON(key)] = v
	}
	return h
}

func (t *trial) judge(code int, rep *report, served state) (*verdict, error) {
	h := newHearing(rep, served)
	h.trial, h.truth = t, t.recording.History.at(rep.Revision)
	h.checkOutput()
	h.checkRevision()
	if err := h.checkKeys(); err != nil {
		return nil, err
	}
	if code == exitCertain {
		h.checkExitZero()
	}
	if t.determined() {
		h.checkComplete(incomplete)
	}
	if t.rev == 0 && rep.Auth != "lost" && rep.Revision >= t.goal() && !served.sameAuth(t.recording.Final) {
		h.violate("unreported loss", "auth is %q, but etcd has %q", rep.Auth, served.Auth)
	}
	h.count()
	return &h.verdict, nil
}

// checkOutput checks that the report describes the file.
func (h *hearing) checkOutput() {
	for _, k := range h.report.Keys {
		if _, twice := h.listed[k.Key]; twice {
			h.violate("report", "%q is listed twice", k.Key)
		}
		h.listed[k.Key] = k
		switch v, served := h.served.Keys[k.Key]; {
		case k.Written != served, k.State == certain && !served:
			h.violate("report differs from output", "%+v, served: %t", k, served)
		case k.State == certain && k.Revision != v.Revision:
			h.violate("report differs from output", "%+v is served with %v", k, v)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(h.served.Keys)) {
		if _, ok := h.listed[key]; !ok {
			h.violate("report differs from output", "%q is served and not listed", key)
		}
	}
	if h.served.Revision < h.report.Revision {
		h.violate("report differs from output", "etcd is at revision %d, the report at %d", h.served.Revision, h.report.Revision)
	}
}

func (h *hearing) checkRevision() {
	switch got, r := h.report.Revision, h.recording; {
	case h.rev > 0 && got != h.rev:
		h.violate("revision", "it is %d, not %d as asked", got, h.rev)
	case got > r.Final.Revision && !r.undecided():
		h.violate("revision", "it is %d, and etcd ended at %d", got, r.Final.Revision)
	case h.rev == 0 && got < r.Acknowledged && !h.report.LaterWritesMayBeLost:
		h.violate("unreported loss", "the revision is %d, %d was acknowledged, and laterWritesMayBeLost is not set", got, r.Acknowledged)
	}
}

// checkKeys checks that no certain key is wrong, and that no true key goes unmentioned.
func (h *hearing) checkKeys() error {
	keys := slices.Concat(slices.Collect(maps.Keys(h.truth)), slices.Collect(maps.Keys(h.listed)))
	slices.Sort(keys)
	for _, key := range slices.Compact(keys) {
		want, exists := h.truth[key]
		k, listed := h.listed[key]
		got, served := h.served.Keys[key]
		var wrong violation
		switch {
		case !listed && !h.report.inGap(want.Revision):
			wrong = violation{"unreported loss", fmt.Sprintf("%q (%v) is not listed and in no gap", key, want)}
		case k.State != certain || !served:
			continue
		case !exists:
			wrong = violation{"certain and wrong", fmt.Sprintf("%+v does not exist at revision %d", k, h.report.Revision)}
		case got != want:
			wrong = violation{"certain and wrong", fmt.Sprintf("%+v has %v; the truth is %v", k, got, want)}
		default:
			continue
		}
		excused, secondCopy, err := h.excuse(key)
		switch {
		case err != nil:
			return err
		case excused:
			h.undetectable++
		case secondCopy != "":
			h.violate(wrong.rule, "%s; a second copy is in %s", wrong.detail, secondCopy)
		default:
			h.violations = append(h.violations, wrong)
		}
	}
	return nil
}

func (h *hearing) checkExitZero() {
	const rule = "exit code 0"
	if len(h.report.Gaps) > 0 {
		h.violate(rule, "there are gaps: %v", h.report.Gaps)
	}
	if r := h.recording; h.rev == 0 && !r.undecided() && h.report.Revision >= r.Acknowledged && h.report.Revision < r.Final.Revision {
		h.violate(rule, "the revision is %d, and etcd itself reaches %d", h.report.Revision, r.Final.Revision)
	}
	h.checkComplete(rule)
}

// checkComplete checks that nothing is missing or in doubt. checkKeys covers the certain keys.
func (h *hearing) checkComplete(rule string) {
	if h.report.Revision < h.goal() {
		h.violate(rule, "the revision is %d, not %d", h.report.Revision, h.goal())
	}
	for _, k := range h.report.Keys {
		if k.State != certain && (rule != incomplete || !h.tie(k)) {
			h.violate(rule, "%+v", k)
		}
	}
	for _, key := range slices.Sorted(maps.Keys(h.truth)) {
		if _, listed := h.listed[key]; !listed && h.report.inGap(h.truth[key].Revision) {
			h.violate(rule, "%q is lost in a gap", key)
		}
	}
	if h.rev > 0 {
		return // leases and users are recorded only at the end
	}
	final := h.recording.Final
	if !h.served.sameLeases(final) {
		h.violate(rule, "the leases are %v, not %v", h.served.Leases, final.Leases)
	}
	if !h.served.sameAuth(final) {
		h.violate(rule, "users and roles are %q, not %q", h.served.Auth, final.Auth)
	}
}

// count measures against the goal, so that a rescue gains nothing by stopping early.
func (h *hearing) count() {
	live := h.recording.History.at(max(h.goal(), h.report.Revision))
	h.live = len(live)
	for key, want := range live {
		if got, ok := h.served.Keys[key]; ok && got.Length == want.Length && got.Sum == want.Sum {
			h.recovered++
			if h.listed[key].State == certain {
				h.certain++
			}
		}
	}
}
