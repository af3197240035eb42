package bench

import (
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

func analyze(t *testing.B, name string, args ...string) *peer {
	return &peer{name: strings.TrimSpace("coldplane analyze " + name), args: append([]string{clitest.Program(t), "analyze", "-q", "--fail-on", "none"}, args...)}
}

func BenchmarkDatabase(t *testing.B) {
	etcdutl := clitest.PeerTool(t, "etcdutl", "go.etcd.io/etcd/etcdutl/v3")
	sha256 := filepath.Join(t.TempDir(), "sha256")
	if out, err := exec.Command("go", "build", "-o", sha256, "./testdata/sha256").CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	for _, shape := range shapes("256MiB", "valid", "key-dense", "2GiB") {
		t.Run(filepath.Base(shape), func(t *testing.B) {
			db := peerFile(t, shape)
			timePeers(t, db, &peer{name: "etcdutl snapshot status", args: []string{etcdutl, "snapshot", "status", db}}, analyze(t, "", db),
				&peer{name: "with --no-checksum", args: analyze(t, "", "--no-checksum", db).args},
				&peer{name: "with --second-opinion on", args: analyze(t, "", "--second-opinion", "on", db).args},
				&peer{name: "etcd top", args: []string{clitest.Program(t), "etcd", "top", "-q", db}})
			withoutSHA := func(name string, args ...string) *peer {
				return &peer{name: name, args: append([]string{"env", "GODEBUG=cpu.sha=off"}, args...)}
			}
			timeInTurn(t, "without SHA instructions", []*peer{withoutSHA("Go's SHA-256", sha256, db), withoutSHA("coldplane analyze", analyze(t, "", db).args...)})
		})
	}
}

func BenchmarkDemo(t *testing.B) { timePeers(t, demo, analyze(t, "", demo)) }

func BenchmarkOutage(t *testing.B) {
	logs := logBundle(t, 256)
	timePeers(t, logs, analyze(t, "", logs))
}

func BenchmarkNodes(t *testing.B) {
	db := peerFile(t, "node")
	timePeers(t, db, analyze(t, "of 3 nodes", peerNodes(t, db, 3)), analyze(t, "of 30 nodes", peerNodes(t, db, 30)))
}

func BenchmarkSmall(t *testing.B) {
	timePeers(t, incident, &peer{name: "coldplane version", args: []string{clitest.Program(t), "version"}}, analyze(t, "of one root", incident+"/nodes/cp2"))
}
