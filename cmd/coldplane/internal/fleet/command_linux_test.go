package fleet

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestCommand(t *testing.T) {
	t.Setenv("AWS_SECRET_ACCESS_KEY", "hidden")
	t.Setenv("MINIO_ROOT_PASSWORD", "hidden")
	t.Setenv("KEPT", "kept")
	dir := t.TempDir()
	exe := filepath.Join(dir, "program")
	script := "#!/bin/sh\n[ \"$6\" = crash ] && kill -KILL $$\nenv > \"${4#--out=}\"\n"
	if err := os.WriteFile(exe, []byte(script), 0o700); err != nil {
		t.Fatal(err)
	}
	a, err := Command(exe, nil)(t.Context(), dir, "input", t.TempDir())
	if env := string(a.Report); err != nil || strings.Contains(env, "=hidden") || !strings.Contains(env, "KEPT=kept") {
		t.Errorf("the environment has credentials, or lacks the rest: %v %s", err, a.Error)
	}
	if a, err = Command(exe, nil)(t.Context(), dir, "crash", t.TempDir()); err != nil || !strings.Contains(a.Error, "killed") {
		t.Errorf("a crash: %+v, %v", a, err)
	}
}
