package faults

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os/exec"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"coldplane/lab/internal/command"
	"coldplane/lab/internal/probe"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
)

// The targets of the incident campaign.
const (
	minIncidents = 30
	minCauses    = 0.8 // of the incidents
	minTimed     = 0.9
	tolerance    = 30 * time.Second // of a start or an end
	// shortestOutage is longer than the restart of a program, which some faults do without breaking it.
	shortestOutage = 45 * time.Second
)

// A toldIncident is one of those in `coldplane timeline --summary -o json`.
type toldIncident struct {
	From   time.Time
	To     *time.Time // nil if it is said to go on
	Cause  *struct{ Text string }
	Impact []struct {
		Function string
		From     time.Time
		To       *time.Time
	}
}

func (r pastRecord) span(from time.Time, to *time.Time) probe.Span {
	if to == nil {
		to = &r.Collected
	}
	return probe.Span{From: from, To: *to}
}

// outage is what the probes saw of the fault. broken is false if that is no more than a restart.
func (r pastRecord) outage() (s probe.Span, broken bool) {
	for _, o := range r.Probes.Outages(r.Collected) {
		if o.Near(probe.Span{From: r.Broke, To: r.Repaired}, 0) && o.Length() > s.Length() {
			s = o
		}
	}
	return s, s.Length() >= shortestOutage
}

// probesOf are the checks of which one must fail if a function does. Any can stand for another function.
var probesOf = map[string][]probe.Check{
	"API": {probe.API, probe.Endpoint}, "writes": {probe.Writes}, "etcd quorum": {probe.Etcd},
	"controllers": {probe.Controllers}, "scheduling": {probe.Scheduling}, "API extensions": {probe.Extensions, probe.Writes, probe.Heartbeat, probe.MirrorPods, probe.Controllers},
	"kubelets": {probe.Kubelet, probe.KubeletReached, probe.Heartbeat, probe.MirrorPods, probe.Runtime},
}

// invented lists what the story says to have failed while the probes succeeded. It covers the cluster's whole life.
func (r pastRecord) invented(story []toldIncident) (out []string) {
	check := func(what string, s probe.Span, checks ...probe.Check) {
		if !slices.ContainsFunc(r.Probes.Outages(r.Collected, checks...), func(o probe.Span) bool { return o.Near(s, 0) }) {
			out = append(out, fmt.Sprintf("%s from %s to %s", what, s.From.Format(time.TimeOnly), s.To.Format(time.TimeOnly)))
		}
	}
	for _, in := range story {
		check("an incident", r.span(in.From, in.To))
		for _, x := range in.Impact {
			if x.Function != "" {
				check(x.Function, r.span(x.From, x.To), probesOf[x.Function]...)
			}
		}
	}
	return out
}

// An IncidentResult is what the story made of one fault.
type IncidentResult struct {
	Name     string
	Fault    change
	Outcome  verdict.Outcome // Missed if the story has no incident at that time
	Cause    string
	FileOnly bool          // it is right by naming the edited file, and not what was wrong in it
	Early    time.Duration // how much earlier the story's incident starts
	Late     time.Duration // how much later it ends
	Timed    bool
	Invented []string
}

// JudgeIncidents compares the story of each collection with the probes.
func JudgeIncidents(ctx context.Context, coldplane, campaign string) (results IncidentResults, err error) {
	ways, _, err := loadWays()
	if err != nil {
		return nil, err
	}
	err = series.Each(campaign, func(dir string, r pastRecord) error {
		bundles, _ := filepath.Glob(filepath.Join(dir, "*.tar.zst"))
		out, err := command.Output(exec.CommandContext(ctx, coldplane, append([]string{"timeline", "--summary", "-o", "json"}, bundles...)...))
		var story struct{ Incidents []toldIncident }
		if err == nil {
			err = json.Unmarshal([]byte(out), &story)
		}
		results = append(results, judgeIncident(filepath.Base(dir), r, story.Incidents, ways))
		return err
	})
	return results, err
}

func judgeIncident(name string, r pastRecord, story []toldIncident, ways []*Way) IncidentResult {
	result := IncidentResult{Name: name, Fault: r.Faults[0], Outcome: verdict.Harmless, Invented: r.invented(story)}
	truth, broken := r.outage()
	if !broken {
		return result
	}
	told := slices.DeleteFunc(slices.Clone(story), func(in toldIncident) bool { return !r.span(in.From, in.To).Near(truth, 0) })
	if len(told) == 0 {
		result.Outcome = verdict.Missed
		return result
	}
	s := r.span(told[0].From, told[0].To)
	result.Early, result.Late = truth.From.Sub(s.From), s.To.Sub(truth.To)
	result.Timed = len(told) == 1 && told[0].To != nil && max(result.Early.Abs(), result.Late.Abs()) <= tolerance

	result.Outcome = verdict.NotFound
	answer := ways[slices.IndexFunc(ways, func(w *Way) bool { return w.Name == result.Fault.Way })].answer(result.Fault.Dependency)
	for _, in := range told { // one wrong cause is enough
		if in.Cause == nil || result.Outcome == verdict.Wrong {
			continue
		}
		exact := verdict.Says(in.Cause.Text, answer.Thing...) && verdict.Says(in.Cause.Text, answer.How)
		byFile := slices.ContainsFunc(r.Edited, func(file string) bool {
			return verdict.Says(in.Cause.Text, regexp.QuoteMeta(path.Base(file)), `\b(changed?|edit(ed)?|replaced|removed)\b`)
		})
		if result.Cause, result.FileOnly, result.Outcome = in.Cause.Text, byFile && !exact, verdict.Wrong; exact || byFile {
			result.Outcome = verdict.Right
		}
	}
	return result
}

// IncidentResults are those of one seed.
type IncidentResults []IncidentResult

type incidentTotals struct {
	outcomes                         map[verdict.Outcome]int
	counted, byFile, timed, invented int
}

func (rs IncidentResults) totals() incidentTotals {
	t := incidentTotals{outcomes: map[verdict.Outcome]int{}}
	for _, r := range rs {
		t.outcomes[r.Outcome]++
		for n, holds := range map[*int]bool{&t.counted: r.Outcome != verdict.Harmless, &t.byFile: r.FileOnly, &t.timed: r.Timed, &t.invented: r.Invented != nil} {
			if holds {
				*n++
			}
		}
	}
	return t
}

// Print lists each incident, and then the totals.
func (rs IncidentResults) Print(w io.Writer) {
	for _, r := range rs {
		fmt.Fprintf(w, "%s: %s, %s early, %s late: %s\n", r.Name, r.Outcome, r.Early.Round(time.Second), r.Late.Round(time.Second), r.Fault)
		if r.Cause != "" {
			fmt.Fprintf(w, "    %s\n", r.Cause)
		}
		for _, x := range r.Invented {
			fmt.Fprintf(w, "    invented: %s\n", x)
		}
	}
	t := rs.totals()
	fmt.Fprintf(w, "%d incidents: %d right (%d of them name only the edited file), %d without a cause, %d wrong, %d not told\n",
		t.counted, t.outcomes[verdict.Right], t.byFile, t.outcomes[verdict.NotFound], t.outcomes[verdict.Wrong], t.outcomes[verdict.Missed])
	fmt.Fprintf(w, "%d start and end within %s; %d of %d collections invent an outage\n", t.timed, tolerance, t.invented, len(rs))
}

// Check returns an error for each target that the results miss.
func (rs IncidentResults) Check() (err error) {
	t := rs.totals()
	for _, target := range []struct {
		met  bool
		text string
	}{
		{t.counted >= minIncidents, fmt.Sprintf("at least %d incidents", minIncidents)},
		{float64(t.outcomes[verdict.Right]) >= minCauses*float64(t.counted) && t.outcomes[verdict.Wrong] == 0, fmt.Sprintf("%.0f %% right causes and no wrong one", 100*minCauses)},
		{float64(t.timed) >= minTimed*float64(t.counted), fmt.Sprintf("%.0f %% within %s", 100*minTimed, tolerance)},
		{t.invented == 0, "no invented outage"},
	} {
		if !target.met {
			err = errors.Join(err, errors.New("the target is "+target.text))
		}
	}
	return err
}
