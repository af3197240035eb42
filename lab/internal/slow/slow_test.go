package slow

import (
	"regexp"
	"testing"
	"time"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
)

func TestPlanHasEachKindFiveTimes(t *testing.T) {
	kinds, ways := map[string]int{}, map[way]bool{}
	for _, s := range plan(series.Settings{Seed: 7, Count: 20, MaxDelay: time.Minute, Only: regexp.MustCompile("")}) {
		for _, st := range s.Steps {
			kinds[st.way.kind()]++
			ways[st.way] = true
		}
	}
	for kind := range reasons {
		if kinds[kind] != 5 || len(ways) != 9 {
			t.Errorf("%s comes %d times among %v", kind, kinds[kind], ways)
		}
	}
}

func TestJudge(t *testing.T) {
	for _, c := range []struct {
		way                         way
		kind, reason, node, message string
		want                        Outcome
	}{
		{"disk_iops", "fault", "SlowDisk", "cp2", "/dev/loop1 is slow.", Named},
		{"disk_iops", "fault", "SlowDisk", "cp2", "/dev/loop12 is slow.", Wrong},
		{"disk_iops", "fault", "SlowDisk", "cp1", "/dev/loop1 is slow.", Wrong},
		{"disk_iops", "fault", "CPUStarved", "cp2", "/dev/loop1 waits.", Wrong},
		{"disk_iops", "risk", "SlowDisk", "cp2", "/dev/loop1 is slow.", NotFound},
		{control, "fault", "SlowDisk", "cp2", "/dev/loop1 is slow.", Wrong},
		{control, "risk", "NoRecentBackup", "", "There is no backup.", Quiet},
	} {
		report := &runner.Report{Findings: []runner.Finding{{ID: "a", Kind: c.kind, Reason: c.reason, Node: c.node, Message: c.message}}}
		report.Verdict.State, report.Verdict.Headline = "cause", "a"
		if got := judge(record{Way: c.way, Node: "cp2", Culprit: "loop1"}, report); got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
