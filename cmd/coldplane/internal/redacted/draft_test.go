package redacted

import (
	"io"
	"strings"
	"testing"

	"coldplane/bundle"
	"coldplane/bundle/bundletest"
	"coldplane/report"
)

// TestAnalyze has an analysis that redacts nothing, and quotes a text if the log has it.
func TestAnalyze(t *testing.T) {
	const entry, key = "I0512 09:30:00.000000       1 a.go:1] ", "MIIEowIBAAKCAQEAuvwxyzabcdefghijk"
	filler := strings.Repeat(entry+"all is well\n", smallestDraft/len(entry))
	first := strings.Count(filler, "\n") + 1
	for name, c := range map[string]struct {
		lines, quote string
		cited        int // among the lines, from 1
		secret       bool
	}{
		"a name":             {lines: entry + `volume "default-token-r2q2h" is mounted`, quote: "r2q2h", cited: 1},
		"a user of a URL":    {lines: entry + "https://admin:Tr0ub4dor3@db/", quote: "admin", cited: 1},
		"a password":         {lines: entry + "password=Tr0ub4dor3", quote: "Tr0ub4dor3", secret: true},
		"a cut password":     {lines: entry + "password=Tr0ub4dor3Zq", quote: "Tr0ub4dor", cited: 1, secret: true},
		"an escaped line":    {lines: entry + `"password:\nTr0ub4dor3"`, quote: "Tr0ub4dor3", secret: true},
		"a word of a block":  {lines: "password: |\n" + strings.Repeat("  first\n", 9) + "  otter", quote: "otter", secret: true},
		"a line of a key":    {lines: entry + "-----BEGIN PRIVATE KEY-----\n" + strings.Repeat(entry+"AAAA\n", 9) + entry + key + "\n" + entry + "-----END PRIVATE KEY-----", quote: key, secret: true},
		"only short words":   {lines: "password: |\n  p@s$w0r!", quote: "p@s$w0r!", cited: 2, secret: true},
		"only a cited place": {lines: entry + "otter\npassword: |\n  otter\n" + entry + "otter", quote: "otter", cited: 3, secret: true},
	} {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			const log = "/var/log/pods/kube-system_etcd-cp1_u/etcd/0.log"
			bundletest.Write(t, dir, map[string]string{log: filler + c.lines + "\n" + filler})
			set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
			if err != nil {
				t.Fatal(err)
			}
			defer set.Close()
			v, err := Open(t.Context(), set)
			if err != nil {
				t.Fatal(err)
			}
			read := func() string {
				f, err := v.Set.Nodes[0].Stat(log)
				if err != nil {
					t.Fatal(err)
				}
				content, err := f.Open()
				if err != nil {
					t.Fatal(err)
				}
				text, _ := io.ReadAll(bundle.Reader(content))
				return string(text)
			}
			runs := 0
			_, drafted, err := v.Analyze(func() (*report.Report, error) {
				if runs++; runs == 1 && !strings.Contains(read(), c.lines) {
					t.Error("the first analysis reads no draft")
				} else if runs == 2 && strings.Contains(read(), c.lines) {
					t.Error("the second analysis reads the draft")
				}
				finding := report.Finding{Message: c.quote, Evidence: make([]report.Evidence, 1)}
				if c.cited > 0 {
					finding.Evidence[0].Line = first + c.cited - 1
				}
				return &report.Report{Findings: []report.Finding{finding}}, nil
			})
			if err != nil || drafted == c.secret || (runs == 2) != c.secret {
				t.Errorf("%d runs, drafted is %t, and the error is %v", runs, drafted, err)
			}
			if strings.Contains(read(), "Tr0ub") {
				t.Error("the draft can be read after the analysis")
			}
		})
	}
}
