package recovery

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/internal/tools/testenv"
	"coldplane/report"
)

const manifest = `spec:
  containers:
  - command:
    - etcd
    - --name=cp1
    - --listen-peer-urls=https://[::1]:2380
    - "--quota-backend-bytes=8GB"
    - --data-dir
    - /var/lib/etcd
    - --debug
    - --password=hunter22
    - --twice=1
    - --twice=2
    # - --old=1
`

// TestEdit runs the real sed, and compares what it changes with the diff that the report shows.
func TestEdit(t *testing.T) {
	if out, _ := exec.Command("sed", "--version").Output(); !strings.Contains(string(out), "GNU") {
		testenv.Missing(t, "needs GNU sed")
	}
	remove := func(flag string) report.Change { return report.Change{Op: report.RemoveFlag, Flag: flag} }
	for name, c := range map[string]struct {
		text    string
		changes []report.Change
		diff    string // "" when the edit must be refused
	}{
		"set":                {manifest, []report.Change{set("listen-peer-urls", "https://[::2]:2380")}, "-    - --listen-peer-urls=https://[::1]:2380\n+    - --listen-peer-urls=https://[::2]:2380"},
		"set in quotes":      {manifest, []report.Change{set("quota-backend-bytes", "1")}, "-    - \"--quota-backend-bytes=8GB\"\n+    - \"--quota-backend-bytes=1\""},
		"add and remove":     {manifest, []report.Change{remove("name"), set("old", "2")}, "-    - --name=cp1\n+    - --old=2"},
		"remove a switch":    {manifest, []report.Change{remove("debug")}, "-    - --debug"},
		"rename a variable":  {"# etcd\nETCD_NAM=a\r\nETCD_NAME_2=b\n", []report.Change{{Op: report.RenameFlag, Flag: "nam", Value: "name"}}, "-ETCD_NAM=a\n+ETCD_NAME=a"},
		"add a variable":     {"# etcd\nETCD_NAME=a\n", []report.Change{set("data-dir", "/d")}, "+ETCD_DATA_DIR=/d"},
		"word of a unit":     {"ExecStart=/bin/etcd --a=1 --b=2 \\\n --c=3\n", []report.Change{set("a", "9")}, "-ExecStart=/bin/etcd --a=1 --b=2 \\\n+ExecStart=/bin/etcd --a=9 --b=2 \\"},
		"argument of k3s":    {"etcd-arg:\n  - \"a=1\"\n", []report.Change{set("a", "2")}, "-  - \"a=1\"\n+  - \"a=2\""},
		"one line of two":    {"v: x/v1beta1\nw: x/v1beta1\n", []report.Change{{Op: report.ReplaceText, Line: 2, Old: "x/v1beta1", Value: "x/v1"}}, "-w: x/v1beta1\n+w: x/v1"},
		"value on next line": {manifest, []report.Change{set("data-dir", "/d")}, ""},
		"secret":             {manifest, []report.Change{remove("password")}, ""},
		"overwritten":        {"- --a=/xxx/11 --b=2\n", []report.Change{set("a", "/t")}, ""},
		"given twice":        {manifest, []report.Change{set("twice", "3")}, ""},
		"absent":             {manifest, []report.Change{remove("old")}, ""},
		"hostile value":      {manifest, []report.Change{set("name", "a|e id")}, ""},
	} {
		t.Run(name, func(t *testing.T) {
			e, ok := newEdit(c.text, c.changes...)
			if ok != (c.diff != "") {
				t.Fatalf("accepted: %v", ok)
			}
			if !ok {
				return
			}
			if got := strings.Join(e.diff, "\n"); got != c.diff {
				t.Errorf("diff:\n%s\nwant:\n%s", got, c.diff)
			}
			file := filepath.Join(t.TempDir(), "it's a file")
			if err := os.WriteFile(file, []byte(c.text), 0o600); err != nil {
				t.Fatal(err)
			}
			out, err := exec.Command("sh", "-c", e.sed("", file)).CombinedOutput()
			if err != nil {
				t.Fatalf("%s: %v: %s", e.sed("", file), err, out)
			}
			count := map[string]int{}
			for line := range strings.Lines(string(out)) {
				count[strings.TrimRight(line, "\r\n")]++
			}
			for line := range strings.Lines(c.text) {
				count[strings.TrimRight(line, "\r\n")]--
			}
			for _, line := range e.diff {
				count[line[1:]] -= map[byte]int{'+': 1, '-': -1}[line[0]]
			}
			for line, n := range count {
				if n != 0 {
					t.Errorf("sed and the diff disagree about %q:\n%s", line, out)
				}
			}
		})
	}
}

// The node's file has the real value, of which a bundle holds only the shape.
func TestEditIgnoresAnOverwrittenValue(t *testing.T) {
	for op, want := range map[report.ChangeOp]string{report.RenameFlag: "s|--typo=|--b=|", report.RemoveFlag: `\|--typo=|d`, report.SetFlag: "s|--typo=.*|--typo=b|"} {
		e, ok := newEdit("    - --typo=111\n", report.Change{Op: op, Flag: "typo", Value: "b"})
		if !ok || e.script[0] != want || strings.Contains(strings.Join(e.diff, ""), "111") {
			t.Errorf("%s: %+v", op, e)
		}
	}
}
