package e2e

import (
	"bytes"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/spf13/cobra"

	"coldplane/cmd/coldplane/internal/cli"
	"coldplane/internal/advice/bump"
)

// withLangVariable runs a command with COLDPLANE_LANG set.
func withLangVariable(t *testing.T, lang string, args ...string) (code int, out, errs string) {
	t.Helper()
	var o, e bytes.Buffer
	code = cli.Run(t.Context(), cli.Console{
		In: strings.NewReader(""), Out: &o, Err: &e,
		Getenv: func(name string) string { return map[string]string{"COLDPLANE_LANG": lang}[name] },
		Now:    func() time.Time { return time.Date(2026, 5, 12, 9, 30, 0, 0, time.UTC) },
	}, args)
	return code, o.String(), e.String()
}

func TestLangIsOnEveryCommand(t *testing.T) {
	var check func(*cobra.Command)
	check = func(c *cobra.Command) {
		if c.Flag("lang") != c.Root().Flag("lang") || c.Flag("lang") == nil {
			t.Errorf("%s lacks the common --lang", c.CommandPath())
		}
		for _, s := range c.Commands() {
			check(s)
		}
	}
	check(cli.Commands())
}

func TestLangFlagAndVariable(t *testing.T) {
	for _, c := range []struct {
		variable, flag string
		korean         bool
		code           int
		errs           string
	}{
		{variable: "ko_KR.UTF-8", korean: true},
		{flag: "--lang=ko", korean: true},
		{variable: "ko", flag: "--lang=en"},
		{variable: "tlh", errs: "warning: ignoring the unknown language"},
		{variable: "ko", flag: "--lang=tlh", code: exitUsage, errs: "error: unknown language"},
	} {
		code, out, errs := withLangVariable(t, c.variable, strings.Fields("explain PKI102 "+c.flag)...)
		if code != c.code || hasHangul(out) != c.korean || !strings.Contains(errs, c.errs) {
			t.Errorf("%+v: exit %d: %s%s", c, code, out, errs)
		}
	}
}

func TestSlowLangOfCommands(t *testing.T) {
	incident, reports := filepath.Join(corpusDir, "certificates-expired"), t.TempDir()
	saved := filepath.Join(reports, "c1.json")
	_, stored, _ := command(t, "analyze", incident, "--target", "next", "-o", "json")
	writeTo(t, saved, []byte(`{"fleet": {"cluster": "c1", "exitCode": 1},`+stored[1:]))
	snapshot := specFile(t, shopSpec+"trailer\n")

	for _, c := range []struct {
		args     []string
		patterns []string
		programs string // the formats that must not change
	}{
		{[]string{"render", saved}, []string{`만료`}, "json yaml csv sarif junit prometheus"},
		{[]string{"timeline", saved, "--summary"}, []string{`^진행 중  .*니다`, `원인: .*만료`}, "json yaml"},
		{[]string{"timeline", saved, "--summary", "-o", "markdown"}, []string{`# 장애 회고: .*니다`, `## 타임라인`}, ""},
		{[]string{"certs", incident}, []string{`기준 시각`, `PKI\d+ .*만료`, `1\. .*십시오`}, "json yaml csv prometheus"},
		{[]string{"certs", incident, "-o", "html"}, []string{`lang="ko"`, `PKI\d+ .*만료`}, ""},
		{[]string{"rescue", snapshot, "--dry-run"}, []string{`^COMPLETE .*기록 예정`, `\nControllers would delete nothing\.\n컨트롤러`}, "json"},
		{[]string{"fleet", "report", reports}, []string{`클러스터 1개`, `진행 중인 장애\n.*만료`, `업그레이드 차단됨\n +c1 +진행 중인 장애`, `가장 흔한 발견 사항.*\n.*\p{Hangul}`}, "json csv prometheus"},
		{[]string{"fleet", "report", reports, "-o", "html"}, []string{`lang="ko"`, `<h2>진행 중인 장애`}, ""},
		{[]string{"rules"}, []string{`PKI102 .*\p{Hangul}`}, "json"},
	} {
		t.Run(c.args[0], func(t *testing.T) {
			_, out, errs := withLangVariable(t, "ko", c.args...)
			expectPatterns(t, out+errs, c.patterns...)
			for format := range strings.FieldsSeq(c.programs) {
				args := append(c.args, "-o", format)
				_, want, errs := withLangVariable(t, "", args...)
				if _, got, _ := withLangVariable(t, "ko", args...); got != want || want == "" {
					t.Errorf("the variable changes -o %s, or it is empty: %s", format, errs)
				}
			}
		})
	}
	t.Run("restore steps", func(t *testing.T) {
		_, out, _ := withLangVariable(t, "ko", "rescue", snapshot, "--out", filepath.Join(t.TempDir(), "o.db"))
		expectPatterns(t, out, `1\. .*복사하십시오`, "\n"+bump.Label)
	})
	t.Run("pseudonyms", func(t *testing.T) {
		args := []string{"timeline", saved, "--summary", "-o", "markdown"}
		_, plain, _ := withLangVariable(t, "ko", args...)
		_, out, errs := withLangVariable(t, "ko", append(args, "--anonymize")...)
		if !strings.Contains(plain, "cp1") || strings.Contains(out, "cp1") || !strings.Contains(out, "만료") {
			t.Errorf("%s%s", out, errs)
		}
	})
}
