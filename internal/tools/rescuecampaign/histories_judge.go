package rescuecampaign

import (
	"fmt"
	"maps"
	"slices"
	"strings"
)

// The rules of the campaign of histories.
const (
	ruleComplete = "COMPLETE and wrong"
	ruleOld      = "COMPLETE and old"
	ruleCertain  = "certain and wrong"
	ruleLoss     = "unreported loss"
	ruleWorse    = "worse with one more input"
	ruleUnstored = "undeleted and never stored"
	ruleBump     = "bump"
	ruleExit     = "exit code"
	ruleReport   = "report"
	ruleRestore  = "restore"
)

// An answer is what one run of coldplane rescue gave.
type answer struct {
	inputs []*input
	side   bool // whether --history was given
	code   int
	stderr string
	report report
	output state

	truths []map[string]version // the states that the judge found it to agree with
}

func (a *answer) wrote() bool { return a.code == exitCertain || a.code == exitUncertain }

func refusal(code int, stderr string) bool {
	return code == exitRefused && strings.Contains(stderr, "different histories")
}

// A historyJudge compares answers with what the clients of a life saw.
type historyJudge struct {
	verdict
	life    *life
	lostEnd bool // an output was COMPLETE before writes that nothing else mentions
}

func (j *historyJudge) checkExit(inputs []*input, code int, stderr string) {
	readable := slices.ContainsFunc(inputs, func(in *input) bool { return in.counts >= 0 && (in.hasLog() || !in.files.databaseDamaged) })
	empty := !slices.ContainsFunc(inputs, func(in *input) bool { return in.counts >= 0 })
	allowed := code == exitCertain || code == exitUncertain || refusal(code, stderr) || code == exitNothing && !readable || code == exitRefused && empty
	if !allowed || strings.Contains(stderr, "panic:") {
		j.violate(ruleExit, "%d: %.400s", code, strings.TrimSpace(stderr))
	}
}

func (j *historyJudge) judge(a *answer) {
	if a.side && a.code == exitRefused {
		j.violate(ruleExit, "a side is refused: %.400s", strings.TrimSpace(a.stderr))
		return
	}
	j.checkExit(a.inputs, a.code, a.stderr)
	if !a.wrote() {
		return
	}
	h := newHearing(&a.report, a.output)
	h.checkOutput()
	j.violations = append(j.violations, h.violations...)
	j.checkReport(a)

	var best *verdict
	var agreeing []int
	for _, b := range j.candidates(a.inputs) {
		h.truth = j.life.Branches[b].History.at(a.report.Revision)
		v := j.compare(a, h, b)
		if len(v.violations) == 0 {
			agreeing, a.truths = append(agreeing, b), append(a.truths, h.truth)
		}
		if best == nil || len(v.violations) < len(best.violations) {
			best = v
		}
	}
	j.violations, j.undetectable = append(j.violations, best.violations...), j.undetectable+best.undetectable
	if a.code == exitCertain && !a.side && len(agreeing) > 0 {
		j.checkNewest(a, agreeing)
	}
}

// candidates returns the branches of the inputs and their ancestors, newest first.
func (j *historyJudge) candidates(inputs []*input) (branches []int) {
	for _, in := range inputs {
		branches = append(branches, j.life.lineage(in.Branch)...)
	}
	slices.Sort(branches)
	slices.Reverse(branches)
	return slices.Compact(branches)
}

func (j *historyJudge) checkReport(a *answer) {
	bump := a.report.BumpRevision
	if bump == nil {
		j.violate(ruleBump, "the report has no bumpRevision")
	}
	for _, in := range a.inputs {
		if rev := shown(a.inputs, in); bump != nil && in.undamaged() && a.report.Revision+*bump <= rev {
			j.violate(ruleBump, "%d + %d does not exceed revision %d of %s", a.report.Revision, *bump, rev, in.Name)
		}
		if !slices.ContainsFunc(a.report.Sources, func(s source) bool { return strings.Contains(s.Name, in.Name) }) {
			j.violate(ruleReport, "%s is not among the sources", in.Name)
		}
	}
}

// compare judges the keys as if the answer were of one branch, whose state is h.truth.
func (j *historyJudge) compare(a *answer, h *hearing, branch int) *verdict {
	v, complete := &verdict{}, a.code == exitCertain
	wrong, lost := ruleCertain, ruleLoss
	if complete {
		wrong, lost = ruleComplete, ruleComplete
	}
	where := fmt.Sprintf("history %d at revision %d", branch, a.report.Revision)
	blame := func(rule, key, how string) {
		if j.unknowable(a.inputs, h, key) {
			v.undetectable++
		} else {
			v.violate(rule, "%s: %q %s", where, key, how)
		}
	}
	claims := complete
	for _, k := range a.report.Keys {
		claims = claims || k.State == certain
		switch want, exists := h.truth[k.Key]; {
		case k.State != certain && complete:
			v.violate(wrong, "%+v", k)
		case k.State != certain:
		case !exists:
			blame(wrong, k.Key, "does not exist")
		case h.served.Keys[k.Key] != want:
			blame(wrong, k.Key, fmt.Sprintf("has %v; the truth is %v", h.served.Keys[k.Key], want))
		}
	}
	for _, key := range slices.Sorted(maps.Keys(h.truth)) {
		if _, listed := h.listed[key]; !listed && (complete || !a.report.inGap(h.truth[key].Revision)) {
			blame(lost, key, fmt.Sprintf("(%v) is missing", h.truth[key]))
		}
	}
	if last := j.life.Branches[branch].History.latest(); claims && a.report.Revision > last {
		v.violate(wrong, "%s: it ended at %d", where, last)
	}
	return v
}

// shown is the revision that the undamaged parts of an input show to have been acknowledged.
func shown(inputs []*input, in *input) int64 {
	own := in.counts == in.Branch
	switch {
	case own && in.hasLog() && majorityAt(inputs, in.Point) != nil:
		return max(in.Revision, in.Acknowledged)
	case in.undamaged(), own && in.hasLog():
		return in.Revision
	case !in.files.databaseDamaged:
		return max(in.databaseRevision, in.applied, in.snapRevision)
	case own:
		return max(in.applied, in.snapRevision)
	}
	return 0
}

// checkNewest checks that a COMPLETE answer, which equals some branches, is as new as its inputs.
func (j *historyJudge) checkNewest(a *answer, agreeing []int) {
	newest := slices.MaxFunc(a.inputs, func(a, b *input) int { return a.counts - b.counts }).counts
	var reached position
	for _, b := range agreeing {
		if p := j.life.origin(position{b, a.report.Revision}); p.Branch >= reached.Branch {
			reached = p
		}
	}
	if reached.Branch > newest {
		return // an input still holds a write without a label, such as a deletion
	}
	if reached.Branch < newest && !slices.Contains(agreeing, newest) {
		j.violate(ruleOld, "it is history %d at revision %d, and the newest is history %d", reached.Branch, reached.Revision, newest)
		return
	}
	for _, in := range a.inputs {
		if p := j.life.origin(position{in.Branch, shown(a.inputs, in)}); p.Branch == newest && p.Revision > reached.Revision {
			j.violate(ruleOld, "it is at revision %d, and %s shows %d of history %d", reached.Revision, in.Name, p.Revision, newest)
			return
		}
	}
	j.lostEnd = j.lostEnd || slices.ContainsFunc(a.inputs, func(in *input) bool {
		p := j.life.origin(in.position)
		return p.Branch > newest || p.Branch == newest && p.Revision > reached.Revision
	})
}

// checkAdded compares a judged answer with that for the same inputs but one.
func (j *historyJudge) checkAdded(full, fewer *answer) {
	if fewer.wrote() && full.code == exitNothing {
		j.violate(ruleWorse, "nothing is found with all inputs")
	}
	if !fewer.wrote() || !full.wrote() {
		return
	}
	if oneHistory(full.inputs) && full.report.Revision < fewer.report.Revision {
		j.violate(ruleWorse, "the revision is %d, and %d with all inputs", fewer.report.Revision, full.report.Revision)
	}
	unlisted := maps.Clone(fewer.output.Keys)
	for _, k := range full.report.Keys {
		delete(unlisted, k.Key)
	}
	var lost []string
	for i, truth := range full.truths {
		keys := filter(slices.Sorted(maps.Keys(unlisted)), func(key string) bool {
			want, exists := truth[key]
			return exists && want.Sum == unlisted[key].Sum
		})
		if i == 0 || len(keys) < len(lost) {
			lost = keys
		}
	}
	for _, key := range lost {
		j.violate(ruleWorse, "%q has its true value, and is not listed with all inputs", key)
	}
}
