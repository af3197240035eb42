package words_test

import (
	"encoding/json"
	"testing"

	"coldplane/report"
	"coldplane/report/words"
)

// The story of an incident quotes the first sentence of a finding, which has no ID of its own.
func TestQuotedSentenceIsTranslated(t *testing.T) {
	r := &report.Report{
		Findings: []report.Finding{{Message: "cp1 has no leader. Its lease was last renewed at 10:00, 3 min before the last write to etcd."}},
		Messages: []report.Message{{ID: "%s has no leader. Its lease was last renewed at %s, %s before the last write to etcd.", Args: []string{"cp1", "10:00", "3 min"}}},
		Facts: map[string]any{report.FactIncidents: []report.Outage{{
			Story: []report.Moment{{Text: "cp1 has no leader."}, {Text: "cp1 has no leader"}, {Text: "cp2 has no leader."}},
		}}},
	}
	story := words.For("ko").Report(r, report.Options{}).Incidents()[0].Story
	for i, want := range []string{"cp1에 리더가 없습니다.", "cp1에 리더가 없습니다", "cp2 has no leader."} {
		if story[i].Text != want {
			t.Errorf("got %q, want %q", story[i].Text, want)
		}
	}
}

func TestDuration(t *testing.T) {
	for english, want := range map[string]string{"2 min 19 s": "2분 19초", "3 h": "3시간", "4.4 s": "4.4초", "0 s": "0초"} {
		if got := words.For("ko").Duration(english); got != want {
			t.Errorf("%q: got %q, want %q", english, got, want)
		}
		if got := words.For("en").Duration(english); got != english {
			t.Errorf("%q in English: %q", english, got)
		}
	}
}

func TestMessagesAreTranslatedByID(t *testing.T) {
	for _, tc := range []struct{ name, text, messages, want string }{
		{"nested", "3 min and 2 more", `[{"id":"%s and %d more","args":["3 min","2"]},{"id":"%d min","args":["3"]}]`, "3분 외 2개"},
		{"joined", "3 min; etcd", `[{"id":"%s; %s","args":["3 min","etcd"]},{"id":"%d min","args":["3"]}]`, "3분; etcd"},
		{"a new message stays English", "new after 3 min", `[{"id":"new after %s","args":["3 min"]},{"id":"%d min","args":["3"]}]`, "new after 3 min"},
		{"English is not parsed", "4 min", `[{"id":"%d min","args":["3"]}]`, "4 min"},
		{"its own argument", "x", `[{"id":"%s","args":["x"]}]`, "x"},
		{"too few arguments", "%d min", `[{"id":"%d min","args":[]}]`, "%d min"},
		{"saved without IDs", "4 min", `null`, "4분"},
	} {
		r := &report.Report{Findings: []report.Finding{{Message: tc.text}}}
		if err := json.Unmarshal([]byte(tc.messages), &r.Messages); err != nil {
			t.Fatal(err)
		}
		if got := words.For("ko").Report(r, report.Options{}).Findings[0].Message; got != tc.want {
			t.Errorf("%s: %q, want %q", tc.name, got, tc.want)
		}
		if r.Findings[0].Message != tc.text {
			t.Errorf("%s: the report was changed", tc.name)
		}
	}
}
