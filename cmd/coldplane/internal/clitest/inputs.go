package clitest

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"testing"
)

// GenerateFleet makes n small clusters: single bundles, folders of bundles,
// databases, and every twentieth a file that is none of these.
func GenerateFleet(t testing.TB, n int) string {
	dir := t.TempDir()
	for i := range n {
		name := filepath.Join(dir, fmt.Sprintf("c%04d", i))
		node := fmt.Sprintf("cp%d", i%3+1)
		copyFile := func(from, to string) {
			b, err := os.ReadFile(from)
			if err := errors.Join(err, os.MkdirAll(filepath.Dir(to), 0o700), os.WriteFile(to, b, 0o600)); err != nil {
				t.Fatal(err)
			}
		}
		switch {
		case i%20 == 5:
			copyFile("../../../docs/report.png", name+".tar.zst")
		case i%5 == 0:
			copyFile("../../../testdata/golden/bundle-1.tar.zst", name+".tar.zst")
		case i%5 == 1:
			for _, node := range []string{"cp1", "cp2", "cp3"} {
				copyFile("../../../testdata/demo/"+node+".tar.zst", filepath.Join(name, node+".tar.zst"))
			}
		case i%5 == 2:
			copyFile("../../../testdata/demo/"+node+".tar.zst", name+".tar.zst")
		case i%5 == 3:
			copyFile(filepath.Join("../../../testdata/incident", "nodes", node, "var/lib/etcd/member/snap/db"), name+".db")
		default:
			if err := os.CopyFS(filepath.Join(name, "logs"), os.DirFS(filepath.Join("../../../testdata/incident", "nodes", node, "var/log"))); err != nil {
				t.Fatal(err)
			}
		}
	}
	return dir
}

func ReadFile(t testing.TB, p string) []byte {
	t.Helper()
	b, err := os.ReadFile(p)
	if err != nil {
		t.Fatal(err)
	}
	return b
}
