package fleet

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

// concatenate is an Analyzer whose report has the input's text as its summary.
func concatenate(_ context.Context, dir, input, _ string) (Analysis, error) {
	var text []byte
	err := filepath.WalkDir(filepath.Join(dir, input), func(p string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() {
			return err
		}
		b, err := os.ReadFile(p)
		text = append(text, b...)
		return err
	})
	switch string(text) {
	case "bad", "":
		return Analysis{Error: "not a bundle", ExitCode: exitBadInput}, err
	case "crash":
		return Analysis{Error: "out of memory", ExitCode: exitFailure}, err
	}
	return Analysis{Report: reportOf(string(text))}, err
}

// do runs r and returns the clusters that were not skipped.
func do(t *testing.T, r Run) (worked []string, err error) {
	t.Helper()
	r.Jobs, r.TempDir, r.Analyze = 4, t.TempDir(), concatenate
	r.Done = func(res Result, _ int) {
		if !res.Skipped {
			worked = append(worked, res.Cluster)
		}
	}
	err = r.Do(t.Context())
	if left, _ := os.ReadDir(r.TempDir); len(left) > 0 {
		t.Errorf("left in the temp directory: %v", left)
	}
	slices.Sort(worked)
	return worked, err
}

func wantWork(t *testing.T, r Run, want ...string) {
	t.Helper()
	if got, err := do(t, r); err != nil || !slices.Equal(got, want) {
		t.Fatalf("worked on %q, want %q; error: %v", got, want, err)
	}
}

func wantRecords(t *testing.T, dest Store, want map[string]string) {
	t.Helper()
	if d := cmp.Diff(want, summaries(t, dest)); d != "" {
		t.Error(d)
	}
}

func TestRunRepeatsOnlyWhatChanged(t *testing.T) {
	dir := t.TempDir()
	r := Run{Source: dirStore(dir), Dest: dirStore(filepath.Join(dir, "out"))}
	writeFiles(t, dir, map[string]string{
		"a.eu.tar.zst": "A", "b/cp1.tar": "B", "b/logs/etcd.log": "2", "bad.zip": "bad", "crash.tar": "crash", "k3s.db": "K", "k3s.db-wal": "W",
		"twice.tar": "1", "twice/x": "2", ".git/x": "", "README.md": "", "a.eu.tar.zst.sha256": "", "new.tar.zst.partial": "", "out/.coldplane-1.partial": "{",
	})
	wantWork(t, r, "a.eu", "b", "bad", "crash", "k3s", "twice")
	wantRecords(t, r.Dest, map[string]string{"a.eu": "A", "b": "B2", "bad": "error", "crash": "error", "k3s": "K", "twice": "error"})
	if left, _ := filepath.Glob(filepath.Join(dir, "out", ".*")); len(left) > 0 {
		t.Errorf("left of a killed run: %v", left)
	}
	wantWork(t, r, "crash", "twice")

	writeFiles(t, dir, map[string]string{"a.eu.tar.zst": "bad", "b/logs/etcd.log": "22", "bad.zip": "good", "crash.tar": "fine", "k3s.db-wal": "WW"})
	if err := os.Remove(filepath.Join(dir, "twice.tar")); err != nil {
		t.Fatal(err)
	}
	wantWork(t, r, "a.eu", "b", "bad", "crash", "k3s", "twice")
	wantRecords(t, r.Dest, map[string]string{"a.eu": "error", "b": "B22", "bad": "good", "crash": "fine", "k3s": "K", "twice": "2"})
	wantWork(t, r)

	if err := os.Truncate(filepath.Join(dir, "out/b.json"), 200); err != nil {
		t.Fatal(err)
	}
	wantWork(t, r, "b")
	r.Settings = "other"
	wantWork(t, r, "a.eu", "b", "bad", "crash", "k3s", "twice")
}

func TestRunRefusesLocations(t *testing.T) {
	dir := t.TempDir()
	writeFiles(t, dir, map[string]string{"in/a/x": "A", "empty/.keep": "", "file": ""})
	for _, c := range [][2]string{{"in", "in"}, {"in", "in/a/out"}, {"in", "file"}, {"missing", "out"}, {"empty", "out"}, {"file", "out"}} {
		_, err := do(t, Run{Source: dirStore(filepath.Join(dir, c[0])), Dest: dirStore(filepath.Join(dir, c[1]))})
		if _, ok := errors.AsType[*LocationError](err); !ok {
			t.Errorf("from %s to %s: %v", c[0], c[1], err)
		}
	}
	if _, err := os.Stat(filepath.Join(dir, "out")); err == nil {
		t.Error("a run that was refused made its destination")
	}
}

// A remote is a store that has to be downloaded from, and has keys that no directory can.
type remote struct {
	Store
	keys    []string
	failure error // of every download
}

func (remote) String() string { return "remote/" }

func (r *remote) List(_ context.Context, dir string, _ bool, visit func(Entry)) error {
	for _, key := range r.keys {
		if top, _, isDir := strings.Cut(key, "/"); dir == "" {
			visit(Entry{Key: top, Dir: isDir})
		} else if top == dir {
			visit(Entry{Key: key})
		}
	}
	return nil
}

func (r *remote) Open(context.Context, string) (io.ReadCloser, error) {
	return io.NopCloser(strings.NewReader("data")), r.failure
}

func TestFailedTransferIsRetried(t *testing.T) {
	source := &remote{keys: []string{"a.tar", "b/cp1.tar"}, failure: errUnreachable}
	r := Run{Source: source, Dest: dirStore(t.TempDir())}
	if _, err := do(t, r); !errors.Is(err, errUnreachable) {
		t.Errorf("an unreachable store: %v", err)
	}
	wantRecords(t, r.Dest, map[string]string{})
	source.failure = io.ErrUnexpectedEOF
	wantWork(t, r, "a", "b")
	wantRecords(t, r.Dest, map[string]string{"a": "error", "b": "error"})
	source.failure = nil
	wantWork(t, r, "a", "b")
	wantRecords(t, r.Dest, map[string]string{"a": "data", "b": "data"})
}

func TestOddKeys(t *testing.T) {
	odd := []string{"line\nbreak.tar", `back\slash.tar`, "\xff.tar", strings.Repeat("é", 120) + ".tar"}
	r := Run{Source: &remote{keys: append([]string{"../x", "/x", "up/../../../x", "gap//x"}, odd...)}, Dest: dirStore(t.TempDir())}
	if _, err := do(t, r); err != nil {
		t.Fatal(err)
	}
	want := map[string]string{"up": "error", "gap": "error"}
	for _, key := range odd {
		name := nameOf(Entry{Key: key})
		if strings.ContainsAny(name, "\n\\\uFFFD") || len(name) > maxName+9 {
			t.Errorf("%q is named %q", key, name)
		}
		want[name] = "data"
	}
	want[nameOf(Entry{Key: odd[2]})] = "error" // Go opens no path that is not UTF-8
	wantRecords(t, r.Dest, want)
}

func TestShards(t *testing.T) {
	dir, files := t.TempDir(), map[string]string{}
	for i := range 30 {
		files[fmt.Sprint("c", i)] = fmt.Sprint(i)
	}
	writeFiles(t, dir, files)
	all := 0
	for i := range 3 {
		shard, err := ParseShard("3", fmt.Sprint(i))
		worked, err2 := do(t, Run{Source: dirStore(dir), Dest: dirStore(filepath.Join(dir, "out")), Shard: shard, Settings: fmt.Sprint(i)})
		if all += len(worked); err != nil || err2 != nil || len(worked) == 0 {
			t.Fatal(i, err, err2, worked)
		}
	}
	if wantRecords(t, dirStore(filepath.Join(dir, "out")), files); all != len(files) {
		t.Errorf("%d analyses of %d clusters", all, len(files))
	}
	if s, err := ParseShard("1/4", "3"); err != nil || s != (Shard{1, 4}) {
		t.Error(s, err)
	}
	for _, bad := range []string{"3", "3/3", "0/0", "-1/3", "/3", "1/", "a/b", "1/2/3"} {
		if _, err := ParseShard(bad, ""); err == nil {
			t.Errorf("%q is accepted", bad)
		}
	}
}
