package digest

import (
	"fmt"
	"strings"
	"testing"
	"unicode/utf8"

	"coldplane/report"
)

func digestOf(t *testing.T, r *report.Report, file report.CaseFile, lang string) string {
	t.Helper()
	r.Facts = map[string]any{report.FactCaseFile: file}
	var out strings.Builder
	if err := Write(&out, r, report.Options{Lang: lang}); err != nil {
		t.Fatal(err)
	}
	return out.String()
}

func TestFitsWithAnyInput(t *testing.T) {
	for _, filler := range []string{"a b", "`", "\x1b\n# ", "\U000e0001", "한"} {
		long := strings.Repeat(filler, 1000)
		r, file := &report.Report{}, report.CaseFile{}
		for i := range 50 {
			at := report.Evidence{Node: long, Path: long, Excerpt: fmt.Sprint(i, long)}
			r.Findings = append(r.Findings, report.Finding{ID: fmt.Sprint(i), Rule: "STA302", Severity: report.High, Message: at.Excerpt, Evidence: []report.Evidence{at}})
			file.Settings = append(file.Settings, at)
			file.Passages = append(file.Passages, report.Passage{File: at, Lines: []report.PassageLine{{Line: 1, Text: long}}})
		}
		r.Verdict = report.Verdict{Headline: new("0"), Claim: report.ClaimRootCause, Incident: report.IncidentOngoing}
		for lang, wanted := range map[string][]string{"en": {"Root cause:", "Cut for size"}, "ko": {"근본 원인:", "생략"}} {
			text := digestOf(t, r, file, lang)
			if len(text) > MaxBytes || !utf8.ValidString(text) || strings.Contains(text, "\n# ") || !strings.Contains(text, wanted[0]) || !strings.Contains(text, wanted[1]) {
				t.Errorf("%q in %s: %d bytes", filler, lang, len(text))
			}
		}
	}
}

func TestGuessesAndOrdinaryErrors(t *testing.T) {
	r := &report.Report{
		Findings: []report.Finding{{ID: "a", Severity: report.High, Confidence: report.Possible, Message: "It may be the proxy."}},
		Verdict: report.Verdict{Headline: new("a"), Claim: report.ClaimNotFound, Incident: report.IncidentOngoing, Failures: []report.Failure{
			{LoggedError: report.LoggedError{Text: "new error", Count: 2, Evidence: report.Evidence{Node: "cp1", Path: "etcd.log", Line: 7}}, Disposition: report.FailureShown},
			{LoggedError: report.LoggedError{Text: "ordinary error"}, Disposition: report.FailureDismissed, Dismissal: report.DismissedWhileWorking}}},
	}
	text := digestOf(t, r, report.CaseFile{}, "en")
	for part, wanted := range map[string]bool{"It may be the proxy. This is a guess.": true, "2× `new error` (`cp1:etcd.log:7`)": true, "ordinary error": false, "Cut for size": false} {
		if strings.Contains(text, part) != wanted {
			t.Errorf("%q is there: %t\n%s", part, !wanted, text)
		}
	}
}

func TestNotesAreNoGaps(t *testing.T) {
	const note = "Assigned to cp1: paste."
	text := digestOf(t, &report.Report{Inputs: []report.Input{{ID: "a", Notes: []string{note}}}}, report.CaseFile{}, "en")
	if observed, gaps, _ := strings.Cut(text, "## Not collected"); !strings.Contains(observed, note) || strings.Contains(gaps, note) {
		t.Error(text)
	}
}

func TestRepeatedEventsStandOncePerNode(t *testing.T) {
	r := &report.Report{Timeline: []report.Event{{Node: "cp1", Text: "refused"}, {Node: "cp2", Text: "refused"}, {Node: "cp1", Text: "refused"}}}
	if s := (writer{Report: r}).timeline(list("", 1), func(report.Event) bool { return true }); len(s.items) != 2 || s.omitted != 1 {
		t.Errorf("%+v", s)
	}
}
