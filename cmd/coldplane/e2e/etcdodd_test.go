package e2e

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

// TestStoreOdd holds that wrong arguments and ruined files end in one line that
// says what and where, with the exit code of their kind.
func TestStoreOdd(t *testing.T) {
	dir := t.TempDir()
	db, err := storetest.Build(storeSpec)
	if err != nil {
		t.Fatal(err)
	}
	at := func(name string, b []byte) string {
		p := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(p), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, b, 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	whole, empty, stub := at("whole.db", db), at("empty.db", nil), at("stub.db", db[:3000])
	cut, more := at("cut.db", db[:len(db)-16]), at("more.db", append(db[:len(db):len(db)], "more"...))
	half := at("half.db", db[:len(db)/8192*4096])
	var gz bytes.Buffer
	w := gzip.NewWriter(&gz)
	if _, err := w.Write(db); err != nil || w.Close() != nil {
		t.Fatal(err)
	}
	packed := at("whole.db.gz", gz.Bytes())
	at("data/member/snap/db", nil)
	at("log/member/wal/0000000000000000-0000000000000000.wal", make([]byte, 4096))
	data, missing := filepath.Join(dir, "data"), filepath.Join(dir, "missing")
	for _, c := range []struct {
		code int
		want string // in the output or on stderr
		args []string
	}{
		{exitUsage, "--rows -1: must not be negative", []string{"etcd", "history", "-n", "-1", whole}},
		{exitUsage, "--rows -1: must not be negative", []string{"etcd", "top", "-n", "-1", whole}},
		{exitUsage, "--jobs -1: must not be negative", []string{"etcd", "status", "--jobs", "-1", whole}},
		{exitUsage, "--rev -5: must not be negative", []string{"get", "cm", whole, "--rev", "-5"}},
		{exitUsage, "valid formats: text, wide, json", []string{"etcd", "members", whole, "-o", "yaml"}},
		{exitUsage, "is a directory", []string{"etcd", "status", whole, "--out", t.TempDir()}},
		{exitUsage, "no such file", []string{"etcd", "status", whole, "--out", filepath.Join(missing, "x")}},
		{exitUsage, "the other inputs were read", []string{"etcd", "status", whole, missing}},
		{exitUsage, "member/snap/db", []string{"verify", data}},
		{exitUsage, "the file is empty", []string{"verify", empty}},
		{exitUsage, "the file is empty", []string{"scrub", empty, missing}},
		{exitIncomplete, "no readable database pages", []string{"scrub", stub, missing}},
		{exitIncomplete, "stub.db: no key bucket", []string{"get", "cm", stub}},
		{exitIncomplete, "data: member/snap/db: the file has 0 bytes", []string{"etcd", "history", data}},
		{exitIncomplete, "cut.db: incomplete", []string{"verify", cut}},
		{exitIncomplete, "16 of 32 bytes are present", []string{"verify", cut}},
		{exitIncomplete, "more.db: ambiguous", []string{"verify", more}},
		{exitIncomplete, "the file has 0 bytes", []string{"etcd", "top", data}},
		{exitIncomplete, "the file has 0 bytes", []string{"etcd", "members", data}},
		{exitIncomplete, "", []string{"get", "nothing", half}},
		{exitOK, "at least ", []string{"etcd", "status", half}},
		{exitUsage, "empty type", []string{"get", "cm,", whole}},
		{exitOK, "intact", []string{"verify", packed}},
		{exitOK, "Extract the database first", []string{"verify", packed}},
		{exitOK, "DAMAGE: ", []string{"etcd", "members", stub}},
		{exitOK, "member      unknown", []string{"etcd", "wal", filepath.Join(dir, "log")}},
	} {
		code, out, errs := storeCommand(t, c.args...)
		if code != c.code || !strings.Contains(out+errs, c.want) {
			t.Errorf("%v: exit %d, want %d with %q:\n%s%s", c.args, code, c.code, c.want, out, errs)
		}
		if strings.Count(errs, "\n") > 3 {
			t.Errorf("%v: many lines for one fault:\n%s", c.args, errs)
		}
	}
}

// TestStoreOutputIsInert holds that names out of a database reach a terminal as
// visible text in every format.
func TestStoreOutputIsInert(t *testing.T) {
	const bad = "x\u009b31m\u202ey"
	db, err := storetest.Build(`member 1 name="x\u009b31m\u202ey" peer=https://10.0.0.11:2380
object
apiVersion: v1
kind: ConfigMap
metadata: {name: "x\u009b31m\u202ey", namespace: d}
data: {"x\u009b31m\u202ey": "x\u009b31m\u202ey", lines: "a\n::error::b"}
end
`)
	if err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(t.TempDir(), bad+".db")
	if err := os.WriteFile(file, db, 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range [][]string{{"get", "cm", "-A"}, {"etcd", "status"}, {"etcd", "top"}, {"etcd", "members"}, {"etcd", "history"}} {
		for _, f := range []string{"text", "wide", "json", "yaml", "name"} {
			if f == "yaml" && c[0] != "get" || f == "name" && c[0] != "get" || f == "text" && c[0] == "get" {
				continue
			}
			code, out, errs := storeCommand(t, append(c, file, "-o", f)...)
			if code != exitOK || out == "" {
				t.Errorf("%v -o %s: exit code %d: %s", c, f, code, errs)
			}
			if strings.ContainsAny(out+errs, "\u009b\u202e\x1b") || strings.Contains(out, "\n::") {
				t.Errorf("%v -o %s prints what acts on a terminal: %q", c, f, out)
			}
		}
	}
}
