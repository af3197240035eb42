package value

import (
	"testing"
	"time"
)

func TestRange(t *testing.T) {
	reference := time.Date(2026, 5, 12, 3, 27, 0, 0, time.UTC)
	for _, c := range [][3]string{
		{"03:24", "03:30", "12 03:24:00, 12 03:30:00"},
		{"3:24:05", "09:00", "12 03:24:05, 12 09:00:00"},
		{"23:50", "00:10 UTC", "11 23:50:00, 12 00:10:00"},
		{"12:24+09:00", "1m", "12 03:24:00, 12 03:26:00"},
		{"2026-05-01 08:00", "09:00", "01 08:00:00, 01 09:00:00"},
		{"08:00", "2026-05-01 09:00", "01 08:00:00, 01 09:00:00"},
		{"2d", "03:00", "10 03:27:00, 12 03:00:00"},
	} {
		since, _ := ParseMoment(c[0], reference)
		until, _ := ParseMoment(c[1], reference)
		if from, to := Range(&since, &until, reference); from.Format("02 15:04:05, ")+to.Format("02 15:04:05") != c[2] {
			t.Errorf("%q: %s to %s", c, from, to)
		}
	}
	for _, s := range []string{"25:00", "03:60", "3", "03:", ""} {
		if _, ok := ParseMoment(s, reference); ok {
			t.Errorf("%q is accepted", s)
		}
	}
}
