package timeline

import (
	"fmt"
	"strings"

	"coldplane/internal/text/gist"
	"coldplane/report"
	"coldplane/report/markdown"
)

var grounds = map[report.Grounds]string{
	report.GroundsNamed:       "A program's own error names it.",
	report.GroundsMeasured:    "The system log or the cluster's own records show it.",
	report.GroundsNecessary:   "The component cannot work with this fault.",
	report.GroundsElimination: "No error names it. It is inferred from the other evidence.",
}

// postMortem is the draft of one, in Markdown. It has no section that only people can fill.
func (s *Story) postMortem() string {
	var b strings.Builder
	o := s.told()
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	line("# Post-mortem: %s\n", markdown.Prose(strings.TrimSuffix(o.Summary, ".")))
	if o.To == nil {
		line("The incident has lasted %s, %s. It had not ended when the input was collected.", s.length(o.From, o.To), s.during(o.From, o.To))
	} else {
		line("The incident lasted %s, from %s.", s.length(o.From, o.To), s.during(o.From, o.To))
	}
	if o.EndedLater {
		line("It may have lasted longer, because the logs break off then.")
	} else if o.Overtaken {
		line("It was not over then, but another incident began.")
	}
	line("This is a draft by coldplane, from the nodes' files alone. Times are in %s.", s.zoneName(o.From))

	if len(o.Impact) > 0 {
		line("\n## Impact\n\n| What | State | From | To | Duration |\n|---|---|---|---|---|")
	}
	for _, x := range o.Impact {
		to := "not ended"
		if x.To != nil {
			to = s.clock(*x.To)
		}
		line("| %s | %s | %s | %s | %s |", cell(x.Subject.String()), cell(string(x.State)), s.clock(x.From), to, s.length(x.From, x.To))
	}

	line("\n## Cause\n")
	var evidence []report.Evidence
	if o.Cause == nil {
		line("The cause was not found.")
	} else {
		line("%s", strings.TrimSpace(markdown.Prose(o.Cause.Text)+" "+grounds[o.Cause.Grounds]))
		evidence = append(evidence, o.Cause.Evidence...)
	}
	if m := o.Repair(); m != nil {
		line("\nThe last step before the recovery, at %s: %s", s.clock(m.Time), markdown.Prose(located(*m)))
	}

	line("\n## Timeline\n\n| Time | Part | Node | What happened |\n|---|---|---|---|")
	for _, m := range o.Story {
		line("| %s | %s | %s | %s |", s.clock(m.Time), cell(string(m.Part)), cell(m.Node), cell(m.Text))
		if m.Evidence != nil {
			evidence = append(evidence, *m.Evidence)
		}
	}

	cited := map[string]bool{}
	for _, e := range evidence {
		if len(cited) == 0 {
			line("\n## Evidence\n")
		}
		e.Offset = 0 // the line is enough for a reader
		if place := e.Place(); !cited[place] && e.Excerpt != "" {
			line("- %s: %s", markdown.Code(place, 0), markdown.Code(gist.Of(e.Excerpt), 0))
		} else if !cited[place] {
			line("- %s", markdown.Code(place, 0))
		}
		cited[e.Place()] = true
	}

	if len(o.Unknown) > 0 {
		line("\n## What is not known\n")
	}
	for _, text := range o.Unknown {
		line("- %s", markdown.Prose(text))
	}
	if earlier := s.Incidents[:len(s.Incidents)-1]; len(earlier) > 0 {
		line("\n## Earlier incidents\n")
		for _, x := range earlier {
			line("- %s: %s", s.during(x.From, x.To), markdown.Prose(x.Summary))
		}
	}
	return b.String()
}

// pipes keeps a text in its cell. A pipe ends one even in a code span, and parsers disagree about \\|.
var pipes = strings.NewReplacer(`\|`, `\ \|`, `|`, `\|`)

func cell(s string) string { return pipes.Replace(markdown.Prose(s)) }
