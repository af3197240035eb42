package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/google/go-cmp/cmp"

	"coldplane/report/words"
	"coldplane/rules"
)

// TestKorean holds that a rule's Korean texts are made from the English of today, and
// names the mark to write beside a translation. A rule may be in English alone.
func TestKorean(t *testing.T) {
	ko := words.For("ko")
	var ids []string
	for _, r := range rules.All() {
		ids = append(ids, r.ID)
		have := ko.Marks(r.ID)
		for i, english := range []string{r.Doc.Title, r.Doc.Why, r.Doc.Fix} {
			name, mark := []string{"title", "why", "fix"}[i], words.Sum(english)
			switch have[i] {
			case mark:
			case "":
				t.Logf("%s %s: no Korean; of: %q", r.ID, name, mark)
			default:
				t.Errorf("%s %s: the Korean is of an older English text; of: %q", r.ID, name, mark)
			}
		}
	}
	for _, id := range ko.RuleIDs() {
		if !slices.Contains(ids, id) {
			t.Errorf("Korean for %s, which is no rule", id)
		}
	}
}

// TestKoreanReport holds that --lang ko gives a Korean report, text and HTML.
func TestKoreanReport(t *testing.T) {
	args := []string{"analyze", sampleDir, "--as-of", "2026-05-12T09:30:00Z", "--fail-on", "none", "--lang", "ko"}
	for _, format := range []string{"text", "wide", "html", "markdown"} {
		code, out, errs := command(t, append(args, "-o", format)...)
		if code != exitOK || errs != "" {
			t.Fatalf("%s: exit %d: %s", format, code, errs)
		}
		for _, want := range []string{"컨트롤 플레인", "조치 방법", "root로 실행하십시오", "데이터 부족으로", "치명"} {
			if !strings.Contains(out, want) {
				t.Errorf("%s lacks %q", format, want)
			}
		}
		if format == "html" && !strings.Contains(out, `<html lang="ko">`) {
			t.Error("the page does not say that it is Korean")
		}
	}
}

// TestKoreanRenderEqualsAnalyze holds that a report saved as JSON has all that its
// translation needs.
func TestKoreanRenderEqualsAnalyze(t *testing.T) {
	saved := filepath.Join(t.TempDir(), "report.json")
	args := []string{"analyze", sampleDir, "--as-of", "2026-05-12T09:30:00Z", "--fail-on", "none"}
	if code, _, errs := command(t, append(args, "-o", "json", "--out", saved)...); code != exitOK {
		t.Fatalf("exit %d: %s", code, errs)
	}
	for _, format := range []string{"text", "wide", "markdown", "html"} {
		code, want, errs := command(t, append(args, "--lang", "ko", "-o", format)...)
		if code != exitOK || errs != "" {
			t.Fatalf("analyze as %s: exit %d: %s", format, code, errs)
		}
		code, got, errs := command(t, "render", saved, "--lang", "ko", "-o", format)
		if code != exitOK || errs != "" {
			t.Fatalf("render as %s: exit %d: %s", format, code, errs)
		}
		if d := cmp.Diff(want, got); d != "" {
			t.Errorf("%s differs (-analyze +render):\n%.2000s", format, d)
		}
		if format == "text" {
			expectKoreanHeadline(t, got)
		}
	}
}

// TestKoreanSavedReports holds that reports saved by earlier versions, with or without a
// table of messages, are still translated.
func TestKoreanSavedReports(t *testing.T) {
	render := func(t *testing.T, saved string) {
		t.Helper()
		code, out, errs := command(t, "render", saved, "--lang", "ko")
		if code != exitOK || errs != "" {
			t.Fatalf("exit %d: %s", code, errs)
		}
		expectKoreanHeadline(t, out)
	}
	t.Run("golden", func(t *testing.T) { render(t, filepath.Join(goldenDir, "report-v1.json")) })
	forStored(t, func(t *testing.T, file func(string) string) { render(t, file("report.json")) })
}

// expectKoreanHeadline checks the first line of a text report. The severity that
// begins it does not count: it is Korean even if the finding is not.
func expectKoreanHeadline(t *testing.T, text string) {
	t.Helper()
	first, _, _ := strings.Cut(text, "\n")
	_, headline, _ := strings.Cut(first, "  ")
	if !strings.ContainsFunc(headline, func(r rune) bool { return unicode.Is(unicode.Hangul, r) }) {
		t.Errorf("no Hangul in the headline of %q", first)
	}
}
