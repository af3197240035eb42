package brief

import (
	"strings"
	"testing"
	"time"

	"coldplane/report"
	"coldplane/report/words"
)

func TestTheChangeThatTheCauseCitesGoesFirst(t *testing.T) {
	o := report.Outage{From: time.Unix(100, 0)}
	for _, file := range []string{"kubelet.conf", "accounting.conf"} {
		o.Story = append(o.Story, report.Moment{Time: o.From, Part: report.PartChange, Text: file + " written", Evidence: &report.Evidence{Path: file}})
	}
	for cited, want := range map[string]string{
		"kubelet.conf": "The last related change before the failure: kubelet.conf written.",
		"kubelet.log":  "The last change before the failure: accounting.conf written.",
	} {
		o.Cause = &report.Cause{Evidence: []report.Evidence{{Path: cited, Line: 5}}}
		if got := lastChange(o, words.For("en")); got != want {
			t.Errorf("%s: %s", cited, got)
		}
	}
}

func TestAFailureWhoseBundleIsCutOffIsTold(t *testing.T) {
	for name, want := range map[string]bool{"cp1-failing.tar.zst": true, "cp1-healthy.tar.zst": false} {
		var b Brief
		b.history(&report.Report{Inputs: []report.Input{{Path: name, State: "incomplete", CollectedAt: new(time.Unix(100, 0))}}}, words.For("en"))
		if got := strings.Join(b.Lists, ""); strings.Contains(got, "during a failure") != want {
			t.Errorf("%s: %q", name, got)
		}
	}
}
