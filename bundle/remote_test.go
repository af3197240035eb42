package bundle

import (
	"errors"
	"os"
	"testing"

	"coldplane/bundle/mountinfo"
)

func TestRemoteMountsAreNotEntered(t *testing.T) {
	dir := t.TempDir()
	root, err := os.OpenRoot(dir)
	if err := errors.Join(err, os.MkdirAll(dir+"/home/a/b", 0o700)); err != nil {
		t.Fatal(err)
	}
	defer root.Close()
	tree := newDirTree(root)
	tree.remote = mountinfo.Mounts{"/home/a"}
	if es, err := tree.readdir("home"); err != nil || len(es) != 1 || !es[0].mtime.IsZero() {
		t.Errorf("the mount point was looked at: %v, %v", es, err)
	}
	if _, err := tree.lstat("home/a/b"); osReason(err) != NotCollected {
		t.Error(err)
	}
}
