package scan

import (
	"fmt"
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
)

func TestTemplatesInEveryFormat(t *testing.T) {
	for name, format := range map[string]string{
		"klog":     `E0102 03:04:%02d.000000       1 a.go:1] "Sync failed" err="pod web-%x is odd"`,
		"cri":      `2026-01-02T03:04:%02d.1Z stderr F E0102 03:04:05.000000       1 a.go:1] "Sync failed" err="pod web-1%x is odd"`,
		"zap":      `{"level":"warn","ts":"2026-01-02T03:04:%02d.0Z","caller":"a.go:1","msg":"Sync failed","error":"pod web-1%x is odd"}`,
		"logfmt":   `time="2026-01-02T03:04:%02dZ" level=error msg="Sync failed" error="pod web-1%x is odd"`,
		"capnslog": `2026-01-02 03:04:%02d.000000 E | Sync failed: pod web-1%x is odd`,
		"syslog":   `Jan 02 03:04:%02d cp1 kubelet[7]: E0102 03:04:05.000000       1 a.go:1] "Sync failed" err="pod web-1%x is odd"`,
		"journal":  `2026-01-02T03:04:%02d+0000 cp1 kubelet[7]: E0102 03:04:05.000000       1 a.go:1] "Sync failed" err="pod web-1%x is odd"`,
		"docker":   `{"log":"E0102 03:04:%02d.000000       1 a.go:1] Sync failed: pod web-1%x is odd\n","stream":"stderr","time":"2026-01-02T03:04:05.1Z"}`,
	} {
		var b strings.Builder
		for i := range 30 {
			fmt.Fprintf(&b, format+"\n", i, 0x100+i*77)
		}
		r := scanText(t, b.String(), Options{Program: signature.Kubelet})
		if len(r.Errors) != 1 || r.Errors[0].Count != 30 || r.Errors[0].First.Number != 1 || !strings.HasPrefix(r.Errors[0].Last.Text(), "Sync failed: pod web-") {
			t.Errorf("%s: %+v", name, r.Errors)
		}
	}
}

// Errors that are all different neither grow the result nor push out one that goes on.
func TestTemplatesAreBounded(t *testing.T) {
	var b strings.Builder
	for i := range 20000 {
		word := strings.Map(func(c rune) rune { return c - '0' + 'g' }, fmt.Sprint(i))
		fmt.Fprintf(&b, "E0102 03:04:05.000000       1 a.go:1] %s went wrong\nE0102 03:04:05.000000       1 a.go:1] the same again\n", word)
	}
	r := scanText(t, b.String(), Options{Program: signature.Kubelet})
	if len(r.Errors) != keepTemplates || r.Errors[0].Count != 20000 {
		t.Errorf("%d templates, the first %+v", len(r.Errors), r.Errors[0])
	}
}
