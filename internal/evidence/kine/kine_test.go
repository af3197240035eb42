package kine_test

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/internal/evidence/kine"
	"coldplane/internal/evidence/kine/kinetest"
	"coldplane/internal/tools/torture"
)

// spec has 400 rows in the main file, and three transactions in the -wal file.
const spec = `put /registry/configmaps/a/small size=300 times=390
put /registry/configmaps/a/large size=20000 times=9
sql INSERT INTO kine VALUES (NULL, '/registry/pods/a/late', 1, 0, 0, 0, 0, zeroblob(9000), NULL)
sql DELETE FROM kine WHERE id BETWEEN 2 AND 201
sql UPDATE kine SET prev_revision = 201 WHERE name = 'compact_rev_key'
`

func files(t *testing.T, spec string) (path string, main, wal []byte) {
	path = filepath.Join(t.TempDir(), "state.db")
	kinetest.Write(t, path, spec)
	main, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	wal, _ = os.ReadFile(path + kine.WALSuffix)
	return path, main, wal
}

// read returns the rows without their values, which SQLite does not checksum.
func read(t *testing.T, main, wal []byte) (info kine.Info, rows, values string, err error) {
	dir := t.TempDir()
	c, err := kine.Open(t.Context(), dir, bytes.NewReader(main), bytes.NewReader(wal))
	if err != nil {
		return info, "", "", err
	}
	defer c.Close()
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		t.Errorf("the copy has a name: %v", names)
	}
	var ids, rest strings.Builder
	err = c.Each(t.Context(), func(r *kine.Row) error {
		fmt.Fprintln(&ids, r.ID)
		fmt.Fprintln(&rest, string(r.Name), r.Deleted, string(r.Value))
		return nil
	})
	return c.Info, ids.String(), rest.String(), err
}

func TestAgreesWithSQLite(t *testing.T) {
	for name, more := range map[string]string{
		"plain":         "",
		"restarted log": "sql PRAGMA wal_checkpoint(RESTART)\nsql DELETE FROM kine WHERE id = 300\n",
		"shrunk":        "sql VACUUM\n",
		"uncommitted":   "sql PRAGMA cache_size = 2\nsql BEGIN\nsql UPDATE kine SET old_value = zeroblob(5000)\n",
	} {
		t.Run(name, func(t *testing.T) {
			path, main, wal := files(t, spec+more)
			info, _, _, err := read(t, main, wal)
			got := fmt.Sprintf("%d|%d|%d|%d|%d|%d", info.Rows, info.Revision, info.Compacted, info.OldValues, info.Pages, info.FreePages)
			want := kinetest.Run(t, path, `SELECT count(*), max(id), 201, sum(length(old_value)), (SELECT * FROM pragma_page_count), (SELECT * FROM pragma_freelist_count) FROM kine;`)
			if err != nil || got != want || info.WALDamage != "" || info.Size != int64(len(main)) || info.WALSize != int64(len(wal)) || len(wal) == 0 {
				t.Errorf("got %s (%+v, %v), sqlite3 says %s", got, info, err, want)
			}
		})
	}
}

func TestScrubKeepsRowsAndNothingElse(t *testing.T) {
	_, main, wal := files(t, spec+`sql CREATE TABLE other AS SELECT 'in-another-table'
sql INSERT INTO kine (name, value) VALUES ('gone', 'in-a-free-page' || zeroblob(9000))
sql DELETE FROM kine WHERE name = 'gone'
`)
	c, err := kine.Open(t.Context(), t.TempDir(), bytes.NewReader(main), bytes.NewReader(wal))
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	f, err := c.Scrub(t.Context(), t.TempDir(), func([]byte, ...[]byte) {})
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	source, _ := io.ReadAll(c.Bytes())
	scrubbed, _ := io.ReadAll(f)
	for _, text := range []string{"in-another-table", "in-a-free-page"} {
		if !bytes.Contains(source, []byte(text)) || bytes.Contains(scrubbed, []byte(text)) {
			t.Errorf("%s must be in the source only", text)
		}
	}
	want, wantIDs, wantValues, _ := read(t, main, wal)
	want.Scrubbed = true
	if got, ids, values, err := read(t, scrubbed, nil); err != nil || got != want || ids != wantIDs || values != wantValues {
		t.Errorf("got %+v, %v; want %+v and the same rows", got, err, want)
	}
	path := filepath.Join(t.TempDir(), "copy.db")
	if err := os.WriteFile(path, scrubbed, 0o600); err != nil {
		t.Fatal(err)
	}
	if got := kinetest.Run(t, path, "PRAGMA integrity_check; PRAGMA freelist_count;"); got != "ok\n0" {
		t.Errorf("sqlite3 says %q", got)
	}
}

func TestSQLOfTheFileIsNotRun(t *testing.T) {
	for name, script := range map[string]string{
		"other program": "CREATE TABLE places (url);",
		"view": `CREATE VIEW kine (id, name, created, deleted, create_revision, prev_revision, lease, value, old_value) AS
			WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT max(i), 0, 0, 0, 0, 0, 0, 0, 0 FROM n;`,
		"generated column": strings.Replace(kine.Table, "old_value BLOB", "old_value AS (zeroblob(1e9))", 1) + ";",
	} {
		path := filepath.Join(t.TempDir(), "state.db")
		kinetest.Run(t, path, script)
		main, _ := os.ReadFile(path)
		if _, _, _, err := read(t, main, nil); !errors.Is(err, kine.ErrNotKine) {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A restarting log changes its header at every read of it, as under heavy writes.
type restarting struct{ wal []byte }

func (r restarting) ReadAt(p []byte, off int64) (int, error) {
	if off == 0 {
		r.wal[12]++
	}
	return bytes.NewReader(r.wal).ReadAt(p, off)
}

func TestChangeDuringTheCopyIsNoticed(t *testing.T) {
	_, main, wal := files(t, spec)
	c, err := kine.Open(t.Context(), t.TempDir(), bytes.NewReader(main), restarting{wal})
	if err != nil || !c.Info.Torn {
		t.Fatalf("%+v, %v", c, err)
	}
	c.Close()
}

func TestDamage(t *testing.T) {
	_, main, wal := files(t, spec)
	_, wantIDs, wantValues, _ := read(t, main, wal)
	const page, frame = 4096, 4096 + 24
	random := func(r *rand.Rand, b []byte) {
		for i := range b {
			b[i] = byte(r.Uint32())
		}
	}
	anyPage := func(r *rand.Rand, b []byte) []byte { return b[page*r.IntN(len(b)/page):][:page] }
	var rows []torture.Row
	for i, class := range []struct {
		name   string
		damage func(r *rand.Rand, main, wal []byte) []byte
	}{
		{"cut off", func(r *rand.Rand, m, _ []byte) []byte { return m[:r.IntN(len(m)-page)] }},
		{"file header", func(r *rand.Rand, m, _ []byte) []byte { random(r, m[r.IntN(96):][:4]); return m }},
		{"zeroed page", func(r *rand.Rand, m, _ []byte) []byte { clear(anyPage(r, m)); return m }},
		{"random page", func(r *rand.Rand, m, _ []byte) []byte { random(r, anyPage(r, m)); return m }},
		{"bit of the -wal file", func(r *rand.Rand, m, w []byte) []byte { w[r.IntN(len(w)-2*frame)] ^= 1 << r.IntN(8); return m }},
	} {
		row := torture.Row{Group: "damaged SQLite files", Class: class.name}
		r := rand.New(rand.NewPCG(uint64(i), 1))
		for range torture.Count(30, 300, 3000) {
			w := bytes.Clone(wal)
			m := class.damage(r, bytes.Clone(main), w)
			began := time.Now()
			info, ids, values, err := read(t, m, w)
			outcome := torture.Silent
			switch {
			case time.Since(began) > 20*time.Second:
				outcome = torture.Hang
			case errors.Is(err, kine.ErrDamaged), errors.Is(err, kine.ErrNotKine):
				outcome = torture.Refused
			case err != nil:
				t.Errorf("%s: %v", class.name, err)
			case ids == wantIDs && values == wantValues:
				outcome = torture.Right
			case info.WALDamage != "":
				outcome = torture.Flagged
			case ids == wantIDs:
				outcome = torture.Blind
			}
			row.Add(outcome, time.Since(began))
		}
		rows = append(rows, row)
	}
	torture.Note(t, rows...)
}
