package main

import (
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"golang.org/x/sync/errgroup"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
)

// withLog is the shape of a data directory with 200 MiB of database and five full segments of log.
const withLog = "with-log"

// writeWithLog has a real etcd write it. The objects are older than the log. Three in five of the
// updates have the size of a Lease, and one in fifty loses a conflict.
func writeWithLog(t *testing.T, dir string) {
	const writers, objects, leases, fullSegments = 50, 760, 10, 5
	m := newEtcdMember(t, t.TempDir(), "cp1")
	m.start(t, m.initial(), "new")
	m.ready(t)
	server, revisions := m.etcd.Server, [writers][objects]int64{}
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
		names, _ := filepath.Glob(filepath.Join(m.dir(), "member/wal/*.wal"))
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
	m.stop()
	for all := segments(); len(all) > fullSegments+1; all = all[1:] {
		if err := os.Remove(all[0]); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Rename(m.dir(), dir); err != nil {
		t.Fatal(err)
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
