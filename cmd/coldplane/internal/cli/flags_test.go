package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestTypedValues(t *testing.T) {
	now := time.Date(2026, 5, 12, 9, 30, 0, 0, time.UTC)
	config := filepath.Join(t.TempDir(), "coldplane.yaml")
	text := "params: {cap102: {HIGH: 0.85}}\nrules: ['cap, pki']\nwaivers: [{rule: pki102, reason: planned, expires: '2026-12-31 09:00'}]\n"
	if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	f := &analyzeFlags{periodFlags: periodFlags{asOf: "now"}, target: "1.36.x", failOn: "HIGH", second: "OFF", config: config, sets: []string{"cap102.high=0.9"}}
	o, fail, err := f.options(&env{now: func() time.Time { return now }}, &globals{})
	if err != nil {
		t.Fatal(err)
	}
	if !o.AsOf.Equal(now) || o.Target != "v1.36.0" || fail != "high" || len(o.Params["CAP102"]) != 1 || o.Params["CAP102"]["high"] != 0.9 || o.Waivers[0].Expires.Hour() != 9 {
		t.Errorf("fail on %s, options %+v", fail, o)
	}
	if outs, err := outputs("YML", "", []string{"MD=r.md"}); err != nil || outs[0].format != "yaml" || outs[1].format != "markdown" {
		t.Errorf("outputs %v: %v", outs, err)
	}
	for _, args := range [][]string{{"rules", "-o", "JSON"}, {"rules", "-o", "md"}, {"explain", "pki102", "--lang", "KO"}, {"version", "--quiet=false"}} {
		if code, _, errs := command(t, args...); code != exitOK {
			t.Errorf("%q: exit %d: %s", args, code, errs)
		}
	}
}

func TestMistypedCommand(t *testing.T) {
	for line, want := range map[string]string{
		"analyse x":         "did you mean coldplane analyze?",
		"analyse x -o json": "did you mean coldplane analyze?",
		"etcd stats":        "did you mean coldplane etcd status?",
		"status x":          "did you mean coldplane etcd status?",
		sampleDir:           "did you mean coldplane analyze " + sampleDir + "?",
		"frobnicate":        "see coldplane --help",
	} {
		if code, _, errs := command(t, strings.Fields(line)...); code != exitUsage || !strings.Contains(errs, "unknown command") || !strings.Contains(errs, want) {
			t.Errorf("%s: exit %d: %s", line, code, errs)
		}
	}
}

func TestVersionFlag(t *testing.T) {
	_, want, _ := command(t, "version")
	if code, got, errs := command(t, "--version"); code != exitOK || got != want || got == "" {
		t.Errorf("exit %d: %q, want %q: %s", code, got, want, errs)
	}
}

func TestHelpShowsPlainBools(t *testing.T) {
	for _, line := range []string{"--help", "analyze -h", "help etcd status", "completion bash --help"} {
		if code, out, _ := command(t, strings.Fields(line)...); code != exitOK || !strings.Contains(out, "--quiet ") || strings.Contains(out, "true|false") || strings.Contains(out, "default false") {
			t.Errorf("%s: exit %d: %s", line, code, out)
		}
	}
}
