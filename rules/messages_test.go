package rules_test

import (
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"testing"

	"github.com/google/go-cmp/cmp"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules"
)

// Two analyses that run at once write the same English from different messages. Each report
// has the ID of its own, and equals the report that it gives alone.
func TestTwoAnalysesAtOnce(t *testing.T) {
	texts := []func() msg.Text{
		func() msg.Text { return msg.Sprintf("%d pods wait.", 3) },
		func() msg.Text { return msg.Sprintf("3 %s wait.", "pods") },
	}
	evaluate := func(i int, meet func()) *report.Report {
		set, err := bundle.Open(t.Context(), []string{filepath.Join("../testdata/demo", fmt.Sprintf("cp%d.tar.zst", i+1))}, bundle.Options{})
		if err != nil {
			t.Error(err)
			meet()
			return nil
		}
		defer set.Close()
		own := &analyze.Rule{ID: "TST101", Name: "test-rule", Severities: []report.Severity{report.Low}, Doc: analyze.Doc{Title: "t", Why: "w", Fix: "f", Since: "v0"},
			Run: func(p *analyze.Pass) error {
				meet()
				p.Report(analyze.Finding{Severity: report.Low, Text: texts[i](), Evidence: []analyze.Evidence{analyze.See(p.Node().Ref("/etc/hostname"), "")}})
				return nil
			}}
		r, err := rules.Evaluate(t.Context(), set, rules.Options{Rules: append(slices.Clone(rules.All()), own)})
		if err != nil {
			t.Error(err)
		}
		return r
	}

	var together [2]*report.Report
	var started, done sync.WaitGroup
	started.Add(len(together))
	for i := range together {
		done.Go(func() { together[i] = evaluate(i, func() { started.Done(); started.Wait() }) })
	}
	if done.Wait(); t.Failed() {
		return
	}
	for i, id := range []string{"%d pods wait.", "3 %s wait."} {
		if !slices.ContainsFunc(together[i].Messages, func(m report.Message) bool { return m.ID == id }) {
			t.Errorf("report %d lacks the message %q", i, id)
		}
		if diff := cmp.Diff(evaluate(i, func() {}).Messages, together[i].Messages); diff != "" {
			t.Errorf("report %d (-alone +at once):\n%s", i, diff)
		}
	}
}
