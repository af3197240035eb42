package cli

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// What a user may get wrong in the file of --domains has its own line.
func TestDomains(t *testing.T) {
	dir := t.TempDir()
	write := func(text string) string {
		p := filepath.Join(dir, "domains.yaml")
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	if got, err := readDomains(write("rack-a: [cp1, cp2]\nrack-b: [cp3]\n")); err != nil || len(got) != 2 || len(got["rack-a"]) != 2 {
		t.Errorf("%v, %v", got, err)
	}
	for text, want := range map[string]string{
		"":                             "expected a map of failure domains",
		"rack-a: cp1\n":                "expected a map of failure domains",
		"- rack-a\n":                   "expected a map of failure domains",
		"rack-a: [cp1\n":               "line 1",
		"rack-a: []\n":                 `domain "rack-a" has no nodes`,
		"rack-a: [cp1]\nrack-a: [b]\n": "expected a map of failure domains",
	} {
		if _, err := readDomains(write(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: %v", text, err)
		}
	}
	if code, _, errs := command(t, "analyze", "--domains", dir, dir); code != exitUsage || !strings.Contains(errs, "not a regular file") {
		t.Errorf("a directory: %d %s", code, errs)
	}
	if code, _, errs := command(t, "analyze", "--domains", filepath.Join(dir, "none"), dir); code != exitUsage || !strings.Contains(errs, "--domains") {
		t.Errorf("a missing file: %d %s", code, errs)
	}
}

func TestConfigValues(t *testing.T) {
	for text, want := range map[string]string{
		"params:\n  PKI102:\n    medium: \"45\"\n":  "",
		"params:\n  PKI102:\n    medium: 45 days\n": `line 3: params.PKI102.medium: "45 days" is not a number`,
		"params: {}\nrules: PKI102\n":               "line 2: rules: expected a list",
		"waiver: []\n":                              `unknown field "waiver"`,
	} {
		p := filepath.Join(t.TempDir(), "coldplane.yaml")
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		c, err := readConfig(p)
		if want == "" && (err != nil || c.Params["PKI102"]["medium"] != 45) || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: %v, %v", text, c, err)
		}
	}
}
