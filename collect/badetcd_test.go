//go:build linux

package collect

import (
	"net"
	"path"
	"slices"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"

	"coldplane/bundle/archive"
)

// TestEtcdThatAnswersBadly: the database on disk is taken in place of a snapshot.
func TestEtcdThatAnswersBadly(t *testing.T) {
	t.Run("empty answers", func(t *testing.T) { takesFromDisk(t, func(*run, string) any { return &emptypb.Empty{} }) })
	for name, stalls := range map[string]bool{"half a snapshot": false, "one that stalls": true} {
		t.Run(name, func(t *testing.T) {
			takesFromDisk(t, func(r *run, method string) any {
				if path.Base(method) == "Status" {
					return &pb.StatusResponse{Header: &pb.ResponseHeader{MemberId: r.ownDirs()[0].member}}
				}
				if stalls {
					<-t.Context().Done()
					return &emptypb.Empty{}
				}
				return &pb.SnapshotResponse{Blob: r.root.small("/var/lib/etcd/member/snap/db")[:32<<10]}
			})
		})
	}
}

func takesFromDisk(t *testing.T, answer func(r *run, method string) any) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	root, err := openRoot("../testdata/incident/nodes/cp2")
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	r := &run{o: Options{SpoolDir: t.TempDir(), Deadline: time.Second}.withDefaults(), root: root, scan: newScan(), paths: findWiring(root)}
	r.paths.endpoints = []string{"http://" + l.Addr().String()}
	srv := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(s)
		return s.SendMsg(answer(r, method))
	}))
	go srv.Serve(l)
	defer srv.Stop()
	k := r.one(t.Context(), t.Context(), &source{run: r.etcd, deadline: time.Minute})
	if !slices.ContainsFunc(k.staged, func(st staged) bool { return st.entry.Consistency == archive.RawClean }) {
		t.Errorf("no database: %+v", k.res)
	}
}
