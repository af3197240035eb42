package faults

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"coldplane/lab/internal/probe"
	"coldplane/lab/internal/verdict"
)

func TestJudgeIncident(t *testing.T) {
	ways, _, err := loadWays()
	if err != nil {
		t.Fatal(err)
	}
	at := func(second int) time.Time { return time.Date(2026, 5, 1, 3, 0, second, 0, time.UTC) }
	r := pastRecord{
		record: record{Faults: []change{{Way: "missing", Node: "cp1", Dependency: "program=kube-scheduler path=/etc/kubernetes/scheduler.conf"}}},
		Edited: []string{"/etc/kubernetes/scheduler.conf"}, Broke: at(100), Repaired: at(160), Collected: at(460),
		Probes: probe.Record{{Time: at(102), Node: "cp1", Check: probe.Scheduling, Error: "not renewed"}, {Time: at(180), Node: "cp1", Check: probe.Scheduling}},
	}
	told := func(from, to int, function, cause string) string {
		span := fmt.Sprintf(`"from": %q, "to": %q`, at(from).Format(time.RFC3339), at(to).Format(time.RFC3339))
		if cause != "" {
			cause = fmt.Sprintf(`, "cause": {"text": %q}`, cause)
		}
		return fmt.Sprintf(`{%s, "impact": [{"function": %q, %s}]%s}`, span, function, span, cause)
	}
	const right = "scheduler.conf was missing."
	for name, c := range map[string]struct {
		story                     string
		outcome                   verdict.Outcome
		fileOnly, timed, invented bool
	}{
		"right":             {story: told(100, 190, "scheduling", right), outcome: verdict.Right, timed: true},
		"only the file":     {story: told(100, 190, "scheduling", "scheduler.conf was replaced."), outcome: verdict.Right, fileOnly: true, timed: true},
		"another cause":     {story: told(100, 190, "scheduling", "The disk was full."), outcome: verdict.Wrong, timed: true},
		"no cause":          {story: told(100, 190, "scheduling", ""), outcome: verdict.NotFound, timed: true},
		"ends late":         {story: told(100, 211, "scheduling", right), outcome: verdict.Right},
		"told as two":       {story: told(100, 170, "scheduling", right) + "," + told(175, 185, "scheduling", ""), outcome: verdict.Right},
		"another function":  {story: told(100, 190, "API", right), outcome: verdict.Right, timed: true, invented: true},
		"at another time":   {story: told(300, 400, "scheduling", right), outcome: verdict.Missed, invented: true},
		"there is no story": {outcome: verdict.Missed},
	} {
		var story []toldIncident
		if err := json.Unmarshal([]byte("["+c.story+"]"), &story); err != nil {
			t.Fatal(err)
		}
		if got := judgeIncident(name, r, story, ways); got.Outcome != c.outcome || got.FileOnly != c.fileOnly || got.Timed != c.timed || (got.Invented != nil) != c.invented {
			t.Errorf("got %+v", got)
		}
	}
}
