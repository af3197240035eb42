package value

import (
	"testing"
	"time"
)

func TestMomentsInAZone(t *testing.T) {
	reference := time.Date(2026, 3, 29, 12, 0, 0, 0, time.UTC) // Berlin's clocks went forward that night
	for _, c := range []struct{ zone, moment, want string }{
		{"Asia/Seoul", "20:07", "2026-03-29 11:07"},
		{"america/new_york", "2026-01-31 08:00", "2026-01-31 13:00"},
		{"Europe/Berlin", "01:30", "2026-03-29 00:30"},
		{"Europe/Berlin", "03:30", "2026-03-29 01:30"},
		{"Europe/Berlin", "03:30 UTC", "2026-03-29 03:30"},
		{"+05:30", "2026-03-29", "2026-03-28 18:30"},
		{"UTC-3", "23:00", "2026-03-29 02:00"},
		{"+09:00", "2h", "2026-03-29 10:00"},
	} {
		zone, ok := Zone(c.zone)
		if !ok {
			t.Errorf("%s is no zone", c.zone)
			continue
		}
		m, ok := ParseMomentIn(c.moment, reference, zone)
		if got := m.At(reference).Format("2006-01-02 15:04"); !ok || got != c.want {
			t.Errorf("%s in %s is %s, want %s", c.moment, c.zone, got, c.want)
		}
	}
	for _, s := range []string{"", "Mars", "+25", "../etc/passwd"} {
		if _, ok := Zone(s); ok {
			t.Errorf("%q is a zone", s)
		}
	}
}
