package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestUnreadFilesAreNamed(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"etcd.log": "2026-01-02 03:04:05.678901 I | etcdmain: etcd Version: 3.3.1\n", "screen.png": "\x89PNG\x00"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, format := range []string{"text", "json", "markdown", "html", "sarif"} {
		if _, out, _ := command(t, "analyze", dir, "-o", format); strings.Count(out, "not a supported format") == 0 || !strings.Contains(out, "screen.png") {
			t.Errorf("%s does not name screen.png:\n%s", format, out)
		}
	}
}
