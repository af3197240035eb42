package words_test

import (
	"encoding/json"
	"testing"

	"coldplane/report"
	"coldplane/report/words"
)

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
