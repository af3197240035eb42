package bench

import (
	"fmt"
	"math/rand/v2"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/embed"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

// withLog is the shape of a data directory with 200 MiB of database and five full segments of log.
const withLog = "with-log"

// writeWithLog has a real etcd write it. The objects are older than the log. Three in five of the
// updates have the size of a Lease, and one in fifty loses a conflict.
func writeWithLog(t *testing.B, dir string) {
	const writers, objects, leases, fullSegments = 50, 760, 10, 5
	config := embed.NewConfig()
	config.Dir, config.MaxWalFiles, config.LogLevel = dir, 0, "fatal"
	config.ListenPeerUrls, config.ListenClientUrls = []url.URL{testenv.URL(t, "http")}, []url.URL{testenv.URL(t, "http")}
	etcd, err := embed.StartEtcd(config)
	if err != nil {
		t.Fatal(err)
	}
	<-etcd.Server.ReadyNotify()
	server, revisions := etcd.Server, [writers][objects]int64{}
	round := func(n int, object func(r *rand.Rand, i int) int) {
		var g errgroup.Group
		for w := range writers {
			r := rand.New(rand.NewPCG(uint64(w), uint64(server.KV().Rev())))
			g.Go(func() error {
				for i := range n {
					o, size := object(r, i), 400
					if o >= leases {
						size = 1000 + r.IntN(5000)
					}
					expected := revisions[w][o]
					for range 1 + r.IntN(50)/49 {
						resp, err := server.Txn(t.Context(), configMapUpdate(fmt.Sprint("team-", w), fmt.Sprint("app-", o), strings.Repeat(fmt.Sprintf("%016x", r.Uint64()), size/16), expected))
						if err != nil {
							return err
						} else if resp.Succeeded {
							revisions[w][o] = resp.Header.Revision
						}
					}
				}
				return nil
			})
		}
		if err := g.Wait(); err != nil {
			t.Fatal(err)
		}
	}
	segments := func() []string {
		names, _ := filepath.Glob(filepath.Join(dir, "member/wal/*.wal"))
		return names
	}
	round(objects, func(_ *rand.Rand, i int) int { return i })
	for before := len(segments()); len(segments()) <= before+fullSegments; {
		if _, err := server.Compact(t.Context(), &pb.CompactionRequest{Revision: server.KV().Rev() - 8000, Physical: true}); err != nil {
			t.Fatal(err)
		}
		round(80, func(r *rand.Rand, _ int) int {
			return r.IntN([]int{leases, leases, leases, objects / 4, objects}[r.IntN(5)])
		})
	}
	etcd.Close()
	for all := segments(); len(all) > fullSegments+1; all = all[1:] {
		if err := os.Remove(all[0]); err != nil {
			t.Fatal(err)
		}
	}
}

// configMapUpdate is kube-apiserver's request.
func configMapUpdate(namespace, name, text string, expected int64) *pb.TxnRequest {
	key := []byte("/registry/configmaps/" + namespace + "/" + name)
	raw, _ := (&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: namespace}, Data: map[string]string{"text": text}}).Marshal()
	value, _ := (&runtime.Unknown{TypeMeta: runtime.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"}, Raw: raw}).Marshal()
	return &pb.TxnRequest{
		Compare: []*pb.Compare{{Key: key, Target: pb.Compare_MOD, TargetUnion: &pb.Compare_ModRevision{ModRevision: expected}}},
		Success: []*pb.RequestOp{{Request: &pb.RequestOp_RequestPut{RequestPut: &pb.PutRequest{Key: key, Value: append([]byte("k8s\x00"), value...)}}}},
		Failure: []*pb.RequestOp{{Request: &pb.RequestOp_RequestRange{RequestRange: &pb.RangeRequest{Key: key}}}},
	}
}

// BenchmarkRescue runs beside etcdutl defrag, which also rewrites every record.
func BenchmarkRescue(t *testing.B) {
	bin, etcdutl := clitest.Program(t), clitest.PeerTool(t, "etcdutl", "go.etcd.io/etcd/etcdutl/v3")
	for _, in := range shapes(withLog, "205MiB", "2GiB") {
		t.Run(filepath.Base(in), func(t *testing.B) {
			input, dir := peerFile(t, in), t.TempDir()
			db, out := input, filepath.Join(dir, "rescued.db")
			if info, err := os.Stat(input); err == nil && info.IsDir() {
				db = filepath.Join(input, "member/snap/db")
			}
			fresh := exec.Command("sh", "-c", `rm -f "$1/rescued.db" && mkdir -p "$1/member/snap" && cp "$0" "$1/member/snap/db" && sync`, db, dir).Args
			timePeers(t, db,
				&peer{name: "etcdutl defrag", before: fresh, args: []string{etcdutl, "defrag", "--data-dir", dir}},
				&peer{name: "coldplane rescue", before: []string{"rm", "-f", out}, args: []string{"sh", "-c", `"$@" || test $? = 1`, "sh", bin, "rescue", "-q", input, "--out", out}})
		})
	}
}
