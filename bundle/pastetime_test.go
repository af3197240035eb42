package bundle

import (
	"testing"
	"time"
)

func TestMayFollow(t *testing.T) {
	seoul := time.FixedZone("", 9*60*60)
	collected := time.Date(2027, 1, 1, 10, 0, 0, 0, seoul)
	for earlier, later := range map[string]string{
		"Fri Jan  1 01:59:00 CET 2027\n":     "Thu Dec 31 20:01:00 EST 2026\n",
		"2027. 01. 01. (금) 09:59:00 KST":     "2026/12/31 22:01:00 -03",
		"2027-01-01 09:59:00 WARN":           "Fri Jan  1 00:00:00 CST 2027\n",
		"no time":                            "at 03:00:00",
		"2027-01-01T00:59:00.5Z":             "2027-01-01T01:01:00.5Z",
		"2026-12-31T19:59:00-05:00":          "2026-12-31 20:01:00 -0500",
		"2027-01-01 09:59:00":                "2027-01-01 10:01:00",
		"Jan  1 09:59:00 cp1 etcd":           "Jan 01 10:01:00 cp1 etcd",
		"E1231 23:00:00.000001 2030 a.go:1]": "E0102 09:00:00.000001 1 a.go:1]",
		"Fri Jan  1 09:00:00 AM KST 2027\n":  "Fri Jan  1 09:00:00 PM KST 2027\n",
		"Sun Feb  1 01:00:00 UTC 2026\n":     "Fri Jan  1 01:01:00 UTC 2027\n",
	} {
		if mayFollow(earlier, collected, seoul) || !mayFollow(earlier+"\n"+later, collected, seoul) {
			t.Errorf("only the second may follow the collection: %q, %q", earlier, later)
		}
	}
}
