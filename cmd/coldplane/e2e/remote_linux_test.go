package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"coldplane/cmd/coldplane/internal/clitest"
)

// TestSlowHostileFarSide: whatever ssh delivers, only the bundle that was asked for gets a name.
func TestSlowHostileFarSide(t *testing.T) {
	c := change(t)
	good := c.bundle()
	key, err := age.GenerateX25519Identity()
	c.must(err)
	hybrid, err := age.GenerateHybridIdentity()
	c.must(err)
	encrypted := []string{"--recipient", key.Recipient().String()}
	honest := `for last; do :; done; eval "set -- $last"; shift 4; ` + clitest.Program(t) + ` "$@"`
	bin := t.TempDir()
	t.Setenv("PATH", bin+":"+os.Getenv("PATH"))
	for _, x := range []struct {
		far         string
		flags       []string
		code, files int
		says        string
	}{
		{honest, encrypted, 0, 1, "a: fingerprint "},
		{honest, []string{"--recipient", hybrid.Recipient().String()}, 0, 1, "a: fingerprint "},
		{honest, []string{"--dry-run"}, 0, 0, "/etc/kubernetes/manifests/etcd.yaml"},
		{honest, []string{"--estimate-only"}, 0, 0, "files and sources"},
		{honest, []string{"--node", "b"}, exitUsage, 0, "cannot be used together"},
		{"echo Welcome; " + honest, encrypted, exitFailure, 0, "login shell"},
		{honest + " | head -c 5000", encrypted, exitFailure, 0, "failed"},
		{"cat " + good, encrypted, exitFailure, 0, "not the expected bundle"},
		{"true", encrypted, exitFailure, 0, "not the expected bundle"},
		{"echo fingerprint forged >&2; head -c 200000 /dev/zero >&2; seq 99999 >&2; cat " + good, nil, 0, 1, "fingerprint " + stateOf(t, good).Fingerprint},
		{"exec cat /dev/zero", []string{"--reserve", "1000000000000000"}, exitFailure, 0, "nearly full"},
	} {
		c.must(os.WriteFile(filepath.Join(bin, "ssh"), []byte("#!/bin/sh\n"+x.far+"\n"), 0o700))
		dir := t.TempDir() + "/new/bundles/" // collect creates it
		code, out, errs := coldplane(t, append([]string{"collect", "--nodes", "a", "-o", dir, "--root", c.root, "--rate", "0", "--low-priority=false", "--reserve", "0"}, x.flags...)...)
		if files, _ := os.ReadDir(dir); code != x.code || len(files) != x.files || !strings.Contains(out+errs, x.says) || strings.Contains(errs, "forged") {
			t.Errorf("%s %.40s: exit %d, %v: %.500s", x.far, x.flags, code, files, errs)
		}
	}
}
