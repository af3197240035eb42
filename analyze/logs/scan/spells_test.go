package scan

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/logs/signature"
)

// An outage's errors are still known after more errors than the scan keeps templates of.
func TestSpellsOutlastLaterErrors(t *testing.T) {
	var log strings.Builder
	start := time.Date(2026, 5, 1, 3, 0, 0, 0, time.UTC)
	line := func(second int, text string) {
		fmt.Fprintf(&log, "E%s       1 main.go:1] %s\n", start.Add(time.Duration(second)*time.Second).Format("0102 15:04:05.000000"), text)
	}
	for _, from := range []int{0, 90} { // it recovers for 30 seconds
		for second := from; second <= from+60; second += 2 {
			line(second, "lease not renewed: connection refused")
		}
	}
	for i := range 3 * maxSpells {
		line(200+i, "other error "+strings.Map(func(r rune) rune { return r - '0' + 'k' }, fmt.Sprint(i)))
	}
	scanner, err := New(signature.Table())
	if err != nil {
		t.Fatal(err)
	}
	r, err := scanner.Scan(t.Context(), strings.NewReader(log.String()), Options{Program: signature.Scheduler, Ref: start.Add(time.Hour), ZoneKnown: true})
	if err != nil || len(r.Spells) < 2 || len(r.Spells) > maxSpells {
		t.Fatalf("%v, %d spells", err, len(r.Spells))
	}
	for i, s := range r.Spells[:2] {
		if !s.First.Equal(start.Add(time.Duration(i)*90*time.Second)) || s.Length() != time.Minute || !strings.Contains(s.Line().Text(), "lease not renewed") {
			t.Errorf("spell %d is %+v: %s", i, s.Streak, s.Line().Text())
		}
	}
}
