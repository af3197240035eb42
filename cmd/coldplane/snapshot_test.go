package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

// The lab starts etcd on the result.
func TestSnapshotRestore(t *testing.T) {
	dir := t.TempDir()
	good, bad := filepath.Join(dir, "good.db"), filepath.Join(dir, "bad.db")
	if err := storetest.Write(good, "member a1 name=cp1 peer=https://10.0.0.1:2380 client=https://10.0.0.1:2379\nobject\napiVersion: v1\nkind: Namespace\nmetadata: {name: shop}\nend\ntrailer\n"); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(bad, []byte(strings.Repeat("no database ", 4096)), 0o600); err != nil {
		t.Fatal(err)
	}
	restore := func(file, to string, more ...string) (int, string) {
		code, _, errs := command(t, append([]string{"snapshot", "restore", file, "--data-dir", filepath.Join(dir, to), "--name", "cp9",
			"--initial-cluster", "cp9=https://10.0.0.9:2380", "--initial-advertise-peer-urls", "https://10.0.0.9:2380"}, more...)...)
		return code, errs
	}
	if code, errs := restore(good, "new", "--bump-revision", "1000", "--mark-compacted"); code != exitOK {
		t.Fatalf("exit %d: %s", code, errs)
	}
	for want, args := range map[string][]string{"shop": {"get", "namespaces"}, "cp9": {"etcd", "members"}} {
		if _, out, errs := command(t, append(args, filepath.Join(dir, "new"))...); !strings.Contains(out, want) {
			t.Errorf("%v lacks %s: %s%s", args, want, out, errs)
		}
	}
	for want, args := range map[string][]string{
		"exists":         {good, "new"},
		"go together":    {good, "other", "--bump-revision", "5"},
		"missing hash":   {bad, "other"},
		"cannot restore": {bad, "other", "--skip-hash-check"},
	} {
		if code, errs := restore(args[0], args[1], args[2:]...); code != exitUsage || !strings.Contains(errs, want) {
			t.Errorf("%v: exit %d: %s", args, code, errs)
		}
	}
	if left, _ := filepath.Glob(filepath.Join(dir, "other*")); len(left) > 0 {
		t.Errorf("a failed restore has left %v", left)
	}
}
