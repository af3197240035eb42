package story

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

func seconds(from, to int64) period { return period{time.Unix(from, 0), time.Unix(to, 0)} }

func drawn(l *lane) string {
	l.tidy()
	var out []string
	for _, s := range l.spans {
		out = append(out, fmt.Sprint(s.From.Unix(), " ", s.state))
	}
	return strings.Join(out, ", ")
}

func painted(spans ...span) *lane {
	l := newLane(report.Subject{}, seconds(100, 200))
	for _, s := range spans {
		l.paint(s)
	}
	return l
}

func TestPaint(t *testing.T) {
	l := painted(span{period: seconds(50, 150), state: report.SpanWorking}, span{period: seconds(120, 130), state: report.SpanDown}, span{period: seconds(190, 180), state: report.SpanDown})
	l.paint(span{period: seconds(110, 170), state: report.SpanFailing}, report.SpanWorking)
	if got, want := drawn(l), "100 working, 110 failing, 120 down, 130 failing, 150 unknown"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A member that was not collected, or whose log has a gap, may have worked.
func TestQuorumNeedsEvidence(t *testing.T) {
	c := &cluster{period: seconds(100, 200)}
	a := painted(span{period: seconds(100, 200), state: report.SpanWorking}, span{period: seconds(140, 200), state: report.SpanDown})
	b := painted(span{period: seconds(100, 120), state: report.SpanWorking}, span{period: seconds(160, 200), state: report.SpanDown})
	if got, want := drawn(c.derive(report.FunctionQuorum, []*lane{a, b}, atLeast(2, 3))), "100 working, 120 unknown, 160 down"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
