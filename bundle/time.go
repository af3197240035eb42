package bundle

import (
	"time"

	"coldplane/internal/text/msg"
)

// FormatTime writes a moment as every text for people does, e.g.
// "2026-05-12 09:30:00Z".
func FormatTime(t time.Time) string { return t.UTC().Format("2006-01-02 15:04:05Z") }

// FormatDuration writes a duration in the one unit that says enough of it, e.g.
// "1.5 s", "93 min", "12 days".
func FormatDuration(d time.Duration) string { return msg.Duration(d).String() }
