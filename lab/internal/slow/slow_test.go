package slow

import (
	"regexp"
	"testing"
	"time"

	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/series"
	"coldplane/lab/internal/verdict"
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
		way                          way
		claim, reason, node, message string
		want                         verdict.Outcome
	}{
		{"disk_iops", "root-cause", "SlowDisk", "cp2", "/dev/loop1 is slow.", verdict.Right},
		{"disk_iops", "root-cause", "SlowDisk", "cp2", "/dev/loop12 is slow.", verdict.Wrong},
		{"disk_iops", "root-cause", "SlowDisk", "cp1", "/dev/loop1 is slow.", verdict.Wrong},
		{"disk_iops", "root-cause", "CPUStarved", "cp2", "/dev/loop1 waits.", verdict.Wrong},
		{"disk_iops", "", "SlowDisk", "cp2", "/dev/loop1 is slow.", verdict.NotFound},
		{control, "root-cause", "SlowDisk", "cp2", "/dev/loop1 is slow.", falseAlarm},
		{control, "", "NoRecentBackup", "", "There is no backup.", verdict.Harmless},
	} {
		report := &runner.Report{Findings: []runner.Finding{{ID: "a", Reason: c.reason, Node: c.node, Message: c.message}}}
		report.Verdict.Claim, report.Verdict.Headline = c.claim, "a"
		if got := judge(record{Way: c.way, Node: "cp2", Culprit: "loop1"}, report).Outcome; got != c.want {
			t.Errorf("%+v: got %s", c, got)
		}
	}
}
