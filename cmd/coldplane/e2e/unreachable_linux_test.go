package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/bundle/archive"
)

func TestCollectRecordsFailedLogin(t *testing.T) {
	srv, dir := startSSH(t), t.TempDir()
	if err := os.Remove(filepath.Join(filepath.Dir(srv.config), "user")); err != nil {
		t.Fatal(err)
	}
	code, _, errs := coldplane(t, "collect", "--nodes", "root@cp2", "--root", t.TempDir(), "-o", dir, "--ssh-config", srv.config)
	files, _ := filepath.Glob(dir + "/*.tar.zst")
	if code != exitFailure || len(files) != 1 || !strings.Contains(errs, "login failed") {
		t.Fatalf("exit %d, %v: %s", code, files, errs)
	}
	v := stateOf(t, files[0])
	if h := v.Header; v.State != archive.Intact || h.Format != 1 || h.Node != "cp2" || *h.Unreachable != (archive.Unreachable{Failure: archive.SSHLogin, Address: "127.0.0.1"}) {
		t.Errorf("%s: %+v", v.State, h)
	}
}
