package e2e

import (
	"slices"
	"strings"
	"testing"
	"time"
)

func TestReportsSayHowMuchTheyKnow(t *testing.T) {
	const corpus = "../../../testdata/corpus/"
	for name, c := range map[string]struct {
		input, format string
		has, lacks    []string
	}{
		"the start and the edit": {corpus + "wrong-etcd-port", "text", []string{"Since: 2026-12-26 11:09:37", "Edited: kube-apiserver.yaml, just then"}, []string{"possibl"}},
		"grounds":                {corpus + "wrong-etcd-port", "wide", []string{"Its error points to that cause."}, nil},
		"one fault, once":        {corpus + "kubelet-name-lost", "text", []string{"[DEP101]"}, []string{"PKI303"}},
		"causes before effects":  {corpus + "nospace", "text", []string{"Contributing factors"}, []string{"This also caused"}},
		"nothing has run":        {filesOfCase(t, "apiserver-key-mismatch", "etcd").root, "text", []string{"[PKI201, will fail]"}, []string{"Since"}},
		"by onset":               {tinyRequests(t), "text", []string{"began when --max-request-bytes=10 was set", "[STA303, probable]"}, []string{"possibl"}},
		"no cause":               {corpus + "lived-in-no-backend/w1.tar.zst", "text", []string{"root cause not found", "What fails API:", "New errors that persist"}, []string{"Fix:"}},
		"many certificates":      {corpus + "certificates-expired", "text", []string{"8 more have expired [PKI101]", "Also expired: "}, []string{"CRITICAL PKI101"}},
		"another node":           {corpus + "member-wiped-first/cp1.tar.zst", "text", []string{"on an etcd node other than cp1"}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			_, out, _ := commandAt(t, time.Date(2026, 12, 28, 0, 0, 0, 0, time.UTC), false, "analyze", c.input, "-o", c.format)
			out = strings.Join(strings.Fields(out), " ")
			for _, text := range slices.Concat(c.has, c.lacks) {
				if want := slices.Contains(c.has, text); strings.Contains(out, text) != want {
					t.Errorf("%q should be in it: %t\n%s", text, want, out)
				}
			}
		})
	}
}
