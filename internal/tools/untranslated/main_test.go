package main

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"coldplane/internal/text/msg"
)

func TestMessageIDs(t *testing.T) {
	dir := t.TempDir()
	const source = `package p
func f() {
	x := Finding{Subject: "no message", Message: "A " + "constant."}
	x.Text = msg.Count(n, "%d pod", "%d pods")
	look.Host("Look.", "df -h")
	msg.Sprintf("%s: %s", a, b)
	fmt.Sprintf("not noted %s", a)
}`
	if err := os.WriteFile(filepath.Join(dir, "p.go"), []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
	got, err := messageIDs(dir)
	if want := []string{"A constant.", "%d pod", "%d pods", "Look."}; err != nil || !slices.Equal(got, want) {
		t.Errorf("got %q, %v; want %q", got, err, want)
	}
}

// A message without Korean is no failure. Korean that has lost its message, or an argument, is one.
func TestKoreanFitsTheSource(t *testing.T) {
	korean, err := catalogue("../../..", "*.yaml")
	if err != nil || len(korean) == 0 {
		t.Fatalf("%d messages, %v", len(korean), err)
	}
	retired, err := catalogue("../../..", "retired.yaml")
	if err != nil {
		t.Fatal(err)
	}
	ids, err := messageIDs("../../../analyze", "../../../bundle", "../../../internal", "../../../report", "../../../rules")
	if err != nil {
		t.Fatal(err)
	}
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
