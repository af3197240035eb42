package state

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"coldplane/report"
)

func seconds(from, to int64) Period { return Period{time.Unix(from, 0), time.Unix(to, 0)} }

func drawn(l *Lane) string {
	l.tidy()
	var out []string
	for _, s := range l.Spans {
		out = append(out, fmt.Sprint(s.From.Unix(), " ", s.State))
	}
	return strings.Join(out, ", ")
}

func painted(spans ...Span) *Lane {
	l := newLane(report.Subject{}, seconds(100, 200))
	for _, s := range spans {
		l.paint(s)
	}
	return l
}

func TestPaint(t *testing.T) {
	l := painted(Span{Period: seconds(50, 150), State: report.SpanWorking}, Span{Period: seconds(120, 130), State: report.SpanDown}, Span{Period: seconds(190, 180), State: report.SpanDown})
	l.paint(Span{Period: seconds(110, 170), State: report.SpanFailing}, report.SpanWorking)
	if got, want := drawn(l), "100 working, 110 failing, 120 down, 130 failing, 150 unknown"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A member that was not collected, or whose log has a gap, may have worked.
func TestQuorumNeedsEvidence(t *testing.T) {
	tl := &Timeline{Period: seconds(100, 200)}
	a := painted(Span{Period: seconds(100, 200), State: report.SpanWorking}, Span{Period: seconds(140, 200), State: report.SpanDown})
	b := painted(Span{Period: seconds(100, 120), State: report.SpanWorking}, Span{Period: seconds(160, 200), State: report.SpanDown})
	if got, want := drawn(tl.derive(report.FunctionQuorum, []*Lane{a, b}, atLeast(2, 3))), "100 working, 120 unknown, 160 down"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestZeroLaneIsUnknown(t *testing.T) {
	if got := new(Lane).At(time.Unix(100, 0)).State; got != report.SpanUnknown {
		t.Errorf("its state is %q", got)
	}
}
