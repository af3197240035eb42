package brief

import (
	"slices"
	"strings"

	"coldplane/report"
	"coldplane/report/words"
)

// Lines of a section. Findings at high or above are listed beyond these, up to maxGrave.
const (
	maxCaused  = 5
	maxOthers  = 6
	maxChanges = 3
	maxGrave   = 12
	maxNames   = 3 // nodes of a line
)

// A Section is a list of findings under a heading.
type Section struct {
	Heading string
	Lines   []Line
}

// A Line stands for the findings of one rule that have the same severity.
type Line struct {
	Finding *report.Finding // the first of them
	Text    string
	Note    string // "ended", "and 2 similar"; may be ""
}

// A lister puts each finding in the first section that asks for it.
type lister struct {
	r        *report.Report
	say      *words.Words
	onlyNode string // the node of a report about one, which need not be named again
	listed   map[string]bool
	effects  []string // of the headline, which are no "other" findings even if their section is full
	sections []Section
}

// rest lists what no section has, the most severe first.
func (l *lister) rest(others, well bool) {
	var ids []string
	for _, f := range l.r.Findings {
		if slices.Contains(l.effects, f.ID) {
			continue
		}
		leftToDo := f.Reason == "StaleKubeconfig" && l.r.Verdict.Control == report.PlaneUp // the last step of a renewal
		if f.Severity.AtLeast(report.Medium) || f.Severity == report.Low && (well || leftToDo) {
			ids = append(ids, f.ID)
		}
	}
	heading := l.say.T("Findings")
	if others || len(l.sections) > 0 {
		heading = l.say.T("Other findings")
	}
	l.section(heading, bySeverity(l.r, ids), maxOthers)
}

// newerData names the unused etcd directories that have newer objects. That needs no action if the
// restore was meant, but nobody should have to find it out from a missing object.
func (l *lister) newerData() {
	var ids []string
	for _, f := range l.r.Findings {
		if f.Reason == "NewerDataUnused" {
			ids = append(ids, f.ID)
		}
	}
	if len(l.r.Choices) == 0 { // the options name it
		l.section(l.say.T("Data that etcd does not use"), ids, maxChanges)
	}
}

// changes lists what users did to single objects, the newest first. These findings need no
// action, but they may be what the reader is looking for.
func (l *lister) changes() {
	var found []*report.Finding
	for i := range l.r.Findings {
		if f := &l.r.Findings[i]; f.Severity == report.Info && f.Args.Actor != "" && f.Args.About.Name != "" && f.ObservedAt != nil && !l.listed[f.ID] {
			found = append(found, f)
		}
	}
	if len(found) == 0 {
		return
	}
	slices.SortStableFunc(found, func(a, b *report.Finding) int { return b.ObservedAt.Compare(*a.ObservedAt) })
	l.sections = append(l.sections, l.singly(l.say.T("From the audit log"), found))
}

// singly gives each of the first findings a line of its own.
func (l *lister) singly(heading string, found []*report.Finding) Section {
	s := Section{Heading: heading}
	for _, f := range found[:min(len(found), maxChanges)] {
		s.Lines, l.listed[f.ID] = append(s.Lines, l.line([]*report.Finding{f})), true
	}
	return s
}

// bySeverity orders the IDs of findings, the most severe first.
func bySeverity(r *report.Report, ids []string) []string {
	rank := map[string]int{}
	for _, f := range r.Findings {
		rank[f.ID] = f.Severity.Rank()
	}
	return slices.SortedStableFunc(slices.Values(ids), func(a, b string) int { return rank[b] - rank[a] })
}

func (l *lister) section(heading string, ids []string, limit int) {
	var groups [][]*report.Finding
	for _, id := range ids {
		f := l.r.Find(id)
		if f == nil || l.listed[id] {
			continue
		}
		i := slices.IndexFunc(groups, func(g []*report.Finding) bool {
			return g[0].Rule == f.Rule && g[0].Severity == f.Severity && (g[0].EndedAt == nil) == (f.EndedAt == nil) &&
				(g[0].Component == f.Component || !f.Severity.AtLeast(report.High))
		})
		switch {
		case i >= 0:
			groups[i] = append(groups[i], f)
		case len(groups) < limit, len(groups) < maxGrave && f.Severity.AtLeast(report.High):
			groups = append(groups, []*report.Finding{f})
		default:
			continue
		}
		l.listed[id] = true
	}
	s := Section{Heading: heading}
	for _, g := range groups {
		s.Lines = append(s.Lines, l.line(g))
	}
	if len(s.Lines) > 0 {
		l.sections = append(l.sections, s)
	}
}

func (l *lister) line(group []*report.Finding) Line {
	first := group[0]
	text := report.Sentence(first.Message)
	var nodes, notes []string
	similar := 0
	for _, f := range group {
		if report.Sentence(f.Message) != text {
			similar++
		} else if f.Node != "" && f.Node != l.onlyNode && !slices.Contains(nodes, f.Node) {
			nodes = append(nodes, f.Node)
		}
	}
	if first.EndedAt != nil {
		notes = append(notes, l.say.T("ended"))
	} else if first.Confidence == report.Possible {
		notes = append(notes, l.say.T("possible"))
	}
	if a := first.Args; a.Actor != "" && a.About.Resource != "" && first.Severity != report.Info { // its first sentence names nobody
		if a.About.Name == "" {
			notes = append(notes, l.say.T("written by %s", a.Actor))
		} else {
			notes = append(notes, l.say.T("last changed by %s", a.Actor))
		}
	}
	if similar > 0 {
		notes = append(notes, l.say.T("and %d similar", similar))
	}
	return Line{first, located(names(nodes, l.say), text), strings.Join(notes, ", ")}
}

// Sentence is a finding in one sentence, with its severity, rule and node.
func Sentence(f *report.Finding, say *words.Words) string {
	return strings.ToUpper(say.T(string(f.Severity))) + " " + f.Rule + " " + located(f.Node, report.Sentence(f.Message))
}

func names(list []string, say *words.Words) string {
	if len(list) <= maxNames {
		return strings.Join(list, ", ")
	}
	return strings.Join(list[:maxNames], ", ") + " " + say.T("and %d more", len(list)-maxNames)
}
