package text

import (
	"fmt"
	"testing"

	"coldplane/report"
	"coldplane/report/words"
)

// TestByState: where a table has no room the dead are named and the rest counted.
func TestByState(t *testing.T) {
	p := &printer{say: words.For("en")}
	states := map[string]string{}
	var nodes []string
	for i := range 20 {
		n := fmt.Sprintf("n%d", i)
		nodes, states[n] = append(nodes, n), report.Alive
	}
	states["n3"], states["n4"], states["n5"] = report.Dead, report.NotKnown, ""
	got := p.byState(nodes, func(n string) *report.MatrixRow {
		if states[n] == "" {
			return nil
		}
		return &report.MatrixRow{State: states[n]}
	})
	if got != "down n3; unknown n4; up 17 nodes" {
		t.Error(got)
	}
	for _, n := range nodes {
		states[n] = report.Dead
	}
	if got := p.byState(nodes, func(n string) *report.MatrixRow { return &report.MatrixRow{State: states[n]} }); got != "down n0, n1, n2, n3, n4, n5 and 14 more" {
		t.Error(got)
	}
}
