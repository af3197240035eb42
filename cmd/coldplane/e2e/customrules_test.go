package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCustomRules(t *testing.T) {
	dir := t.TempDir()
	write := func(name, text string) string {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	const rule = "apiVersion: coldplane/v1\nid: ACM009\ntitle: \"Too \\e[31mred\"\nseverity: high\nwhy: Our own why.\nfix: Mend it.\nforEach: components\nwhen: "
	write("own/a.yaml", rule+"item.name == 'etcd'\n")
	write("own/a_test.yaml", "- log: a line\n  program: kubelet\n  expect: fail\n")
	write("typo/a.yaml", rule+"item.nam == 'etcd'\n")
	write("failing/a.yaml", rule+"item.flags['nope'] == ''\n")
	own, typo, failing, saved := filepath.Join(dir, "own"), filepath.Join(dir, "typo"), filepath.Join(dir, "failing"), filepath.Join(dir, "report.json")
	config := write("coldplane.yaml", "rulesDir: own\nrules: [ACM]\nwaivers:\n- {rule: ACM009, reason: known}\n")
	const input = "../../../testdata/incident/nodes/cp3/etc/kubernetes"
	for _, c := range []struct {
		args []string
		code int
		want string
	}{
		{[]string{"rules", "lint", examplesDir + "/rules"}, exitOK, "3 rules and 9 cases are valid."},
		{[]string{"rules", "test", examplesDir + "/rules"}, exitOK, "9 passed, 0 failed"},
		{[]string{"rules", "lint", typo}, exitUsage, "a.yaml:8: when: undefined field 'nam'"},
		{[]string{"rules", "test", own}, exitFindings, "expected fail, got unknown"},
		{[]string{"rules", "test", failing}, exitFindings, "ACM009 has no cases"},
		{[]string{"rules", "--rules-dir", own}, exitOK, `Too \x1b[31mred`},
		{[]string{"rules", "--rules-dir", own, "-o", "markdown"}, exitOK, "Our own why."},
		{[]string{"explain", "acm009", "--config", config}, exitOK, "Our own why."},
		{[]string{"explain", "ACM009"}, exitUsage, "--rules-dir"},
		{[]string{"analyze", input, "--rules-dir", typo}, exitUsage, "a.yaml:8:"},
		{[]string{"analyze", input, "--rules-dir", failing, "--rules", "ACM"}, exitFailure, "no such key: nope"},
		{[]string{"analyze", input, "--rules-dir", own, "--set", "ACM009.x=1"}, exitUsage, "ACM009 has no parameters"},
		{[]string{"analyze", input, "--config", config}, exitOK, "1 finding waived"},
		{[]string{"analyze", input, "--rules-dir", own, "--rules", "ACM", "--report", "json=" + saved}, exitFindings, "ACM009"},
		{[]string{"analyze", input, "--rules-dir", own, "--rules", "ACM", "--baseline", saved}, exitOK, "1 unchanged"},
		{[]string{"diff", saved, input, "--rules-dir", own, "--rules", "ACM"}, exitOK, ""},
		{[]string{"render", saved, "-o", "sarif"}, exitOK, "Our own why."},
		{[]string{"render", saved, "-o", "html"}, exitOK, "Our own why."},
		{[]string{"render", saved, "-o", "markdown"}, exitOK, "Mend it."},
		{[]string{"render", saved, "-o", "junit"}, exitOK, "ACM009 Too"},
	} {
		code, out, errs := command(t, c.args...)
		if out += errs; code != c.code || !strings.Contains(out, c.want) || strings.Contains(out, "\x1b") {
			t.Errorf("%v: exit %d, want %d and %q without control characters:\n%.1500s", c.args, code, c.code, c.want, out)
		}
	}
}

const examplesDir = "../../../examples"
