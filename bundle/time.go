package bundle

import (
	"math"
	"strconv"
	"time"

	"coldplane/internal/text/msg"
)

// FormatTime writes a moment as every text for people does, e.g.
// "2026-05-12 09:30:00Z".
func FormatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }

// FormatDuration writes a duration in the one unit that says enough of it, e.g.
// "1.5 s", "93 min", "12 days".
func FormatDuration(d time.Duration) string {
	switch {
	case d < 0 && d > math.MinInt64:
		return "-" + FormatDuration(-d)
	case d == 0:
		return "0 s"
	case d < time.Second:
		return strconv.FormatFloat(math.Ceil(d.Seconds()*1000), 'f', -1, 64) + " ms"
	case d < 10*time.Second:
		return msg.Sprintf("%s s", strconv.FormatFloat(d.Round(100*time.Millisecond).Seconds(), 'f', -1, 64))
	case d < 2*time.Minute:
		return msg.Sprintf("%d s", d/time.Second)
	case d < 3*time.Hour:
		return msg.Sprintf("%d min", d/time.Minute)
	case d < 72*time.Hour:
		return msg.Sprintf("%d h", d/time.Hour)
	}
	return msg.Sprintf("%d days", d/(24*time.Hour))
}
