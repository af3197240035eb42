package cap

import (
	"testing"

	"coldplane/analyze/etcddb"
)

func TestFill(t *testing.T) {
	for _, c := range []struct {
		size int64
		q    etcddb.Quota
		want float64
	}{
		{gib, etcddb.Quota{Bytes: 2 * gib}, 0.5}, {gib, etcddb.Quota{Bytes: 2 * gib, Assumed: true}, 0.5},
		{4 * gib, etcddb.Quota{Bytes: 2 * gib}, 2}, {gib, etcddb.Quota{Bytes: -1, Off: true}, 0},
		{4 * gib, etcddb.Quota{Bytes: 2 * gib, Assumed: true}, 0}, // it cannot be the default
	} {
		if got := fill(c.size, &c.q); got != c.want {
			t.Errorf("%d of %+v: %v instead of %v", c.size, c.q, got, c.want)
		}
	}
}
