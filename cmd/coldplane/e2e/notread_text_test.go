package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A parser that searches a text and finds nothing must not count as having read it.
func TestUnrecognizedTextIsListed(t *testing.T) {
	dir := t.TempDir()
	for name, text := range map[string]string{"notes.txt": "hello there\n", "etcd.log": "2026-01-02 03:04:05.678901 I | etcdmain: etcd Version: 3.4.13\n"} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	_, out, _ := storeCommand(t, "analyze", dir)
	if !strings.Contains(out, "Not read: notes.txt (content not recognized)\n") || strings.Contains(out, "etcd.log (") {
		t.Error(out)
	}
}
