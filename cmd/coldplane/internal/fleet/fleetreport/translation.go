package fleetreport

import (
	"strings"

	"coldplane/cmd/coldplane/internal/fleet"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/words"
)

// A Translation is the language of the text and the page. The fields of a Summary stay
// English for the other formats. Nil is English.
type Translation struct {
	Options report.Options    // Lang, and the Rules
	said    map[string]string // the headlines, blockers and rule titles of the reports, by their English
}

// Learn notes what a summary quotes of a record that has a report.
func (t *Translation) Learn(rec fleet.Record) {
	say := t.words()
	english := rec.Report
	if rec.Report = say.Report(english, t.Options); rec.Report == english {
		return
	}
	if t.said == nil {
		t.said = map[string]string{}
	}
	_, before := headline(english)
	if _, after := headline(rec.Report); after != before {
		t.said[before.String()] = say.Text(after)
	}
	if english.Plan != nil {
		t.said[whyBlocked(english).String()] = say.Text(whyBlocked(rec.Report))
	}
	for _, f := range english.Findings {
		doc, _ := say.Rule(f.Rule, f.Title, "", "")
		t.said[short(f.Title)] = short(doc.Title)
	}
}

func (t *Translation) words() *words.Words {
	if t == nil {
		return words.For("")
	}
	return words.For(t.Options.Lang)
}

func (t *Translation) say(text msg.Text) string { return t.words().Text(text) }

// quote translates a field of the summary.
func (t *Translation) quote(english string) string {
	if t != nil && t.said[english] != "" {
		return t.said[english]
	}
	return t.say(msg.Plain(english))
}

// label says a severity or a result as the report of a cluster does.
func (t *Translation) label(word string) string { return strings.ToUpper(t.words().T(word)) }
