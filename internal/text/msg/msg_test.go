package msg_test

import (
	"reflect"
	"strings"
	"testing"

	"coldplane/internal/text/msg"
)

func TestRecordedMessagesGiveTheirText(t *testing.T) {
	r := msg.Record()
	defer r.Close()
	for text, want := range map[string]msg.Message{
		msg.Sprintf("%q is %.1f%% full", "db", 97.25):              {ID: "%q is %.1f%% full", Args: []string{`"db"`, "97.2"}},
		msg.Sprintf("%[2]s before %[1]s", "a", "b"):                {ID: "%[2]s before %[1]s", Args: []string{"a", "b"}},
		msg.Count(1, "%d pod on %s", "%d pods on %s", "cp1"):       {ID: "%d pod on %s", Args: []string{"1", "cp1"}},
		msg.Count(0, "%d pod on %s", "%d pods on %s", "cp1"):       {ID: "%d pods on %s", Args: []string{"0", "cp1"}},
		msg.Sentences("One.", "", "100% two."):                     {ID: "%s %s", Args: []string{"One.", "100% two."}},
		msg.List([]string{"a", "b", "c"}, 0):                       {ID: "%s and %s", Args: []string{"a, b", "c"}},
		msg.List([]string{"a", "b", "c", "d"}, 2):                  {ID: "%s and %d more", Args: []string{"a, b", "2"}},
		msg.Sentences("", msg.Sprintf("Only %s.", "this one"), ""): {ID: "Only %s.", Args: []string{"this one"}},
	} {
		got, _ := r.Of(text)
		if !reflect.DeepEqual(got, want) {
			t.Errorf("%q: recorded %q, want %q", text, got, want)
		}
		if again, ok := msg.Fill(got.ID, got.Args); !ok || again != text {
			t.Errorf("%q is filled as %q", text, again)
		}
	}
}

func TestClosedRecorderNotesNothing(t *testing.T) {
	r := msg.Record()
	r.Close()
	if m, ok := r.Of(msg.Sprintf("after %s", "closing")); ok {
		t.Errorf("recorded %q", m)
	}
}

func TestFillRefusesHostileFormats(t *testing.T) {
	for _, format := range []string{"%s %s", "%[0]s", "%[99999999999999999999]s", strings.Repeat("%[1]s", 1000)} {
		if _, ok := msg.Fill(format, []string{strings.Repeat("x", 1000)}); ok {
			t.Errorf("%.20q is filled", format)
		}
	}
}
