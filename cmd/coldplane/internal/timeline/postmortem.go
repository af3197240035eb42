package timeline

import (
	"fmt"
	"strings"

	"coldplane/internal/text/gist"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/markdown"
)

// postMortem is the draft of one, in Markdown. It has no section that only people can fill.
func (s *Story) postMortem() string {
	var b strings.Builder
	o := s.told()
	line := func(format string, args ...any) { fmt.Fprintf(&b, format+"\n", args...) }
	tell := func(t msg.Text) { line("%s", s.say(t)) }
	heading := func(t msg.Text) { line("\n## %s\n", s.say(t)) }
	label := func(english string) string { return cell(s.words().T(english)) }
	line("# %s\n", s.say(msg.Sprintf("Post-mortem: %s", markdown.Prose(strings.TrimSuffix(o.Summary, ".")))))
	if o.To == nil {
		tell(msg.Sprintf("The incident has lasted %s, %s. It had not ended when the input was collected.", s.length(o.From, o.To), s.during(o.From, o.To)))
	} else {
		tell(msg.Sprintf("The incident lasted %s, from %s.", s.length(o.From, o.To), s.during(o.From, o.To)))
	}
	if o.EndedLater {
		tell(msg.Sprintf("It may have lasted longer, because the logs break off then."))
	} else if o.Overtaken {
		tell(msg.Sprintf("It was not over then, but another incident began."))
	}
	tell(msg.Sprintf("This is a draft by coldplane, from the nodes' files alone. Times are in %s.", s.zoneName(o.From)))

	if len(o.Impact) > 0 {
		heading(msg.Text("Impact"))
		tell(msg.Text("| What | State | From | To | Duration |"))
		line("|---|---|---|---|---|")
	}
	for _, x := range o.Impact {
		to := s.say(msg.Text("not ended"))
		if x.To != nil {
			to = s.clock(*x.To)
		}
		line("| %s | %s | %s | %s | %s |", cell(s.subject(x.Subject)), label(string(x.State)), s.clock(x.From), to, s.say(s.length(x.From, x.To)))
	}

	heading(msg.Text("Cause"))
	var evidence []report.Evidence
	if o.Cause == nil {
		tell(msg.Sprintf("The cause was not found."))
	} else {
		line("%s", strings.TrimSpace(markdown.Prose(o.Cause.Text)+" "+s.words().Grounds(o.Cause.Grounds)))
		evidence = append(evidence, o.Cause.Evidence...)
	}
	if m := o.Repair(); m != nil {
		line("")
		tell(msg.Sprintf("The last step before the recovery, at %s: %s", s.clock(m.Time), markdown.Prose(located(*m))))
	}

	heading(msg.Text("Timeline"))
	tell(msg.Text("| Time | Part | Node | What happened |"))
	line("|---|---|---|---|")
	for _, m := range o.Story {
		line("| %s | %s | %s | %s |", s.clock(m.Time), label(string(m.Part)), cell(m.Node), cell(m.Text))
		if m.Evidence != nil {
			evidence = append(evidence, *m.Evidence)
		}
	}

	cited := map[string]bool{}
	for _, e := range evidence {
		if len(cited) == 0 {
			heading(msg.Text("Evidence"))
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
		heading(msg.Text("What is not known"))
	}
	for _, text := range o.Unknown {
		line("- %s", markdown.Prose(text))
	}
	if earlier := s.Incidents[:len(s.Incidents)-1]; len(earlier) > 0 {
		heading(msg.Text("Earlier incidents"))
		for _, x := range earlier {
			line("- %s: %s", s.say(s.during(x.From, x.To)), markdown.Prose(x.Summary))
		}
	}
	return b.String()
}

// pipes keeps a text in its cell. A pipe ends one even in a code span, and parsers disagree about \\|.
var pipes = strings.NewReplacer(`\|`, `\ \|`, `|`, `\|`)

func cell(s string) string { return pipes.Replace(markdown.Prose(s)) }
