package main

import (
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"coldplane/internal/text/msg"
)

const root = "../../.."

var parseProduct = sync.OnceValues(func() (source, error) { return parse(root, product...) })

// repository returns the source of the product and its Korean messages.
func repository(t *testing.T) (source, map[string]string) {
	t.Helper()
	s, err := parseProduct()
	if err != nil {
		t.Fatal(err)
	}
	korean, err := catalogue(root, "*.yaml")
	if err != nil || len(korean) == 0 {
		t.Fatalf("%d messages, %v", len(korean), err)
	}
	return s, korean
}

// example parses one file in the directory report.
func example(t *testing.T, code string) source {
	t.Helper()
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, "report"), 0o755); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, "report", "p.go"), []byte("package p\n"+code), 0o644); err != nil {
		t.Fatal(err)
	}
	s, err := parse(dir, "report")
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func TestMessageIDs(t *testing.T) {
	got := example(t, `func f() {
	x := Finding{Subject: "no message", Message: "A " + "constant."}
	x.Text = msg.Count(n, "%d pod", "%d pods")
	look.Host("Look.", "df -h")
	msg.Sprintf("%s: %s", a, b)
	fmt.Sprintf("not noted %s", a)
}`).messageIDs()
	if want := []string{"A constant.", "%d pod", "%d pods", "Look."}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestLabels(t *testing.T) {
	got := example(t, `func page() {
	say.T("On %s:", "an argument")
	p.section("an-id", "A heading")
	p.heads("first", "second")
}
func (p pen) section(id, name string) { p.t(name) }
func (p pen) t(s string, args ...any) { p.say.T(s, args...) }
func (p pen) heads(names ...string) {
	for _, n := range names {
		p.t(n)
	}
}`).labels()
	if want := []string{"On %s:", "A heading", "first", "second"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestMissingPrintsLinesToFillIn(t *testing.T) {
	_, korean := repository(t)
	s := example(t, `func f() { msg.Text("A new message."); msg.Text("A new message."); say.T("A new label"); say.T("Summary") }`)
	const want = "# report/words/ko/messages/\n\"A new message.\": \"\"\n# report/words/ko/report*.yaml\n\"A new label\": \"\"\n"
	if got := missing(s, korean); !strings.HasPrefix(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestKoreanIsWhole(t *testing.T) {
	s, korean := repository(t)
	if lines := missing(s, korean); lines != "" {
		t.Errorf("translate these, as docs/contributing.md describes:\n%s", lines)
	}
}

// Korean must not outlive its message, or lose an argument.
func TestKoreanFitsTheSource(t *testing.T) {
	s, korean := repository(t)
	retired, err := catalogue(root, "retired.yaml")
	if err != nil {
		t.Fatal(err)
	}
	ids := append(s.messageIDs(), signatureMessages()...)
	arguments := func(format string) []int { return slices.Compact(slices.Sorted(slices.Values(msg.Verbs(format)))) }
	for id, text := range korean {
		switch {
		case !slices.Contains(ids, id) && retired[id] == "":
			t.Errorf("no message has the ID %q: move its line to report/words/ko/messages/retired.yaml, or delete it if no release wrote it", id)
		case text == "" || !slices.Equal(arguments(id), arguments(text)):
			t.Errorf("%q does not take the arguments of %q", text, id)
		}
	}
}

// The whole catalogue keeps the register, the glossary and the particles of docs/contributing.md.
func TestKoreanStyle(t *testing.T) {
	wrong := map[string]*regexp.Regexp{
		"the register is 합니다 and 하십시오":       regexp.MustCompile(`세요|[어아해예에]요[.:"]`),
		"the glossary has another word":      regexp.MustCompile(`압축[하한되된]|스냅숏|할당량|컴포넌트|정족수|객체|디렉토리|정적 파드|서비스 계정|웹후크|까닭`),
		"write both forms after an argument": regexp.MustCompile(`%(\[\d+\])?[sdqv](이|가|을|를|은|는|과|와|으로|로)[ ,.]`),
		"write the double form in its order": regexp.MustCompile(`가\(이\)|를\(을\)|는\(은\)|와\(과\)|으로\(로\)`),
	}
	top, _ := filepath.Glob(filepath.Join(root, "report/words/ko/*.yaml"))
	below, _ := filepath.Glob(filepath.Join(root, "report/words/ko/*/*.yaml"))
	if len(top) == 0 || len(below) == 0 {
		t.Fatal("no catalogue")
	}
	for _, name := range append(top, below...) {
		data, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		for rule, pattern := range wrong {
			for _, found := range pattern.FindAll(data, -1) {
				t.Errorf("%s: %q: %s", name, found, rule)
			}
		}
	}
}
