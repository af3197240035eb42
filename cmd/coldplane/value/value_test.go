package value

import (
	"testing"
	"time"
)

// check runs a parser over inputs that it must accept, and over inputs that it must reject.
func check[T comparable](t *testing.T, parse func(string) (T, bool), good map[string]T, bad ...string) {
	t.Helper()
	for s, want := range good {
		if got, ok := parse(s); !ok || got != want {
			t.Errorf("%q: got %v, %v; want %v", s, got, ok, want)
		}
	}
	for _, s := range append(bad, "", " ", "nonsense") {
		if got, ok := parse(s); ok {
			t.Errorf("%q is accepted as %v", s, got)
		}
	}
}

func TestTime(t *testing.T) {
	at := time.Date(2026, 5, 12, 9, 30, 0, 0, time.UTC)
	good := map[string]time.Time{"2026-05-12": at.Truncate(day), "2026-05-12T09:30:01.5Z": at.Add(1500 * time.Millisecond), "Now": at.Add(day)}
	for _, s := range []string{
		"2026-05-12T09:30:00Z", "2026-05-12 09:30:00", "2026-05-12 09:30", "2026-05-12T09:30", " 2026-05-12 9:30 ", "2026-05-12t09:30z",
		"2026-05-12T18:30:00+0900", "2026-05-12T18:30+09:00", "2026-05-12 18:30 +09", "2026-05-12 04:00-0530", "2026-05-12 09:30 UTC", "2026-05-12 09:30:00 +0000 UTC",
	} {
		good[s] = at
	}
	check(t, func(s string) (time.Time, bool) { return Time(s, at.Add(day)) }, good,
		"2026-05-12 25:30", "2026-02-30", "09:30", "2026-05-12-09", "2026-05-12 09:30 KST", "05/12/2026", "2h")
	if _, ok := Time("now", time.Time{}); ok {
		t.Error("now is accepted without a clock")
	}
}

func TestDuration(t *testing.T) {
	check(t, Duration, map[string]time.Duration{
		"90s": 90 * time.Second, "24h0m0s": day, "500ms": 500 * time.Millisecond, "-1h": -time.Hour, "0": 0, "2d": 2 * day, "2D": 2 * day, "1.5d": 36 * time.Hour,
		"1d12h": 36 * time.Hour, "1w": 7 * day, "30min": 30 * time.Minute, "2 days 3 hours": 51 * time.Hour,
	}, "2", "d", "2y", "1d5", "1d5ms", "999999999d", "2026-05-12")
}

func TestSize(t *testing.T) {
	check(t, Size, map[string]int64{
		"1000": 1000, "0": 0, "-1": -1, "0x100": 256, "20M": 20e6, "20mb": 20e6, "20Mi": 20 << 20, "20 MiB": 20 << 20, "1.5GiB": 3 << 29, "512B": 512, "1.1k": 1100,
	}, "M", "-1M", "20X", "20M5", "99999999TiB")
}

func TestVersion(t *testing.T) {
	check(t, Version, map[string]string{
		"1.36": "v1.36.0", "1.36.x": "v1.36.0", "V1.36.*": "v1.36.0", "v1.36.2": "v1.36.2", "1.36.2+k3s1": "v1.36.2+k3s1",
	}, "1", "1.x", "2.0", "1.36.y")
}

func TestChoice(t *testing.T) {
	check(t, func(s string) (string, bool) { return Choice(s, []string{"json", "markdown"}) },
		map[string]string{"json": "json", "JSON": "json", "md": "markdown", " MD": "markdown"}, "yml", "js")
	check(t, func(s string) (string, bool) { return Language(s, []string{"en", "ko"}) },
		map[string]string{"KO": "ko", "ko-KR": "ko", "en_US.UTF-8": "en"}, "fr_FR", "-")
}
