package bundle

import (
	"cmp"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/internal/text/inputname"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/zonename"
)

// westernmost is the offset from UTC, in seconds, that makes a local time the latest.
const westernmost = -12 * 60 * 60

// timestamp matches a time of day with what it has of a date and a zone.
var timestamp = lazyregexp.New(`\b(?:(\d{4}[-/.] ?\d\d[-/.] ?\d\d)(?:\. \(.\))?[T ]|([A-Z][a-z]{2} +\d\d?) |[IWEF](\d{4}) )?` +
	`(\d\d:\d\d:\d\d)(?:\.\d+)?( [AP]M)?(?: ?(Z|UTC|MSK|WIB|[A-Z]{2,3}T|[+-]\d\d(?::?\d\d)?)\b)?(?: (20\d\d)\s)?`)

// zoneOf reads an abbreviation or an offset. In a zone that it does not know, a time is as late as it can be.
func zoneOf(name string) *time.Location {
	if offset, ok := zonename.Offset(name); ok {
		return time.FixedZone(name, int(offset.Seconds()))
	}
	offset := westernmost
	for _, layout := range []string{"Z07:00", "-0700", "-07"} {
		if t, err := time.Parse(layout, name); err == nil {
			_, offset = t.Zone()
		}
	}
	return time.FixedZone(name, offset)
}

var dateSeparators = strings.NewReplacer(" ", "", ".", "-", "/", "-")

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
		if zone != "" {
			in = zoneOf(zone)
		}
		at, err := time.ParseInLocation(layout, dateSeparators.Replace(iso)+syslog+klog+" "+clock+meridiem, in)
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

// IsOlder reports a terminal that was put beside the node's bundle, and whose clock shows a time before the collection.
func (n *Node) IsOlder(origin string) bool { return slices.Contains(n.older, origin) }

// typedAt finds the output of the command date, or a prompt with the date. Other times, such as those of a log, may be much older than the terminal that shows them.
var typedAt = lazyregexp.New(`(?m)[#$] date\b.*\n.*\d\d:\d\d:\d\d|^\[[\d :-]{19}\] \S+@\S+[#$] `)

// measuredOutput finds what etcdctl and crictl print, which the collector asks for too.
var measuredOutput = lazyregexp.New(`(?m)^CONTAINER(?: ID)? +IMAGE|^\| +(?:ENDPOINT|ID) +\||, (?:un)?started, |^\S+ is (?:un)?healthy: |^memberID:\d`)

// date compares a pasted text with the bundles that it may belong to: that of its owner, or else all.
func (s *sorter) date(a *attachment, owner *collection) {
	if a.class != classLog || len(a.text) >= maxCompared {
		return
	}
	bundles := s.where(func(c *collection) bool { return c == cmp.Or(owner, c) })
	first := slices.MinFunc(bundles, func(x, y *collection) int { return x.at.Compare(y.at) })
	a.newer = mayFollow(string(a.text), first.at, cmp.Or(first.zone, time.UTC))
	a.older = !a.newer && typedAt.Match(a.text)
	a.measured = measuredOutput.Match(a.text) && !slices.ContainsFunc(bundles, func(c *collection) bool { return !c.measured() })
}

// relate tells a node how old an attachment is, and tells the user what follows from that.
func (s *sorter) relate(a *attachment, n *Node, origin string) {
	if a.newer {
		n.newer = append(n.newer, origin)
	} else if a.older {
		n.older = append(n.older, origin)
	}
	switch name := inputname.InSentence(a.label); {
	case a.measured && a.newer:
		s.in.expect(a.name, "the bundles have their own measurements")
	case a.measured:
		n.outdated = append(n.outdated, origin)
		s.note(msg.Sprintf("Only the errors in %s were used, because the bundles have their own measurements and nothing shows that it is newer.", name))
	case a.older:
		s.note(msg.Sprintf("%s is older than the bundles, which show the state after it.", name))
	default:
		s.in.expectFile(found{name: a.name, class: a.class, at: a.at})
	}
}
