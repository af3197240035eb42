// Package kinetest makes kine databases for tests.
//
// A spec is one of package storetest, with one more kind of line:
//
//	sql STATEMENT     runs after the rows are written; its changes stay in the -wal file
package kinetest

import (
	"bytes"
	"context"
	"database/sql"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/tools/testenv"
)

// Path is where k3s keeps its database, relative to the root.
const Path = "var/lib/rancher/k3s/server/db/state.db"

const schema = "PRAGMA secure_delete = off; PRAGMA synchronous = off; " + kine.Table + `;
CREATE INDEX kine_name_index ON kine (name);
CREATE INDEX kine_name_id_index ON kine (name, id);
CREATE UNIQUE INDEX kine_name_prev_revision_uindex ON kine (name, prev_revision);
`

// SQL returns the statements that make the database of a spec.
func SQL(spec string) (string, error) {
	var records, later strings.Builder
	for line := range strings.Lines(spec) {
		if statement, ok := strings.CutPrefix(line, "sql "); ok {
			later.WriteString(strings.TrimSpace(statement) + ";\n")
		} else {
			records.WriteString(line)
		}
	}
	bolt, err := storetest.Build(records.String())
	if err != nil {
		return "", err
	}
	rows, err := FromEtcd(bolt)
	return rows + later.String(), err
}

// FromEtcd returns the statements that make a database with the history of an etcd file.
func FromEtcd(bolt []byte) (string, error) {
	ctx := context.Background()
	s, err := etcdstore.Read(ctx, bytes.NewReader(bolt), int64(len(bolt)), etcdstore.Options{})
	if err != nil {
		return "", err
	}
	versions, _, err := s.Revisions(ctx, 1<<20, func(key []byte) bool { return string(key) != "compact_rev_key" })
	if err != nil {
		return "", err
	}
	var out strings.Builder
	fmt.Fprintf(&out, "%sBEGIN;\nINSERT INTO kine VALUES (1, 'compact_rev_key', 1, 0, 0, %d, 0, x'', NULL);\n", schema, s.Compacted())
	previous, id := map[string]etcdstore.Record{}, int64(1)
	for _, v := range versions {
		r, err := s.Load(v, 1<<24)
		if err != nil {
			return "", err
		}
		key, old := r.Key, previous[r.Key]
		id = max(id+1, v.Rev.Main) // kine has no transactions of several keys
		created := r.Version == 1
		if created {
			r.CreateRev, old.Value = 0, nil
		}
		if r.Tombstone {
			r.Value = old.Value
		}
		fmt.Fprintf(&out, "INSERT INTO kine VALUES (%d, '%s', %t, %t, %d, %d, %d, x'%x', x'%x');\n",
			id, strings.ReplaceAll(key, "'", "''"), created, r.Tombstone, r.CreateRev, old.Rev.Main, min(r.Lease, 3600), r.Value, old.Value)
		r.Rev.Main = id
		previous[key] = r
	}
	return out.String() + "COMMIT;\nPRAGMA journal_mode = wal;\nPRAGMA wal_autocheckpoint = 0;\n", nil
}

// Write makes the database of a spec with the sqlite3 program, or skips the test.
func Write(t testing.TB, path, spec string) {
	t.Helper()
	statements, err := SQL(spec)
	if err != nil {
		t.Fatal(err)
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
		t.Fatal(err)
	}
	Run(t, path, ".dbconfig no_ckpt_on_close on\n"+statements)
	os.Remove(path + "-shm")
}

// Run gives a script to the sqlite3 program and returns what it prints, or skips the test.
func Run(t testing.TB, path, script string) string {
	t.Helper()
	testenv.Tool(t, "sqlite3")
	c := exec.Command("sqlite3", "-bail", path)
	c.Stdin = strings.NewReader(script)
	out, err := c.CombinedOutput()
	if err != nil {
		t.Fatalf("sqlite3: %v: %s", err, out)
	}
	return strings.TrimSpace(string(out))
}

// Make turns files named PATH!kine into a database and its -wal file. It uses the linked
// library, so that the scripts of rules run everywhere.
func Make(files map[string][]byte) error {
	for name, spec := range files {
		path, ok := strings.CutSuffix(name, "!kine")
		if !ok {
			continue
		}
		delete(files, name)
		if err := build(files, path, string(spec)); err != nil {
			return fmt.Errorf("%s: %w", name, err)
		}
	}
	return nil
}

func build(files map[string][]byte, path, spec string) error {
	statements, err := SQL(spec)
	if err != nil {
		return err
	}
	dir, err := os.MkdirTemp("", "kinetest")
	if err != nil {
		return err
	}
	defer os.RemoveAll(dir)
	name := filepath.Join(dir, "state.db")
	db, err := sql.Open("sqlite", name)
	if err != nil {
		return err
	}
	defer db.Close() // only after the files are read: it checkpoints
	if _, err := db.Exec(statements); err != nil {
		return err
	}
	if wal, err := os.ReadFile(name + kine.WALSuffix); err == nil {
		files[path+kine.WALSuffix] = wal
	}
	files[path], err = os.ReadFile(name)
	return err
}
