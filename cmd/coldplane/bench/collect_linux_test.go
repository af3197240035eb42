package bench

import (
	"os/exec"
	"path/filepath"
	"testing"

	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
)

// BenchmarkCollect runs beside tar and zstd.
func BenchmarkCollect(t *testing.B) {
	database := filepath.Join(peerNodes(t, peerFile(t, "256MiB"), 1), "nodes/cp1")
	logs := filepath.Join(inputDir(t), "logs")
	if out, err := exec.Command("sh", "-c", `cp -rT "$0" "$1" && tar -I zstd -C "$1" -xf "$2" --wildcards '*.log*'`,
		filepath.Join(incident, "nodes/cp1"), logs, logBundle(t, 64)).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for name, root := range map[string]string{"database": database, "logs": logs} {
		t.Run(name, func(t *testing.B) {
			bundletest.Write(t, root, map[string]string{"etc/containerd/config.toml": `password = "Winter26#harbor"` + "\n"}) // for the search
			out := filepath.Join(t.TempDir(), "out.tar.zst")
			fresh := []string{"rm", "-f", out}
			timePeers(t, root,
				&peer{name: "tar -I zstd", before: fresh, args: []string{"tar", "-I", "zstd", "-cf", out, "-C", root, "."}},
				&peer{name: "coldplane collect", before: fresh, args: []string{clitest.Program(t), "collect", "-q", "--root", root, "-o", out, "--rate", "0", "--low-priority=false"}})
		})
	}
}

// BenchmarkScrub runs beside a copy that is synced to the disk.
func BenchmarkScrub(t *testing.B) {
	for _, shape := range []string{"256MiB", "2GiB"} {
		t.Run(shape, func(t *testing.B) {
			db, out := peerFile(t, shape), filepath.Join(t.TempDir(), "out.db")
			fresh := []string{"sh", "-c", `rm -f "$0" && sync`, out}
			timePeers(t, db,
				&peer{name: "cp and sync", before: fresh, args: []string{"sh", "-c", `cp --reflink=never "$0" "$1" && sync "$1"`, db, out}},
				&peer{name: "coldplane scrub --level secrets", before: fresh, args: []string{clitest.Program(t), "scrub", "-q", "--level", "secrets", db, out}},
				&peer{name: "coldplane scrub", before: fresh, args: []string{clitest.Program(t), "scrub", "-q", db, out}})
		})
	}
}
