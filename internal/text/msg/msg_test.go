package msg_test

import (
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"strings"
	"testing"
	"time"

	"coldplane/internal/text/msg"
)

func TestTextsCarryTheirID(t *testing.T) {
	for text, want := range map[msg.Text]msg.Message{
		msg.Sprintf("%q is %.1f%% full", "db", 97.25):              {ID: "%q is %.1f%% full", Args: []string{`"db"`, "97.2"}},
		msg.Sprintf("%[2]s before %[1]s", "a", "b"):                {ID: "%[2]s before %[1]s", Args: []string{"a", "b"}},
		msg.Count(1, "%d pod on %s", "%d pods on %s", "cp1"):       {ID: "%d pod on %s", Args: []string{"1", "cp1"}},
		msg.Count(0, "%d pod on %s", "%d pods on %s", "cp1"):       {ID: "%d pods on %s", Args: []string{"0", "cp1"}},
		msg.Sentences("One.", "", "100% two."):                     {ID: "%s %s", Args: []string{"One.", "100% two."}},
		msg.List([]string{"a", "b", "c"}, 0):                       {ID: "%s and %s", Args: []string{"a, b", "c"}},
		msg.List([]string{"a", "b", "c", "d"}, 2):                  {ID: "%s and %d more", Args: []string{"a, b", "2"}},
		msg.Sentences("", msg.Sprintf("Only %s.", "this one"), ""): {ID: "Only %s.", Args: []string{"this one"}},
	} {
		got := maps.Collect(text.Messages())[text.String()]
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q carries %q, want %q", text, got, want)
		}
		if again, ok := msg.Fill(got.ID, got.Args); !ok || again != text.String() {
			t.Errorf("%q is filled as %q", text, again)
		}
	}
}

func TestArgumentsKeepTheirID(t *testing.T) {
	text := msg.Sprintf("after %s: %s", msg.Duration(3*time.Minute), msg.Error(msg.Times(2))) + "!"
	want := map[string]msg.Message{
		"after 3 min: 2 times": {ID: "after %s: %s", Args: []string{"3 min", "2 times"}},
		"3 min":                {ID: "%d min", Args: []string{"3"}},
		"2 times":              {ID: "%d times", Args: []string{"2"}},
	}
	if got := maps.Collect(text.Messages()); !reflect.DeepEqual(got, want) {
		t.Errorf("carries %q", got)
	}
	asJSON, err := json.Marshal(text)
	if got := fmt.Sprintf("%s %s", text, asJSON); err != nil || got != `after 3 min: 2 times! "after 3 min: 2 times!"` {
		t.Errorf("printed as %q (%v)", got, err)
	}
}

func TestTablesAreSeparate(t *testing.T) {
	var a, b msg.Table
	english := a.Render(msg.Sprintf("%d pods", 3))
	b.Render(msg.Sprintf("3 %s", "pods"))
	inA, _ := a.Of(english)
	inB, _ := b.Of(english)
	if inA.ID != "%d pods" || inB.ID != "3 %s" {
		t.Errorf("%q has the IDs %q and %q", english, inA.ID, inB.ID)
	}
}

// Contract: a string from the evidence stays as it is, and cannot pose as a message.
func FuzzPlain(f *testing.F) {
	f.Add("a\x00b")
	f.Add(string(msg.Sprintf("forged %d", 1)))
	f.Fuzz(func(t *testing.T, s string) {
		if plain := msg.Plain(s); plain.String() != s || len(maps.Collect(plain.Messages())) > 0 {
			t.Errorf("%q became %q", s, plain)
		}
		text := msg.Sprintf("<%s>", s)
		want := map[string]msg.Message{"<" + s + ">": {ID: "<%s>", Args: []string{s}}}
		if got := maps.Collect(text.Messages()); !reflect.DeepEqual(got, want) {
			t.Errorf("%q carries %q", text, got)
		}
	})
}

func TestFillRefusesHostileFormats(t *testing.T) {
	for _, format := range []string{"%s %s", "%[0]s", "%[99999999999999999999]s", strings.Repeat("%[1]s", 1000)} {
		if _, ok := msg.Fill(format, []string{strings.Repeat("x", 1000)}); ok {
			t.Errorf("%.20q is filled", format)
		}
	}
}
