package history

import (
	"testing"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
)

func TestUnaccountedDeletions(t *testing.T) {
	s := lived(t, "shop/old=1 idle compact purge shop/new=1 a=5 a=6")
	backup := s.backup()
	s.apply(&pb.InternalRaftRequest{DeleteRange: &pb.DeleteRangeRequest{Key: []byte("shop/"), RangeEnd: []byte("shop0")}})
	s.apply(update("c", "1", 0))
	s.apply(update("d", "1", 0))
	expect := func(name string, want int, sources ...Source) {
		h, err := Read(t.Context(), sources, Options{Progress: quiet})
		s.must(err)
		if got, err := h.UnaccountedDeletions(); err != nil || len(got) != want {
			t.Errorf("%s: %v, %v; want %d", name, got, err, want)
		}
	}
	s.log.State(2, 1, s.log.Index())
	s.commit(true)
	expect("before the compaction", 0, s.whole())
	s.compact(s.latest())
	s.must(s.backend.Defrag())
	s.log.State(2, 1, s.log.Index())
	s.commit(true)
	expect("after it", 1, s.whole())
	expect("with a backup", 0, s.whole(), backup)
	expect("with the whole log", 0, source("member", s.database(), s.segments(0)))
}
