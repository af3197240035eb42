package recovery

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/tools/testenv"
)

// Each name is put in the place of the one before it, so that every spelling is also found again.
func TestOddNamesSurviveShellSedAndYAML(t *testing.T) {
	if _, err := exec.LookPath("sed"); err != nil {
		testenv.Missing(t, "needs sed")
	}
	dir := t.TempDir()
	file, old := filepath.Join(dir, "etcd.yaml"), "/var/lib/my etcd"
	text := "other: /var/lib/my etcd\nhostPath:\n  path: \"/var/lib/my etcd\" # moved\n"
	for _, name := range []string{"/srv/a b", "/srv/it's $(touch x) `touch x`", `/srv/"a" \n & | [b]* ^$`, "/srv/a: #b", "/srv/데이터", "/srv/a:", "/srv/plain"} {
		e, ok := newEdit(text, setScalar(text, "path", old, name))
		if !ok {
			t.Fatalf("%s: no edit of\n%s", name, text)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		sh := exec.CommandContext(t.Context(), "sh", "-c", strings.Join(append(e.unchanged(file), e.sed("", file)), " && "))
		sh.Dir = dir
		out, err := sh.Output()
		var got struct {
			Other    string
			HostPath struct{ Path string } `yaml:"hostPath"`
		}
		if err != nil || string(out) != e.result() || yaml.Unmarshal(out, &got) != nil || got.HostPath.Path != name || got.Other != "/var/lib/my etcd" {
			t.Fatalf("%s: %v\n%s", name, err, out)
		}
		text, old = string(out), name
	}
	if files, _ := os.ReadDir(dir); len(files) != 1 {
		t.Errorf("a name was run as a command: %v", files)
	}
	if _, ok := newEdit(text, setScalar(text, "path", old, "/srv/a\nb")); ok {
		t.Error("a line break was written into a manifest")
	}
}
