// Package correlate joins findings into one probable root cause, with its
// causal chain and its doubts.
//
// Edges (edges.go) say which rule's findings can explain which, and under what
// conditions; chains (chains.go) name the explanations and what must not be
// done; layers (layers.go) order causes. The algorithm here is small: every
// finding that nothing else explains is a candidate, scored by what it
// explains; the best one heads the report when no rival explains the same
// symptoms about as well. Otherwise the rivals are named with the observation
// that would decide, or the report says that the cause is not in the evidence.
package correlate

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/report"
)

// Traits are what the catalogue says of a rule.
type Traits struct {
	Symptom, Latent bool
	Gravest         report.Severity // it may find
}

// Clusters names the cluster of each node of a mixed input; nil when there is one
// only. Findings about a whole cluster end in its name, in parentheses.
type Clusters map[string]string

// apart reports whether two findings are known to be of different clusters.
func (c Clusters) apart(a, b *report.Finding) bool {
	x, y := c.of(a), c.of(b)
	return x != "" && y != "" && x != y
}

func (c Clusters) of(f *report.Finding) string {
	if f.Node != "" {
		return c[f.Node]
	}
	for _, name := range c {
		if strings.HasSuffix(f.Subject, "("+name+")") {
			return name
		}
	}
	return ""
}

// rivalRatio is how much better the best candidate must score than one that
// explains the same symptoms.
const rivalRatio = 1.5

// A candidate is a possible root.
type candidate struct {
	i         int
	f         *report.Finding
	score     float64
	weight    map[int]float64
	from      map[int]int
	explained []*report.Finding
}

// Judge writes the verdict of a report whose findings, results and facts are
// settled. traits is the catalogue by rule id; what happens in one cluster
// explains nothing in another.
func Judge(r *report.Report, traits map[string]Traits, clusters Clusters) {
	answer(r, traits, clusters)
	latest(r)
	if f := r.HeadlineFinding(); r.AsOf == nil && (f == nil || !f.Severity.AtLeast(report.High)) {
		why, act, acts := strings.Cut(r.Verdict.Summary, " First: ")
		if r.Verdict.Summary = why + undated(r); acts {
			r.Verdict.Summary += " First: " + act
		}
	}
}

func answer(r *report.Report, traits map[string]Traits, clusters Clusters) {
	v := &r.Verdict
	v.Chain, v.Candidates, v.Collect = []report.ChainLink{}, []report.Candidate{}, collect(r, traits)
	v.Control, v.UserPlane = planes(r)
	start := time.Time{}
	if in := incident(r, traits); in != nil {
		r.Facts[report.FactIncident] = *in
		start = in.From
	}

	var fs []*report.Finding
	for i := range r.Findings {
		if r.Findings[i].Severity != report.Info {
			fs = append(fs, &r.Findings[i])
		}
	}
	g := build(fs, compile(edges), clusters)
	g.contribute(compile(contributions))
	g.mark()
	cands := g.candidates(traits, start)
	if len(cands) == 0 {
		quiet(r)
		return
	}
	best := cands[0]
	if layout[best.f.Rule] && len(best.explained) == 0 {
		quiet(r)
		r.Verdict.Summary += " To plan: " + strings.TrimSuffix(best.f.Message, ".") + "."
		return
	}
	if rs := rivals(best, cands[1:]); len(rs) > 0 {
		candidatesVerdict(r, g, append([]candidate{best}, rs...))
		return
	}
	cause(r, g, best, traits)
}

// background are rules about lasting circumstances: versions, placement,
// backups, file modes, drift from what kubeadm writes, the evidence itself. They head a report only when nothing else needs an act.
var background = map[string]bool{
	"STA206": true, "STA210": true, "BUN101": true, "BUN103": true, "BUN104": true, "QRM113": true,
	"QRM104": true, "QRM114": true, "QRM115": true, "RST106": true, "HAV403": true, "STA104": true, "PKI207": true, "NOD103": true, "NOD109": true,
	"ADM102": true, "ADM103": true, "ADM302": true, "ADM402": true, "UPG202": true, "UPG203": true, "UPG204": true,
}

// layout are the background rules about how a cluster was built. What it would
// not survive is no cause of anything that happened: it is named, never the head.
var layout = map[string]bool{"QRM104": true, "HAV403": true}

// times counts the findings of a rule.
func (g *graph) times(rule string) int {
	n := 0
	for _, f := range g.fs {
		if f.Rule == rule {
			n++
		}
	}
	return n
}

// mark writes Explains and ExplainedBy.
func (g *graph) mark() {
	for i, as := range g.out {
		for _, a := range as {
			g.fs[i].Explains = append(g.fs[i].Explains, g.fs[a.to].ID)
			g.fs[a.to].ExplainedBy = append(g.fs[a.to].ExplainedBy, g.fs[i].ID)
		}
	}
}

// candidates returns the findings that nothing explains, best first. Symptoms
// and latent findings come only when nothing else is left; a possible finding
// counts at most as medium.
func (g *graph) candidates(traits map[string]Traits, start time.Time) []candidate {
	var roots, rest, last []candidate
	for i, f := range g.fs {
		if g.in[i] > 0 || !f.Severity.AtLeast(report.Medium) {
			continue
		}
		c := candidate{i: i, f: f}
		c.weight, c.from = g.reach(i)
		for j, h := range g.fs {
			w, ok := c.weight[j]
			if !ok {
				continue
			}
			c.score += severityWeight(h.Severity) * w
			if j != i {
				c.explained = append(c.explained, h)
			}
		}
		if f.ObservedAt != nil && !start.IsZero() && f.ObservedAt.Sub(start).Abs() <= 10*time.Minute {
			c.score += 2
		}
		c.score *= confidenceWeight(f.Confidence)
		t := traits[f.Rule]
		lone := len(c.explained) == 0 && f.ObservedAt == nil // what happened at a time is no lasting circumstance
		if background[f.Rule] && f.Severity != report.Critical && lone {
			last = append(last, c)
			continue
		}
		if t.Symptom && !ownCause(f) || (t.Latent || background[f.Rule]) && lone {
			rest = append(rest, c)
			continue
		}
		roots = append(roots, c)
	}
	better := func(a, b candidate) int {
		return cmp.Or(cmp.Compare(rankOf(b), rankOf(a)), cmp.Compare(b.score, a.score), cmp.Compare(layerOf(a.f), layerOf(b.f)),
			cmp.Compare(a.f.Rule, b.f.Rule), cmp.Compare(a.f.Node, b.f.Node), cmp.Compare(a.f.Subject, b.f.Subject))
	}
	slices.SortFunc(roots, better)
	slices.SortFunc(rest, better)
	slices.SortFunc(last, better)
	rest = append(rest, last...)
	// A latent or symptom finding leads only over roots that are clearly milder, or milder
	// and a state that explains nothing.
	if len(rest) > 0 && (len(roots) == 0 || rankOf(rest[0]) > rankOf(roots[0])+1 ||
		rankOf(rest[0]) > rankOf(roots[0]) && rest[0].f.ObservedAt != nil && roots[0].f.ObservedAt == nil && len(roots[0].explained) == 0) {
		return append(rest, roots...)
	}
	return append(roots, rest...)
}

// rankOf is the gravest thing a candidate explains or is, capped at medium
// for findings that rest on one hint.
func rankOf(c candidate) int {
	r := c.f.Severity.Rank()
	if c.f.Confidence == report.Possible {
		r = min(r, report.Medium.Rank())
	}
	for _, f := range c.explained {
		r = max(r, min(f.Severity.Rank(), c.f.Severity.Rank()+1))
	}
	return r
}

// rivals are candidates that explain a grave symptom the best one also
// explains, about as well.
func rivals(best candidate, others []candidate) []candidate {
	var out []candidate
	for _, o := range others {
		if o.score*rivalRatio <= best.score || o.f.Rule == best.f.Rule {
			continue
		}
		shared := slices.ContainsFunc(o.explained, func(f *report.Finding) bool {
			return f.Severity.AtLeast(report.High) && slices.Contains(best.explained, f)
		})
		if shared {
			out = append(out, o)
		}
	}
	return out
}

// cause writes the verdict of one root.
func cause(r *report.Report, g *graph, best candidate, traits map[string]Traits) {
	v := &r.Verdict
	id := best.f.ID
	v.State, v.Headline = report.StateCause, &id
	if traits[best.f.Rule].Symptom && !ownCause(best.f) {
		v.State = report.StateUndetermined
	}
	if v.Control == report.PlaneDown && slight(r, best) {
		v.State = report.StateUndetermined
	}
	v.Do = best.f.Fix
	if c := g.chainOf(best); c != nil {
		v.ChainName = c.id + " " + c.name
		if c.doNot != "" && best.f.Severity.AtLeast(report.High) {
			v.DoNot = append(v.DoNot, strings.TrimPrefix(c.doNot, "Do not "))
		}
	}
	v.Chain = links(g, best)
	v.Contributing = contributing(g, best)
	v.Summary = g.summary(r, best, v.State, best.f.ObservedAt != nil && !traits[best.f.Rule].Latent)
}

// contributing lists what made the root or its consequences more likely.
func contributing(g *graph, best candidate) []string {
	var out []string
	for i := range g.fs {
		if _, in := best.weight[i]; !in {
			continue
		}
		for _, j := range g.helped[i] {
			id := g.fs[j].ID
			if _, in := best.weight[j]; !in && !slices.Contains(out, id) {
				out = append(out, id)
			}
		}
	}
	slices.Sort(out)
	return out
}

// links is the causal chain: the root, then what it explains in the order of
// the steps, gravest first.
func links(g *graph, best candidate) []report.ChainLink {
	if len(best.explained) == 0 {
		return []report.ChainLink{}
	}
	depth := func(i int) int {
		d := 0
		for best.from[i] >= 0 {
			i = best.from[i]
			d++
		}
		return d
	}
	var order []int
	for i := range best.weight {
		order = append(order, i)
	}
	slices.SortFunc(order, func(a, b int) int {
		return cmp.Or(cmp.Compare(depth(a), depth(b)), cmp.Compare(layerOf(g.fs[a]), layerOf(g.fs[b])),
			cmp.Compare(g.fs[b].Severity.Rank(), g.fs[a].Severity.Rank()), cmp.Compare(a, b))
	})
	out := []report.ChainLink{}
	for _, i := range order {
		f := g.fs[i]
		because := clauses(f.Message)
		if p := best.from[i]; p >= 0 {
			because = fmt.Sprintf("%s (follows from %s)", because, g.fs[p].Rule)
		}
		out = append(out, report.ChainLink{Finding: f.ID, Because: because})
	}
	return out
}

// summary is the sentence for a human who has twenty seconds. happens says that the
// headline is something that was seen to happen, not a state that may lead to it.
func (g *graph) summary(r *report.Report, best candidate, state string, happens bool) string {
	f := best.f
	var b strings.Builder
	switch {
	case r.Verdict.Control == report.PlaneDown && slight(r, best):
		b.WriteString("The control plane is down, and nothing found says why; most worth a look: ")
	case state == report.StateUndetermined:
		b.WriteString("What is seen, without its cause in this evidence: ")
	case slight(r, best):
		if happens {
			b.WriteString("Nothing grave was found; most worth a look: ")
			break
		}
		b.WriteString("No incident was found; most worth doing: ")
	case f.Confidence == report.Certain:
		b.WriteString("Root cause: ")
	default:
		fmt.Fprintf(&b, "%s root cause: ", strings.ToUpper(string(f.Confidence[:1]))+string(f.Confidence[1:]))
	}
	if f.Node != "" {
		b.WriteString(f.Node + ": ")
	}
	b.WriteString(strings.TrimSuffix(f.Message, "."))
	if n := g.alike(best, r.Verdict.ChainName); n > 0 {
		fmt.Fprintf(&b, ", and %d more like it", n)
	}
	b.WriteString(".")
	if t := f.ObservedAt; t != nil && !says(f.Message, *t) {
		fmt.Fprintf(&b, " Seen since %s.", bundle.FormatTime(*t))
	}
	total, n := 0, 0 // of what the page shows as findings, without the headline
	for _, x := range r.Findings {
		if x.Severity.AtLeast(report.Medium) && x.ID != f.ID {
			total++
		}
	}
	for _, x := range best.explained {
		if x.Severity.AtLeast(report.Medium) {
			n++
		}
	}
	if n > 0 {
		fmt.Fprintf(&b, " It explains %d further finding%s of %d", n, plural(n), total)
		if n := graver(f, best.explained); n > 0 { // the headline's own severity would play them down
			fmt.Fprintf(&b, ", %d of them critical", n)
		}
		b.WriteString(".")
	}
	if n := len(r.Verdict.Contributing); n > 0 {
		fmt.Fprintf(&b, " %d finding%s contributed to it.", n, plural(n))
	}
	if len(f.Fix) > 0 {
		b.WriteString(" First: " + strings.TrimSuffix(report.Sentence(f.Fix[0].Text), ".") + ".")
	}
	return b.String()
}

// slight reports a headline that stops nothing, and explains nothing that does.
func slight(r *report.Report, best candidate) bool {
	return !best.f.Severity.AtLeast(report.High) && !slices.ContainsFunc(best.explained, func(x *report.Finding) bool { return x.Severity.AtLeast(report.High) }) || quietAudit(r, best)
}

// alike counts the other grave findings that have the root's cause: of its rule, and of
// its subject or of the moment it names, and all of its rule where the chain says so.
func (g *graph) alike(best candidate, chain string) int {
	id, _, _ := strings.Cut(chain, " ")
	n := 0
	for i, f := range g.fs {
		if i != best.i && g.in[i] == 0 && f.Rule == best.f.Rule && f.Severity.AtLeast(report.High) && (common[id] || f.Subject == best.f.Subject || together(best.f, f)) {
			n++
		}
	}
	return n
}

// maxLink is how many bytes of a finding's message a link of the chain repeats.
const maxLink = 280

// clauses cuts a long message behind the last clause that fits a link.
func clauses(s string) string {
	if len(s) <= maxLink {
		return s
	}
	if i := strings.LastIndex(s[:maxLink], "; "); i > 0 {
		return s[:i]
	}
	return strings.ToValidUTF8(s[:maxLink], "") + "…"
}

// says reports whether a message names the minute of a time itself.
func says(message string, t time.Time) bool {
	return strings.Contains(message, t.UTC().Format("2006-01-02 15:04"))
}

// quietAudit reports that nothing goes on and that the finding is about a version
// or an upgrade to come: it is the cause of nothing yet.
func quietAudit(r *report.Report, best candidate) bool {
	f := best.f
	if _, incident := r.Facts[report.FactIncident]; incident || f.ObservedAt != nil {
		return false
	}
	return strings.HasPrefix(f.Rule, "UPG") && !strings.HasPrefix(f.Message, "kubeadm broke") || f.Rule == "QRM114" || f.Rule == "STA206" && len(best.explained) == 0
}

func plural(n int) string {
	if n == 1 {
		return ""
	}
	return "s"
}

// candidatesVerdict says that two or more causes explain the same symptoms.
func candidatesVerdict(r *report.Report, g *graph, cs []candidate) {
	v := &r.Verdict
	v.State = report.StateCandidates
	var names []string
	times := map[string]int{}
	for _, c := range cs {
		decides := "the time each began"
		if ch := g.chainOf(c); ch != nil {
			decides = ch.decides
		}
		v.Candidates = append(v.Candidates, report.Candidate{Finding: c.f.ID, Score: float64(int(c.score*100)) / 100, Decides: decides})
		name := strings.TrimSpace(c.f.Rule + " " + c.f.Node)
		if times[name]++; times[name] == 1 {
			names = append(names, name)
		}
	}
	for i, name := range names {
		if n := times[name]; n > 1 {
			names[i] = fmt.Sprintf("%s (%d times)", name, n)
		}
	}
	v.Summary = fmt.Sprintf("%d causes explain the same symptoms: %s. What decides: %s.", len(cs), strings.Join(names, "; "), v.Candidates[0].Decides)
}

// quiet writes the verdict when no finding needs an act.
func quiet(r *report.Report) {
	v := &r.Verdict
	if v.Control == report.PlaneDown {
		v.State, v.Summary = report.StateUndetermined, "The control plane is down, and nothing found says why."
		return
	}
	unknown := 0
	for _, x := range r.Results {
		if x.Outcome == report.Unknown || x.Outcome == report.Errored || x.Outcome != report.NotApplicable && x.Flawed() {
			unknown++
		}
	}
	if unknown > 0 {
		v.State = report.StateUndetermined
		v.Summary = strange(r) + fmt.Sprintf("Nothing that needs an act was found in what was given; %d questions could not be answered from it.", unknown)
		return
	}
	v.State = report.StateHealthy
	v.Summary = "Nothing that needs an act was found, and every question could be answered."
}

// strange names a log that was given and is nobody's: that nothing was found in it
// says nothing.
func strange(r *report.Report) string {
	for _, g := range r.Gaps() {
		if g.Evidence == string(bundle.KindLogs) && g.Reason == string(bundle.Unsupported) {
			return "Not judged: " + g.Detail + ". If it is one, name the file after the program that wrote it, as in etcd.log. "
		}
	}
	return ""
}

// undated says what may be wrong and was not judged for want of a date.
func undated(r *report.Report) string {
	var first time.Time
	certs, _ := report.Fact[[]report.Certificate](r, report.FactCertificates)
	for _, c := range certs {
		if len(c.UsedBy) > 0 && !c.NotAfter.IsZero() && (first.IsZero() || c.NotAfter.Before(first)) {
			first = c.NotAfter
		}
	}
	if first.IsZero() {
		return ""
	}
	return fmt.Sprintf(" Nothing tells when these files were taken: if after %s, a certificate in use has expired; give the day with --as-of.", first.UTC().Format(time.DateOnly))
}

// maxCollect is how many things a reader is asked to get.
const maxCollect = 6

// collect names the evidence whose absence left questions open, by what they
// would decide: a critical question counts more than many small ones. What one
// command gets is asked for once.
func collect(r *report.Report, traits map[string]Traits) []report.Collect {
	weight := map[string]float64{}
	rules := map[string][]string{}
	var kinds []string
	for _, g := range r.Gaps() {
		if g.Reason != string(bundle.NotCollected) {
			continue
		}
		if !slices.Contains(kinds, g.Evidence) {
			kinds = append(kinds, g.Evidence)
		}
		for _, id := range g.Rules {
			if !slices.Contains(rules[g.Evidence], id) {
				rules[g.Evidence] = append(rules[g.Evidence], id)
				weight[g.Evidence] += severityWeight(traits[id].Gravest)
			}
		}
	}
	slices.SortStableFunc(kinds, func(a, b string) int { return cmp.Or(cmp.Compare(weight[b], weight[a]), cmp.Compare(a, b)) })
	out := []report.Collect{}
	for _, k := range kinds {
		info := bundle.Kind(k).Info()
		i := slices.IndexFunc(out, func(c report.Collect) bool { return c.Command == info.Command })
		switch {
		case i >= 0:
			out[i].What += "; " + info.What
		case len(out) < maxCollect:
			out = append(out, report.Collect{What: info.What, Command: info.Command})
		}
	}
	return out
}

// planes are the states of the control plane and of user traffic, from the
// matrix; never one from the other.
func planes(r *report.Report) (control, user string) {
	control, user = report.PlaneUnknown, report.PlaneUnknown
	m, ok := report.Fact[report.Matrix](r, report.FactMatrix)
	if !ok {
		return control, user
	}
	for _, row := range m.Rows {
		if row.Subject != report.SubjectAll {
			continue
		}
		switch {
		case row.Plane == report.PlaneOfControl && row.Name == report.RowControlPlane:
			control = planeOf(row.State)
		case row.Plane == report.PlaneOfUsers && row.Name == report.RowUserTraffic:
			user = planeOf(row.State)
		}
	}
	return control, user
}

func planeOf(state string) string {
	switch state {
	case report.Alive:
		return report.PlaneUp
	case report.Dead:
		return report.PlaneDown
	case report.PlaneDegraded:
		return report.PlaneDegraded
	}
	return report.PlaneUnknown
}

func gravest(r *analyze.Rule) report.Severity {
	if len(r.Severities) == 0 {
		return report.Info
	}
	return r.Severities[0]
}

// TraitsOf reads the traits of a catalogue.
func TraitsOf(rules []*analyze.Rule) map[string]Traits {
	m := map[string]Traits{}
	for _, r := range rules {
		m[r.ID] = Traits{r.Symptom, r.Latent, gravest(r)}
	}
	return m
}

// graver counts the critical findings behind a headline that is not critical itself.
func graver(f *report.Finding, explained []*report.Finding) (n int) {
	for _, x := range explained {
		if x.Severity == report.Critical && f.Severity != report.Critical {
			n++
		}
	}
	return n
}
