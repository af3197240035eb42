package timeline

import (
	"errors"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/cmd/coldplane/value"
	"coldplane/report"
)

func at(hour int) time.Time { return time.Date(2026, 5, 12, hour, 0, 0, 0, time.UTC) }

func sample() *report.Report {
	return &report.Report{
		AsOf:  new(at(12)),
		Facts: map[string]any{report.FactInventory: []report.NodeInventory{{Node: "cp1"}, {Node: "idle"}}},
		Timeline: []report.Event{
			{Time: at(1), Node: "cp1", Source: "etcd", Text: "a"},
			{Time: at(2), Node: "cp2", Source: "logs", Text: "b", Kind: report.EventGap, Until: new(at(9))},
			{Time: at(8), Node: "cp1", Source: "runtime", Component: "kube-apiserver", Text: "c"},
			{Time: at(10), Node: "cp2", Source: "kube-apiserver", Text: "d", NodeTime: new(at(11))},
			{Time: at(11), Source: "etcd", Text: "e"},
		},
	}
}

func TestFilter(t *testing.T) {
	for name, c := range map[string]struct {
		filter Filter
		want   string
	}{
		"none":                {Filter{}, "abcde"},
		"since a duration":    {Filter{Since: &value.Moment{Ago: 2 * time.Hour}}, "de"},
		"since, with as-of":   {Filter{Since: &value.Moment{Ago: 2 * time.Hour}, AsOf: at(13)}, "e"},
		"until a time":        {Filter{Until: &value.Moment{Time: at(8)}}, "abc"},
		"inside a gap":        {Filter{Since: &value.Moment{Time: at(3)}, Until: &value.Moment{Time: at(4)}}, "b"},
		"node":                {Filter{Nodes: []string{"CP1"}}, "ac"},
		"node without events": {Filter{Nodes: []string{"idle"}}, ""},
		"short component":     {Filter{Components: []string{"apiserver"}}, "cd"},
		"sources":             {Filter{Components: []string{"runtime", " etcd"}}, "ace"},
		"node and component":  {Filter{Nodes: []string{"cp2"}, Components: []string{"kube-apiserver"}}, "d"},
	} {
		tl, err := c.filter.Apply(sample())
		if err != nil {
			t.Fatalf("%s: %v", name, err)
		}
		got := ""
		for _, e := range tl.Events {
			got += e.Text
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestFilterErrors(t *testing.T) {
	for _, c := range []struct {
		filter Filter
		r      *report.Report
		want   string
	}{
		{Filter{Nodes: []string{"cp9"}}, sample(), `node "cp9" not found: nodes in the timeline: cp1, cp2, idle`},
		{Filter{Components: []string{"dns"}}, sample(), `component "dns" not found: components in the timeline: etcd, kube-apiserver, logs, runtime`},
		{Filter{Nodes: []string{"cp1"}}, &report.Report{}, "the timeline has no nodes"},
		{Filter{Since: &value.Moment{Ago: time.Hour}, Until: &value.Moment{Ago: 2 * time.Hour}}, sample(), "is later than --until"},
		{Filter{Since: &value.Moment{Ago: time.Hour}}, &report.Report{}, "set --as-of"},
	} {
		var fe *FilterError
		if _, err := c.filter.Apply(c.r); !errors.As(err, &fe) || !strings.Contains(fe.Problem+": "+fe.Hint, c.want) {
			t.Errorf("got %#v, want %q", err, c.want)
		}
	}
}

func written(t *testing.T, f Filter, r *report.Report, format string, width int) string {
	t.Helper()
	tl, err := f.Apply(r)
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	if err := tl.Write(&b, format, width); err != nil {
		t.Fatal(err)
	}
	return b.String()
}

func TestText(t *testing.T) {
	const want = `TIME (UTC)           NODE  COMPONENT       EVENT
2026-05-12 01:00:00  cp1   etcd            a
2026-05-12 02:00:00  cp2   logs            b (until 2026-05-12 09:00:00Z)
2026-05-12 08:00:00  cp1   kube-apiserver  c
2026-05-12 10:00:00  cp2   kube-apiserver  d (node clock: 2026-05-12 11:00:00Z)
2026-05-12 11:00:00  -     etcd            e
`
	if got := written(t, Filter{}, sample(), "text", 0); got != want {
		t.Errorf("got:\n%s", got)
	}
	r := sample()
	r.Timeline[0].Node, r.Timeline[0].Source = "ip-10-0-0-1.eu-west-1.compute.internal", "kube-controller-manager"
	if got := written(t, Filter{}, r, "text", 80); !strings.HasPrefix(got, "2026-05-12 (UTC)\n01:00:00  ip-10-0-0-1.eu-west-1.compute.internal kube-controller-manager: a\n") {
		t.Errorf("a narrow terminal gets:\n%s", got)
	}
	again := r.Timeline[2]
	again.Time = again.Time.Add(time.Minute)
	r.Timeline = slices.Insert(r.Timeline, 3, again)
	if got := written(t, Filter{Zone: time.FixedZone("KST", 9*3600)}, r, "text", 0); !strings.Contains(got, "TIME (KST)") || !strings.Contains(got, "c (2 times) (until 2026-05-12 17:01:00 KST)") {
		t.Errorf("a repeat in another zone:\n%s", got)
	}
}

func TestEmpty(t *testing.T) {
	for format, want := range map[string]string{
		"text": "No events match the filters. The full timeline is from 2026-05-12 01:00:00Z to 2026-05-12 11:00:00Z.", "markdown": "No events match",
		"json": `"events": []`, "yaml": "events: []", "csv": `"time"`,
	} {
		if got := written(t, Filter{Nodes: []string{"idle"}}, sample(), format, 0); !strings.Contains(got, want) {
			t.Errorf("%s: %s", format, got)
		}
	}
	if got := written(t, Filter{}, &report.Report{}, "text", 0); got != "No events found in the input.\n" {
		t.Error(got)
	}
}

// Text from a log can neither control the terminal nor leave its row or cell.
func TestUntrustedText(t *testing.T) {
	const s = "x\x1b[2J\n\t`|\\|<b>"
	r := &report.Report{Timeline: []report.Event{{Time: at(1), Node: s, Source: s, Text: s}}}
	for _, format := range Formats() {
		got := written(t, Filter{}, r, format, 0)
		if lines := map[string]int{"text": 2, "markdown": 3}[format]; strings.Contains(got, "\x1b") || lines > 0 && strings.Count(got, "\n") != lines {
			t.Errorf("%s: %q", format, got)
		}
		if format == "markdown" && (strings.Count(got, "|")-strings.Count(got, `\|`) != 3*5 || strings.Contains(got, `\\|`)) {
			t.Errorf("a cell was split: %q", got)
		}
	}
}

func TestChanges(t *testing.T) {
	r, f := sample(), Filter{Changes: true}
	if got := written(t, f, r, "text", 0); got != "No changes found in the input.\n" {
		t.Errorf("without changes: %q", got)
	}
	r.Findings, r.Verdict.Headline = []report.Finding{{ID: "f"}}, new("f")
	r.Timeline[0].Change, r.Timeline[4].Change = &report.Changed{}, &report.Changed{}
	r.Timeline[2].Kind, r.Timeline[2].Finding = report.EventOnset, "f"
	r.ChangeGaps = []report.Gap{{Node: "cp1", Detail: "No times."}, {Node: "cp2", Detail: "No times."}}
	const want = `TIME (UTC)           NODE  COMPONENT       EVENT
2026-05-12 01:00:00  cp1   etcd            a
2026-05-12 08:00:00  cp1   kube-apiserver  >>> c
2026-05-12 11:00:00  -     etcd            e
`
	if got := written(t, f, r, "text", 0); got != want {
		t.Errorf("got\n%s", got)
	}
	f.Since = &value.Moment{Time: at(9)}
	if tl, err := f.Apply(r); err != nil || len(tl.Events) != 1 || tl.Onset != nil || strings.Join(tl.Caveats(), "|") != "cp1, cp2: No times." {
		t.Errorf("since 9:00: %+v, %v", tl, err)
	}
}
