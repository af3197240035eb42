package value

import (
	"bytes"
	"strings"
	"time"
	_ "time/tzdata" // Windows and small container images have no database of time zones

	"coldplane/internal/text/lazyregexp"
)

var offsetSyntax = lazyregexp.New(`^(?:UTC|GMT)?([+-])(\d\d?)(?::?([0-5]\d))?$`)

// Zone parses a time zone: "UTC", "local", an IANA name such as "Asia/Seoul", or an offset such as "+09:00".
func Zone(s string) (*time.Location, bool) {
	s = strings.TrimSpace(s)
	switch upper := strings.ToUpper(s); upper {
	case "UTC", "GMT", "Z":
		return time.UTC, true
	case "LOCAL":
		return time.Local, true
	case "":
		return nil, false
	default:
		if m := offsetSyntax.FindStringSubmatch(upper); m != nil {
			offset, _ := time.ParseDuration(m[1] + m[2] + "h0" + m[3] + "m") // digits
			return time.FixedZone("", int(offset/time.Second)), offset.Abs() <= 14*time.Hour
		}
	}
	zone, err := time.LoadLocation(s)
	if err != nil {
		zone, err = time.LoadLocation(string(wordStart.ReplaceAllFunc([]byte(strings.ToLower(s)), bytes.ToUpper)))
	}
	return zone, err == nil
}

var wordStart = lazyregexp.New(`(?:^|[/_])[a-z]`)
