package timeline

import (
	"cmp"

	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/report/words"
)

// Translate has text and Markdown written in a language. english is the report of the events, and translated the same in that language.
// The events stay English, because repeats are found by their text.
func (t *Timeline) Translate(lang string, english, translated *report.Report) {
	var texts []string
	english.MapTexts(func(s string) string { texts = append(texts, s); return s })
	t.lang, t.said = lang, map[string]string{}
	translated.MapTexts(func(s string) string { t.said[texts[0]], texts = s, texts[1:]; return s })
	for _, o := range english.Incidents() {
		if o.Cause != nil {
			t.said[o.Summary+" "+o.Cause.Text] = t.translated(o.Summary) + " " + t.translated(o.Cause.Text)
		}
	}
}

func (t *Timeline) translated(text string) string { return cmp.Or(t.said[text], text) }

func (t *Timeline) words() *words.Words { return words.For(t.lang).In(t.zone) }

func (t *Timeline) say(text msg.Text) string { return t.words().Text(text) }
