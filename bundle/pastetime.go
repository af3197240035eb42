package bundle

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/text/lazyregexp"
)

// westernmost is the offset from UTC, in seconds, that makes a local time the latest.
const westernmost = -12 * 60 * 60

// timestamp matches a time of day with what it has of a date and a zone.
var timestamp = lazyregexp.New(`\b(?:(\d{4}-\d\d-\d\d)[T ]|([A-Z][a-z]{2} +\d\d?) |[IWEF](\d{4}) )?(\d\d:\d\d:\d\d)(?:\.\d+)?( [AP]M)?(Z| UTC| GMT| ?[+-]\d\d:?\d\d)?(?:(?: [A-Z]{3,5})? (20\d\d)\s)?`)

// mayFollow reports whether a text has a time after a moment, or a time without a date. A time without a zone is local.
// One without a year is from the year that puts it closest to the moment.
func mayFollow(text string, moment time.Time, local *time.Location) bool {
	return slices.ContainsFunc(timestamp.FindAllStringSubmatch(text, -1), func(m []string) bool {
		iso, syslog, klog, clock, meridiem, zone, year := m[1], m[2], m[3], m[4], m[5], m[6], m[7]
		layout, in := "2006-01-02 15:04:05", local
		if syslog != "" {
			layout = "Jan _2 15:04:05"
		} else if klog != "" {
			layout = "0102 15:04:05"
		}
		if meridiem != "" {
			layout += " PM"
		}
		if offset, err := time.Parse("-0700", strings.ReplaceAll(strings.TrimSpace(zone), ":", "")); err == nil {
			_, seconds := offset.Zone()
			in = time.FixedZone("", seconds)
		} else if zone != "" {
			in = time.UTC
		}
		at, err := time.ParseInLocation(layout, iso+syslog+klog+" "+clock+meridiem, in)
		if err != nil || moment.IsZero() {
			return true
		} else if iso != "" {
			return at.After(moment)
		}
		if y, err := strconv.Atoi(year); err == nil && syslog != "" { // as date prints it
			return at.AddDate(y, 0, 0).After(moment)
		}
		return slices.ContainsFunc([]int{-1, 0, 1}, func(years int) bool {
			t := at.AddDate(moment.Year()+years, 0, 0)
			return t.After(moment) && t.Before(moment.AddDate(0, 6, 0))
		})
	})
}

// MayBeNewer reports a text that was put beside the node's bundle, and that has a time which may be later than the collection.
func (n *Node) MayBeNewer(origin string) bool { return slices.Contains(n.newer, origin) }
