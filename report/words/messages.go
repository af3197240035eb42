package words

import (
	"slices"
	"strings"

	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Report returns the report with its sentences in the language, as far as they
// are translated. Evidence stays as it is. The report given is not changed.
func (w *Words) Report(r *report.Report, o report.Options) *report.Report {
	if r = w.translated(r, o); w.inUTC() {
		return r
	}
	return r.MapTexts(w.localize)
}

func (w *Words) translated(r *report.Report, o report.Options) *report.Report {
	if len(w.messages) == 0 {
		return r
	}
	if len(r.Messages) == 0 {
		return w.savedReport(r)
	}
	t := translator{w.messages, map[string]report.Message{}, map[string]string{}, map[string]string{}}
	for _, m := range r.Messages {
		if text, ok := msg.Fill(m.ID, m.Args); ok {
			t.made[text] = m
			t.quotable(text) // a story also quotes the findings of older bundles
		}
	}
	for _, d := range o.Rules { // a finding without steps has its rule's advice
		doc, _ := w.Rule(d.ID, d.Title, d.Why, d.Fix)
		t.done[d.Fix] = doc.Fix
		t.quotable(d.Fix)
	}
	for _, f := range slices.Concat(r.Findings, r.Suppressed) {
		t.quotable(f.Message)
	}
	return r.MapTexts(t.translate)
}

// Text translates a message that a command prints by itself, outside a report.
func (w *Words) Text(text msg.Text) string {
	if len(w.messages) == 0 {
		return text.String()
	}
	t := translator{catalogue: w.messages, made: map[string]report.Message{}, done: map[string]string{}}
	for english, m := range text.Messages() {
		t.made[english] = report.Message(m)
	}
	return t.translate(text.String())
}

// Say translates a text whose arguments are not known: a message that has none, or a
// sentence of a report that was saved without message IDs. An unknown text stays unchanged.
func (w *Words) Say(text string) string {
	if said, ok := msg.Fill(w.messages[text], nil); ok && said != "" {
		return said
	}
	return w.saved(text)
}

// Duration translates a duration in one or more units, such as "2 min 19 s".
func (w *Words) Duration(english string) string {
	var units []string
	for unit := range slices.Chunk(strings.Fields(english), 2) {
		units = append(units, w.Say(strings.Join(unit, " ")))
	}
	return strings.Join(units, " ")
}

// A translator translates the texts of one report.
type translator struct {
	catalogue map[string]string         // by message ID
	made      map[string]report.Message // by English text
	done      map[string]string         // by English text
	whole     map[string]string         // English texts by their first sentence
}

// quotable notes a text whose first sentence others may quote, with or without its full stop.
func (t translator) quotable(text string) {
	first := report.Sentence(text)
	t.whole[first], t.whole[strings.TrimSuffix(first, ".")] = text, text
}

// quoted translates the first sentence of a quotable text. Any other text stays unchanged.
func (t translator) quoted(text string) string {
	whole, ok := t.whole[text]
	if !ok {
		return text
	}
	first := report.Sentence(t.translate(whole))
	if !strings.HasSuffix(text, ".") {
		return strings.TrimSuffix(first, ".")
	}
	return first
}

func (t translator) translate(text string) string {
	if said, ok := t.done[text]; ok {
		return said
	}
	t.done[text] = text // a saved report may hold a message that is its own argument
	m, ok := t.made[text]
	if !ok {
		m.ID = text
	}
	format, ok := t.catalogue[m.ID]
	if !ok {
		if len(m.Args) == 0 || msg.HasWords(m.ID) {
			t.done[text] = t.quoted(text)
			return t.done[text]
		}
		format = m.ID
	}
	args := make([]string, len(m.Args))
	for i, arg := range m.Args {
		args[i] = t.translate(arg)
	}
	if said, ok := msg.Fill(format, args); ok {
		t.done[text] = withParticles(said)
	}
	return t.done[text]
}
