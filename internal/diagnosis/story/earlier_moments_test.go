package story

import (
	"slices"
	"testing"
	"time"

	"coldplane/report"
)

func TestTwoCollectionsTellAMomentOnce(t *testing.T) {
	at := func(second int64, text string) report.Moment {
		return report.Moment{Time: time.Unix(second, 0), Text: text}
	}
	o := report.Outage{From: time.Unix(31, 0), To: new(time.Unix(90, 0)), Story: []report.Moment{at(1, "boot"), at(5, "edit"), at(32, "no pods")}}
	complete(nil, &o, report.Outage{From: time.Unix(30, 0), Story: []report.Moment{at(1, "boot"), at(30, "no pods")}}, true)
	if want := []report.Moment{at(1, "boot"), at(5, "edit"), at(30, "no pods")}; !slices.Equal(o.Story, want) {
		t.Errorf("got %v, want %v", o.Story, want)
	}
}
