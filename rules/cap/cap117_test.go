package cap

import (
	"path/filepath"
	"testing"

	"coldplane/internal/kine/kinetest"
)

// The SQL of the fix must keep the current value of every key, however old.
func TestCompactSQL(t *testing.T) {
	path := filepath.Join(t.TempDir(), "state.db")
	kinetest.Write(t, path, `put /old times=3
put /deleted
delete /deleted
put /changed rev=10 times=2
put /changed rev=4500
put /new rev=5000
`)
	got := kinetest.Run(t, path, compactSQL+"; SELECT group_concat(id || name, ' '), max(prev_revision) FROM (SELECT * FROM kine ORDER BY id);")
	if want := "1compact_rev_key 4/old 11/changed 4500/changed 5000/new|4000"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
