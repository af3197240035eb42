package words_test

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"coldplane/report/words"
)

// TestKoreanIsInUse fails on Korean for a text that the formats no longer have. A text without
// Korean is no failure: it stays English.
func TestKoreanIsInUse(t *testing.T) {
	var source strings.Builder
	for _, dir := range []string{"..", "../../rules/docs.go", "../../bundle", "../../internal/model/logtext", "../../cmd/coldplane/internal/timeline", "../../cmd"} {
		err := filepath.WalkDir(dir, func(p string, _ os.DirEntry, err error) error {
			if err != nil || strings.HasSuffix(p, "_test.go") || !strings.HasSuffix(p, ".go") {
				return err
			}
			b, err := os.ReadFile(p)
			source.Write(b)
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	for _, s := range words.For("ko").Messages() {
		token := strings.ReplaceAll(s, " ", "-") // such as not-collected
		if !strings.Contains(source.String(), strconv.Quote(s)) && !strings.Contains(source.String(), strconv.Quote(token)) {
			t.Errorf("no format says %q", s)
		}
	}
}

// TestVerbs holds that a translation fills in the same arguments.
func TestVerbs(t *testing.T) {
	ko := words.For("ko")
	verb := regexp.MustCompile(`%(\[\d+\])?[a-z]`)
	for _, s := range ko.Messages() {
		want, got := verb.FindAllString(s, -1), verb.FindAllString(ko.T(s), -1)
		for i := range got {
			got[i] = regexp.MustCompile(`\[\d+\]`).ReplaceAllString(got[i], "")
		}
		slices.Sort(want)
		slices.Sort(got)
		if !slices.Equal(want, got) {
			t.Errorf("%q has %v, its translation %v", s, want, got)
		}
	}
	if got := ko.T("%d checks passed", 1200); got != "검사 1,200개 통과" {
		t.Errorf("%q", got)
	}
	if got := ko.T("not a sentence of ours"); got != "not a sentence of ours" {
		t.Errorf("fallback: %q", got)
	}
	if got := words.For("en").T("on %s", "cp1"); got != "on cp1" {
		t.Errorf("%q", got)
	}
}

// TestRuleFiles holds that every file of rules reads, and that a rule stands
// once, in the file of its family.
func TestRuleFiles(t *testing.T) {
	names, err := filepath.Glob(filepath.Join("ko", "rules", "*.yaml"))
	if err != nil || len(names) == 0 {
		t.Fatalf("files of rules: %v %v", names, err)
	}
	seen := 0
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var rules map[string]map[string]struct{ Of, Text string }
		if err := yaml.UnmarshalStrict(b, &rules); err != nil {
			t.Errorf("%s: %v", name, err)
		}
		seen += len(rules)
		for id := range rules {
			if !strings.EqualFold(id[:3]+".yaml", filepath.Base(name)) {
				t.Errorf("%s stands in %s", id, name)
			}
		}
	}
	if n := len(words.For("ko").RuleIDs()); n != seen {
		t.Errorf("%d rules in the files, %d used", seen, n)
	}
}

// TestStale holds that a translation made from another English text is not used.
func TestStale(t *testing.T) {
	ko := words.For("ko")
	for _, id := range ko.RuleIDs() {
		if got, ok := ko.Rule(id, "a title", "a reason", "a fix"); ok || got.Title != "a title" || got.Fix != "a fix" {
			t.Errorf("%s: a stale translation is used: %+v", id, got)
		}
	}
}

// TestSay holds that sentences of a finished report are recognised with what
// they name, and everything else is left alone.
func TestSay(t *testing.T) {
	ko := words.For("ko")
	for in, want := range map[string]string{
		"Compare the two.": "둘을 비교하십시오.",
		"Archive /var/lib/e%s off the node, so that nothing can start etcd on it.": "아무것도 그 위에서 etcd를 시작할 수 없도록 /var/lib/e%s 디렉터리를 노드 밖에 보관하십시오.",
		"Root cause: cp1: x. It explains 5 further findings of 8.":                 "근본 원인: cp1: x. 이것으로 다른 발견 사항 5건(전체 8건 중)이 설명됩니다.",
		"Root cause: cp1: x.": "근본 원인: cp1: x.",
		"Root cause: cp1: x. Seen since 2026-05-12 09:30:00Z. 2 findings contributed to it.": "근본 원인: cp1: x. 2026-05-12 09:30:00Z부터 보입니다. 발견 사항 2건이 여기에 보탰습니다.",
		"a.crt (used by etcd) expired 3 min ago, at 2026-05-12 09:30:00Z; something new":     "a.crt 인증서(사용: etcd)가 3분 전에 만료되었습니다(2026-05-12 09:30:00Z); something new",
		"Root cause: ": "Root cause: ",
		"a sentence nobody translated, with %s and 100 %d": "a sentence nobody translated, with %s and 100 %d",
		"": "",
	} {
		if got := ko.Say(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}

// TestSayings holds that a sentence of saved reports has its gaps in the same order in Korean.
func TestSayings(t *testing.T) {
	verb := regexp.MustCompile(`%[sd]`)
	for english, korean := range words.For("ko").Sayings() {
		if !slices.Equal(verb.FindAllString(english, -1), verb.FindAllString(korean, -1)) {
			t.Errorf("%q has other gaps than %q", english, korean)
		}
	}
}
