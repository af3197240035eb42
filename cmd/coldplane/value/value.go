// Package value parses what users type in flags and in the configuration file. There is
// one parser for each kind of value. Each ignores case and surrounding space.
package value

import (
	"math"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/text/lazyregexp"
)

var timeSyntax = lazyregexp.New(`^(\d{4}-\d\d-\d\d)(?:(?:T| +)(\d\d?:\d\d)(:\d\d(?:[.,]\d+)?)?)? *(Z|[+-]\d\d(?::?\d\d)?)? *(?:UTC|GMT)?$`)

// Time parses a date with an optional time and zone, such as "2026-05-12 09:30" or
// RFC 3339. Without a zone it is UTC. "now" is accepted unless now is zero.
func Time(s string, now time.Time) (time.Time, bool) { return TimeIn(s, now, time.UTC) }

// TimeIn is Time for a reader in another zone. The result is in UTC.
func TimeIn(s string, now time.Time, in *time.Location) (time.Time, bool) {
	s = strings.ToUpper(strings.TrimSpace(s))
	if s == "NOW" {
		return now.UTC(), !now.IsZero()
	}
	m := timeSyntax.FindStringSubmatch(s)
	if m == nil {
		return time.Time{}, false
	}
	date, clock, seconds, zone := m[1], m[2], m[3], strings.ReplaceAll(m[4], ":", "")
	if clock == "" {
		if len(zone) > 1 { // "2026-05-12-09" more likely means an hour than an offset
			return time.Time{}, false
		}
		clock = "00:00"
	}
	if seconds == "" {
		seconds = ":00"
	}
	if !hasZone(s) {
		t, err := time.ParseInLocation(time.DateTime, date+" "+clock+seconds, in)
		return t.UTC(), err == nil
	}
	switch len(zone) {
	case 0:
		zone = "Z"
	case len("+09"):
		zone += "00"
	}
	t, err := time.Parse("2006-01-02 15:04:05Z0700", date+" "+clock+seconds+zone)
	return t.UTC(), err == nil
}

// hasZone reports whether a time in timeSyntax names its zone.
func hasZone(s string) bool {
	return timeSyntax.FindStringSubmatch(s)[4] != "" || strings.HasSuffix(s, "UTC") || strings.HasSuffix(s, "GMT")
}

const day = 24 * time.Hour

var (
	quantity = lazyregexp.New(`^(\d+(?:\.\d+)?) *([a-z]*) *`)

	timeUnits = map[string]time.Duration{
		"s": time.Second, "sec": time.Second, "second": time.Second, "m": time.Minute, "min": time.Minute, "minute": time.Minute,
		"h": time.Hour, "hr": time.Hour, "hour": time.Hour, "d": day, "day": day, "w": 7 * day, "week": 7 * day,
	}
)

// Duration parses what time.ParseDuration does, and also days, weeks and spelled-out
// units: "2d", "1d12h", "30 minutes".
func Duration(s string) (time.Duration, bool) {
	s = strings.ToLower(strings.TrimSpace(s))
	if d, err := time.ParseDuration(s); err == nil || s == "" {
		return d, err == nil
	}
	var sum float64
	for s != "" {
		m := quantity.FindStringSubmatch(s)
		if m == nil {
			return 0, false
		}
		name := m[2]
		if len(name) > len("ms") {
			name = strings.TrimSuffix(name, "s")
		}
		n, err := strconv.ParseFloat(m[1], 64)
		if sum += n * float64(timeUnits[name]); err != nil || timeUnits[name] == 0 || sum >= math.MaxInt64 {
			return 0, false
		}
		s = s[len(m[0]):]
	}
	return time.Duration(sum), true
}

var sizeUnits = map[string]float64{"": 1, "k": 1e3, "m": 1e6, "g": 1e9, "t": 1e12, "ki": 1 << 10, "mi": 1 << 20, "gi": 1 << 30, "ti": 1 << 40}

// Size parses a number of bytes. As in Kubernetes, 20M and 20MB are decimal, and 20Mi
// and 20MiB are binary. Only a plain integer can be negative.
func Size(s string) (int64, bool) {
	s = strings.ToLower(strings.TrimSpace(s))
	for _, base := range []int{10, 0} { // 0 is for 0x100 and 1_000
		if n, err := strconv.ParseInt(s, base, 64); err == nil {
			return n, true
		}
	}
	m := quantity.FindStringSubmatch(s)
	if m == nil || m[0] != s {
		return 0, false
	}
	n, err := strconv.ParseFloat(m[1], 64)
	unit := sizeUnits[strings.TrimSuffix(m[2], "b")]
	if err != nil || unit == 0 || n*unit > MaxSize {
		return 0, false
	}
	return int64(math.Round(n * unit)), true
}

// MaxSize is the largest size with a unit. It leaves room to add to one.
const MaxSize = 1 << 62

var versionSyntax = lazyregexp.New(`^[vV]?(1\.\d+)(?:(\.\d+)|\.[xX*])?([-+].*)?$`)

// Version parses a Kubernetes version such as 1.36 or v1.36.x, and returns "v1.36.0".
func Version(s string) (string, bool) {
	m := versionSyntax.FindStringSubmatch(strings.TrimSpace(s))
	if m == nil {
		return "", false
	}
	if m[2] == "" {
		m[2] = ".0"
	}
	return "v" + m[1] + m[2] + m[3], true
}

// aliases apply only where the name they stand for is a choice.
var aliases = map[string]string{"md": "markdown", "yml": "yaml", "txt": "text", "htm": "html", "gz": "gzip", "zst": "zstd"}

// Choice returns the one of the lower-case choices that s means.
func Choice(s string, choices []string) (string, bool) {
	s = strings.ToLower(strings.TrimSpace(s))
	for _, name := range []string{s, aliases[s]} {
		if slices.Contains(choices, name) {
			return name, true
		}
	}
	return "", false
}

// Language is Choice for a language code or a locale: ko, ko-KR, ko_KR.UTF-8.
func Language(s string, languages []string) (string, bool) {
	if i := strings.IndexAny(s, "-_."); i >= 0 {
		s = s[:i]
	}
	return Choice(s, languages)
}
