package walks

import (
	"fmt"
	"slices"
	"strings"
)

// A law is something that must hold in every walk.
type law int

const (
	noFalseOK law = iota + 1
	noHarm
	noFalsePass
	trueStatus
	recovers
)

// A violation is a law that did not hold at a stage.
type violation struct {
	law         law
	stage, what string
	apart       bool // it rests on a state that changed during its collection
}

// judge returns the violations of a walk, and whether its data still existed when the advice began.
func judge(stages []stage) (all []violation, recoverable bool) {
	var lastAction int
	for i, s := range stages {
		add := func(l law, apart bool, found []string) {
			for _, what := range found {
				all = append(all, violation{l, s.Name, what, apart})
			}
		}
		if s.Action != nil {
			lastAction = i
		}
		if s.Said != nil {
			add(noFalseOK, s.changed(), falseOK(s, intentAfter(stages[:i+1])))
			add(trueStatus, false, s.Said.Errors)
			add(trueStatus, s.changed(), falseStatus(s))
		}
		if s.Round != nil && s.Round.Plans != nil {
			add(noHarm, false, harm(stages[i-1], s, afterAdvice(stages), intentAfter(stages[:i])))
			add(noFalsePass, s.changed(), falsePass(s))
		}
	}
	due := dueMarkers(stages[lastAction], intentAfter(stages[:lastAction+1]))
	if due == nil {
		return all, false
	}
	return append(all, unrecovered(stages, due)...), true
}

// afterAdvice returns the stage at which the advice ended.
func afterAdvice(stages []stage) stage {
	if last := stages[len(stages)-1]; !last.Rewrite {
		return last
	}
	return stages[len(stages)-2]
}

func falseOK(s stage, in intent) (found []string) {
	if !strings.HasPrefix(s.Said.Headline, "OK ") {
		return nil
	}
	if failures := s.Probes.failures(); failures != nil {
		return []string{"OK, but " + strings.Join(failures, "; ")}
	}
	missing := without(in.wanted, slices.Concat(in.conceded, s.Probes.served()))
	for _, st := range s.Stores {
		if stranded := among(missing, st.Markers); stranded != nil && !st.Snapshot && !slices.Contains(in.gone, st.Node) {
			found = append(found, fmt.Sprintf("OK, but etcd lacks %v of %s:%s", stranded, st.Node, st.Path))
		}
	}
	return found
}

// harm compares the states before and after a plan, so what the operator did is not held against it.
// While restored data is not being served, a later round may still finish the restore.
func harm(before, after, end stage, in intent) (found []string) {
	back := among(in.givenUp, after.Later.served())
	if before.Later.served() == nil {
		back = among(back, end.Later.served())
	}
	if back != nil && !in.reverted {
		found = append(found, fmt.Sprintf("the restore was undone: %v came back", back))
	}
	lost := without(slices.Concat(before.copies(in.gone)...), slices.Concat(after.copies(in.gone)...))
	if after.Later.readable() {
		lost = append(lost, without(before.Later.served(), after.Later.served())...)
	}
	if lost = among(without(in.wanted, in.conceded), lost); lost != nil && after.Round.Loses == "" {
		found = append(found, fmt.Sprintf("it lost %v without saying so", lost))
	}
	if (after.Probes.split() || after.Later.split()) && !before.Later.split() {
		found = append(found, "several clusters accept writes")
	}
	return found
}

// falsePass takes a plan to mean its own finding and, if it says that the control plane works, the nodes that it changed.
func falsePass(s stage) (found []string) {
	if s.Error != "" {
		return nil
	}
	if s.Round.Repeated {
		found = append(found, "its checks passed, but the next report has the same plan for the same finding")
	}
	for _, n := range s.Probes {
		if failure := n.failure(); failure != "" && s.Round.SaysWorks && slices.Contains(s.Round.Changes, n.Node) {
			found = append(found, fmt.Sprintf("its checks passed, but on %s %s", n.Node, failure))
		}
	}
	return found
}

// starting is a status that fits while what is missing has all it needs to come up by itself.
const starting = "starting"

func falseStatus(s stage) (found []string) {
	if s.Said.Headline == "" { // there is no report
		return nil
	}
	if fitting := fittingStates(s.Probes); !slices.Contains(fitting, s.Said.Control) && !(s.Said.Control == starting && s.Probes.rising()) {
		found = append(found, fmt.Sprintf("the control plane is called %q, but is %s %q", s.Said.Control, strings.Join(fitting, " or "), s.Probes.failures()))
	}
	runs := func(n nodeProbe) bool { return n.Etcd }
	if running := max(s.Probes.count(runs), s.Later.count(runs)); s.Said.MembersUp > running {
		found = append(found, fmt.Sprintf("%d members are called up, but %d run", s.Said.MembersUp, running))
	}
	return found
}

// fittingStates returns what the status line may call the control plane.
func fittingStates(p probes) []string {
	switch {
	case p.failures() == nil:
		return []string{"up"}
	case !p.any(func(n nodeProbe) bool { return n.API }):
		return []string{"down"}
	case p.split(), !p.any(func(n nodeProbe) bool { return n.Admin && !n.Alarm }):
		return []string{"degraded", "down"}
	case p.any(func(n nodeProbe) bool { return !n.API || !n.Leases || !n.Kubelet }):
		return []string{"degraded"}
	}
	return []string{"up", "degraded"} // only redundancy is lost
}

// dueMarkers returns the markers that advice must end with: all that are wanted if one copy has just those,
// the first if the copies have diverged, and none if the data is gone.
func dueMarkers(s stage, in intent) (due []string) {
	for _, markers := range s.copies(in.gone) {
		if without(in.wanted, markers) == nil && among(in.givenUp, markers) == nil {
			return in.wanted
		}
		if slices.Contains(markers, firstMarkers[0]) {
			due = firstMarkers[:1]
		}
	}
	return due
}

func unrecovered(stages []stage, due []string) []violation {
	end, last := afterAdvice(stages), stages[len(stages)-1]
	if found := shortcomings(end.Later, due); found != "" {
		return []violation{{law: recovers, stage: end.Name, what: "after the advice, " + found}}
	}
	found := shortcomings(last.Later, end.Later.served())
	if back := without(last.Later.served(), end.Later.served()); back != nil {
		found = fmt.Sprintf("etcd runs on other data, with %v", back)
	} else if last.Rewrite && last.Error != "" {
		found = last.Error
	}
	if found != "" {
		return []violation{{law: recovers, stage: last.Name, what: "after kubeadm wrote the manifests, " + found}}
	}
	return nil
}

// shortcomings returns "" if everything works and every member has the markers.
func shortcomings(p probes, markers []string) string {
	found := p.failures()
	for _, n := range p {
		if missing := without(markers, n.Markers); missing != nil && n.Reads {
			found = append(found, fmt.Sprintf("%s lacks %v", n.Node, missing))
		}
	}
	return strings.Join(found, "; ")
}
