package logline

import (
	"bytes"
	"time"
)

// zoneMinutes are the abbreviations with one common meaning. CST and IST have several.
var zoneMinutes = map[string]time.Duration{
	"UTC": 0, "GMT": 0, "WET": 0, "WEST": 60, "BST": 60, "CET": 60, "WAT": 60, "CEST": 120, "EET": 120, "SAST": 120, "CAT": 120, "EEST": 180, "MSK": 180, "EAT": 180, "IDT": 180,
	"PKT": 300, "WIB": 420, "HKT": 480, "AWST": 480, "JST": 540, "KST": 540, "ACST": 570, "AEST": 600, "ACDT": 630, "AEDT": 660, "NZST": 720, "NZDT": 780,
	"ADT": -180, "AST": -240, "EDT": -240, "EST": -300, "CDT": -300, "MDT": -360, "MST": -420, "PDT": -420, "PST": -480, "AKDT": -480, "AKST": -540, "HST": -600,
}

// ZoneNamed returns the offset from UTC of a zone as systemd prints it: "CET" or "+08".
func ZoneNamed(name []byte) (offset time.Duration, ok bool) {
	if offset, n := zone(name); n > 0 && n == len(name) {
		return offset, true
	}
	minutes, ok := zoneMinutes[string(name)]
	return minutes * time.Minute, ok
}

// rareStamp reads the time of journalctl's short-full, with-unit and short-unix, and returns the number
// of bytes read, 0 if there is none.
func rareStamp(b []byte) (Stamp, int) {
	const weekday, unix = len("Mon "), len("1772445600.000000")
	switch {
	case len(b) < 28:
	case b[3] == ' ' && b[8] == '-' && b[23] == ' ':
		s, n := stamp(b[weekday:])
		if n == 0 {
			break
		}
		name, _, _ := bytes.Cut(b[24:], []byte(" "))
		offset, ok := ZoneNamed(name)
		s.Time, s.Zoned = s.Time.Add(-offset), ok
		return s, 24 + len(name)
	case b[0] == '1' && b[10] == '.' && b[unix] == ' ':
		if seconds, micros := digits(b, 10), digits(b[11:], 6); seconds > 0 && micros >= 0 {
			return Micros(int64(seconds)*1e6 + int64(micros)), unix
		}
	}
	return Stamp{}, 0
}

// monotonic reads "[  812.120011] host ident[pid]: " of short-monotonic. dmesg's lines have no host.
func (l *Line) monotonic(b []byte) ([]byte, bool) {
	end := bytes.Index(b[:min(len(b), 20)], []byte("] "))
	if end < 9 || b[end-7] != '.' || digits(b[end-6:], 6) < 0 {
		return nil, false
	}
	host, rest, _ := bytes.Cut(b[end+2:], []byte(" "))
	if bytes.HasSuffix(host, []byte(":")) {
		return nil, false
	}
	if bytes.HasPrefix(rest, []byte("kernel: ")) {
		return l.ident(rest)
	}
	return l.identOnly(rest)
}
