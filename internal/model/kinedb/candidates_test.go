package kinedb

import (
	"os"
	"path/filepath"
	"testing"

	"coldplane/bundle"
)

func TestSearchLeavesOtherFilesUnread(t *testing.T) {
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "notes.txt"), []byte("hello there\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	s, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer s.Close()
	if found, unread := Candidates(s.Nodes[0]), s.Inputs[0].Unread(); len(found) != 0 || len(unread) != 1 {
		t.Errorf("found %v, not read %v", found, unread)
	}
}
