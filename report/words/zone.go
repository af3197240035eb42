package words

import (
	"cmp"
	"strings"
	"time"

	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

// In returns the same words with times in a zone. nil is UTC.
func (w *Words) In(zone *time.Location) *Words {
	in := *w
	in.zone = zone
	return &in
}

// Local returns a time in the zone.
func (w *Words) Local(t time.Time) time.Time { return t.In(cmp.Or(w.zone, time.UTC)) }

// Zone is the abbreviation of the zone at a time, or else its offset.
func (w *Words) Zone(t time.Time) string {
	if name, _ := w.Local(t).Zone(); name != "" && !strings.ContainsAny(name, "+-") {
		return name
	}
	return w.Local(t).Format("UTC-07:00")
}

// Time writes a date and a time with the zone.
func (w *Words) Time(t time.Time) string {
	if w.inUTC() {
		return bundle.FormatTime(t)
	}
	return w.Local(t).Format(time.DateTime) + " " + w.Zone(t)
}

func (w *Words) inUTC() bool { return w.zone == nil || w.zone == time.UTC }

// ownTime finds what bundle.FormatTime wrote into a sentence.
var ownTime = lazyregexp.New(`\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ`)

func (w *Words) localize(text string) string {
	for _, written := range ownTime.FindAllString(text, -1) {
		if t, err := time.Parse(time.DateTime+"Z", written); err == nil {
			text = strings.Replace(text, written, w.Time(t), 1)
		}
	}
	return text
}
