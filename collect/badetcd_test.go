//go:build linux

package collect

import (
	"net"
	"os"
	"path"
	"slices"
	"strings"
	"testing"
	"time"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"google.golang.org/grpc"
	"google.golang.org/protobuf/types/known/emptypb"

	"coldplane/bundle/archive"
	"coldplane/internal/tools/testenv"
)

// TestEtcdThatAnswersBadly: the database on disk is taken in place of a snapshot.
func TestEtcdThatAnswersBadly(t *testing.T) {
	t.Run("empty answers", func(t *testing.T) { takesFromDisk(t, func(*run, string) any { return &emptypb.Empty{} }) })
	for name, stalls := range map[string]bool{"half a snapshot": false, "one that stalls": true} {
		t.Run(name, func(t *testing.T) {
			takesFromDisk(t, func(r *run, method string) any {
				if method == "Status" {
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
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("../testdata/incident/nodes/cp2")); err != nil {
		t.Fatal(err)
	}
	root, err := openRoot(dir)
	if err != nil {
		t.Fatal(err)
	}
	defer root.close()
	r := &run{o: Options{SpoolDir: t.TempDir(), Deadline: time.Second}.withDefaults(), root: root, scan: newScan(), paths: findWiring(root)}
	const later = "var/lib/etcd/member/snap/00000000000000ff-00000000000fffff.snap"
	r.paths.endpoints = []string{serve(t, func(method, _ string) any {
		if err := os.WriteFile(path.Join(dir, later), nil, 0o600); err != nil {
			t.Error(err)
		}
		return answer(r, method)
	})}
	k := r.one(t.Context(), t.Context(), &source{run: r.etcd, deadline: time.Minute})
	if slices.ContainsFunc(k.staged, func(st staged) bool { return st.entry.Path == later }) {
		t.Error("a raft snapshot is taken that may be younger than the database")
	}
	if !slices.ContainsFunc(k.staged, func(st staged) bool { return st.entry.Consistency == archive.RawClean }) {
		t.Errorf("no database: %+v", k.res)
	}
}

// TestSilentMembers: one that is gone is evidence, one behind a firewall is not.
func TestSilentMembers(t *testing.T) {
	gone, walled := testenv.URL(t, "http"), testenv.URL(t, "http")
	own := serve(t, func(method, own string) any {
		switch method {
		case "MemberList":
			return &pb.MemberListResponse{Header: &pb.ResponseHeader{MemberId: 7}, Members: []*pb.Member{{ClientURLs: []string{own}},
				{ClientURLs: []string{gone.String()}, PeerURLs: []string{gone.String()}}, {ClientURLs: []string{walled.String()}, PeerURLs: []string{own}}}}
		case "Status":
			return &pb.StatusResponse{Leader: 7}
		}
		return &emptypb.Empty{}
	})
	r := &run{o: Options{}.withDefaults(), paths: wiring{endpoints: []string{own}}}
	got := map[string]string{}
	for _, st := range r.one(t.Context(), t.Context(), &source{run: r.etcdStatus}).staged {
		got[path.Base(st.entry.Path)] = string(st.mem)
	}
	if strings.Count(got["status.json"], `"health": false`) != 1 || !strings.Contains(got["status.json"], gone.Host) || !strings.Contains(got["alarm-list.json"], "member_id") {
		t.Error(got)
	}
}

// serve answers every gRPC call with one message, and returns its URL.
func serve(t *testing.T, answer func(method, own string) any) string {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	own := "http://" + l.Addr().String()
	srv := grpc.NewServer(grpc.UnknownServiceHandler(func(_ any, s grpc.ServerStream) error {
		method, _ := grpc.MethodFromServerStream(s)
		return s.SendMsg(answer(path.Base(method), own))
	}))
	go srv.Serve(l)
	t.Cleanup(srv.Stop)
	return own
}
