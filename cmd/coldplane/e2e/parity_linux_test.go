package e2e

import (
	"archive/tar"
	"encoding/json"
	"errors"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"github.com/google/go-cmp/cmp"

	"coldplane/internal/tools/testenv"
	"coldplane/internal/tools/torture"
	"coldplane/report"
)

// unpack extracts regular files, directories and links of an archive that we
// made ourselves, holes as holes.
func unpack(t *testing.T, p, dir string) {
	t.Helper()
	f, err := os.Open(p)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if errors.Is(err, io.EOF) {
			return
		}
		if err != nil || !filepath.IsLocal(h.Name) {
			t.Fatal(h, err)
		}
		full := filepath.Join(dir, h.Name)
		if err := os.MkdirAll(filepath.Dir(full), 0o755); err != nil {
			t.Fatal(err)
		}
		switch h.Typeflag {
		case tar.TypeDir:
			err = os.MkdirAll(full, 0o755)
		case tar.TypeSymlink:
			err = os.Symlink(h.Linkname, full)
		case tar.TypeReg, tar.TypeGNUSparse:
			err = unpackFile(full, h, r)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
}

func unpackFile(full string, h *tar.Header, r io.Reader) error {
	w, err := os.OpenFile(full, os.O_CREATE|os.O_WRONLY, h.FileInfo().Mode().Perm()|0o200)
	if err != nil {
		return err
	}
	buf, n := make([]byte, 64<<10), int64(0)
	for err == nil {
		var k int
		k, err = io.ReadFull(r, buf)
		if strings.Trim(string(buf[:k]), "\x00") != "" {
			if _, werr := w.WriteAt(buf[:k], n); werr != nil {
				return errors.Join(werr, w.Close())
			}
		}
		n += int64(k)
	}
	if err := errors.Join(w.Truncate(n), w.Close()); err != nil {
		return err
	}
	return os.Chtimes(full, h.ModTime, h.ModTime)
}

// forRealClusters runs a test on a copy of each cluster with unscrubbed databases, and gives it the
// moment of the collection: on the sample, and on acceptance cases.
func forRealClusters(t *testing.T, some []string, test func(t *testing.T, dir, now string)) {
	t.Run("sample", func(t *testing.T) { test(t, copyOfSample(t, "."), sampleCollected) })
	t.Run("shared", func(t *testing.T) { forSharedClusters(t, some, test) })
}

// forSharedClusters takes the named acceptance cases, or all with COLDPLANE_TORTURE=full.
func forSharedClusters(t *testing.T, some []string, test func(t *testing.T, dir, now string)) {
	all, err := filepath.Glob(testenv.Shared(t, "real") + "/*.tar.zst")
	if err != nil || len(all) == 0 {
		t.Fatal("no real clusters", err)
	}
	for _, p := range all {
		name := strings.TrimSuffix(filepath.Base(p), ".tar.zst")
		if os.Getenv(torture.ScaleVar) != "full" && !slices.Contains(some, name) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			var expected struct{ Now string }
			if err := json.Unmarshal(readFile(t, strings.TrimSuffix(p, ".tar.zst")+".expected.json"), &expected); err != nil {
				t.Fatal(err)
			}
			dir := filepath.Join(t.TempDir(), "in")
			unpack(t, p, dir)
			test(t, dir, expected.Now)
		})
	}
}

const sampleCollected = "2026-05-12T09:30:00Z"

func copyOfSample(t *testing.T, part string) string {
	t.Helper()
	dir := filepath.Join(t.TempDir(), "in")
	if err := os.CopyFS(dir, os.DirFS(filepath.Join(sampleDir, part))); err != nil {
		t.Fatal(err)
	}
	return dir
}

// aboutOriginal removes the one thing that is said of a scrubbed copy itself.
var aboutOriginal = strings.NewReplacer("This copy is scrubbed, so only its original is restorable.", "It is restorable.")

// verdicts are an analysis' findings, by rule, subject and severity, and how each
// rule that could not be answered was not.
func verdicts(t *testing.T, now string, in ...string) map[string]string {
	t.Helper()
	code, out, errs := coldplane(t, append([]string{"analyze", "-o", "json", "--as-of", now, "--fail-on", "none"}, in...)...)
	var r struct {
		Findings []struct {
			Rule, RuleID, Subject, Severity, Message string
			Nodes                                    []string
		}
	}
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("code %d: %v\n%s", code, err, errs)
	}
	m := map[string]string{}
	for _, f := range r.Findings {
		m[f.Rule+f.RuleID+" "+f.Severity+" "+f.Subject] = aboutOriginal.Replace(f.Message)
	}
	return m
}

// sameVerdicts compares two analyses; except says which rules may differ, and
// how is in docs/reference/security.md.
func sameVerdicts(t *testing.T, what string, a, b map[string]string, except func(id, x, y string) bool) {
	t.Helper()
	if len(a) == 0 {
		t.Errorf("%s: no findings, the comparison compares nothing", what)
	}
	ids := slices.Sorted(maps.Keys(a))
	for id := range b {
		if _, ok := a[id]; !ok {
			ids = append(ids, id)
		}
	}
	for _, id := range ids {
		if a[id] != b[id] && !except(id, a[id], b[id]) {
			t.Errorf("%s: %s\n\traw %q\n\tnow %q", what, id, a[id], b[id])
		}
	}
}

// What the rules say of real clusters is the same on their databases and on the
// scrubbed copies.
func TestSlowScrubbedVerdicts(t *testing.T) {
	if testing.Short() {
		t.Skip("analyzes real clusters twice")
	}
	forRealClusters(t, []string{"baseline-single", "ha-one-down", "corrupt-02-leaf-page-header", "encryption-aescbc", "ns-deleted-restored"}, func(t *testing.T, dir, now string) {
		raw := verdicts(t, now, dir)
		err := filepath.WalkDir(dir, func(f string, d os.DirEntry, err error) error {
			if err != nil || !d.Type().IsRegular() || d.Name() != "db" && !strings.HasSuffix(d.Name(), ".db") {
				return err
			}
			fi, err := d.Info()
			if err != nil {
				return err
			}
			if code, _, errs := coldplane(t, "scrub", "-q", f, f+".scrubbed"); code != 0 {
				t.Logf("%s: stays as it is: %s", d.Name(), errs) // no database at all
				return nil
			}
			if err := os.Rename(f+".scrubbed", f); err != nil {
				return err
			}
			return errors.Join(os.Chmod(f, fi.Mode().Perm()), os.Chtimes(f, fi.ModTime(), fi.ModTime()))
		})
		if err != nil {
			t.Fatal(err)
		}
		sameVerdicts(t, t.Name(), raw, verdicts(t, now, dir), func(id, x, y string) bool {
			// The damage is told of what is left of the page, which is less.
			return strings.HasPrefix(id, "DIR105") && x != "" && y != ""
		})
	})
}

func TestStructureSaysLess(t *testing.T) {
	dir := copyOfSample(t, "nodes/cp2")
	// With the log, a finding counts the members that are known to be up, and only objects show this one.
	if err := os.RemoveAll(filepath.Join(dir, "var/log")); err != nil {
		t.Fatal(err)
	}
	structureSaysLess(t, dir, sampleCollected)
}

func TestSlowStructureSaysLess(t *testing.T) {
	forSharedClusters(t, []string{"certs-expired-live"}, func(t *testing.T, dir, now string) {
		if code, _, _ := coldplane(t, "scrub", "-q", filepath.Join(dir, "var/lib/etcd/member/snap/db"), "-"); code != exitOK {
			t.Fatal("the case's database cannot be scrubbed")
		}
		structureSaysLess(t, dir, now)
	})
}

// Where only the structure of a database is left, less is said of it and nothing
// else: an object that was overwritten is no object that says nothing.
func structureSaysLess(t *testing.T, dir, now string) {
	db := filepath.Join(dir, "var/lib/etcd/member/snap/db")
	fi, err := os.Stat(db)
	if err != nil {
		t.Fatal(err)
	}
	raw := verdicts(t, now, dir)
	if code, _, errs := coldplane(t, "scrub", "-q", "--level", "structure", db, db+".scrubbed"); code != 0 {
		t.Fatal(errs)
	}
	if err := errors.Join(os.Rename(db+".scrubbed", db), os.Chmod(db, fi.Mode().Perm()), os.Chtimes(db, fi.ModTime(), fi.ModTime())); err != nil {
		t.Fatal(err)
	}
	sameVerdicts(t, "structure", raw, verdicts(t, now, dir), func(id, before, after string) bool {
		if after == "" {
			return true
		}
		return before != "" && strings.Contains(id, " info ")
	})
}

// What a bundle says is what the node says from which it was collected; the
// bundles of several nodes together, what the nodes say together.
func TestSlowBundlesSayWhatTheirNodesSay(t *testing.T) {
	if os.Geteuid() != 0 {
		testenv.Missing(t, "unpacking files with their owners, which STA104 judges, needs root")
	}
	if testing.Short() {
		t.Skip("collects real clusters")
	}
	forRealClusters(t, []string{"ha-one-down", "kubelet-healthy", "certs-expired-live", "corrupt-04-one-meta-page", "corrupt-06-db-truncated", "ns-deleted-restored"}, func(t *testing.T, dir, now string) {
		roots, _ := filepath.Glob(filepath.Join(dir, "nodes", "*"))
		if len(roots) == 0 {
			roots = []string{dir}
		}
		// What lies beside the nodes is in no node's bundle.
		if roots[0] != dir {
			for _, x := range []string{"etcdctl", "etcd", "kubeadm-config.yaml"} {
				if err := os.RemoveAll(filepath.Join(dir, x)); err != nil {
					t.Fatal(err)
				}
			}
		}
		var bundles []string
		for _, r := range roots {
			out := filepath.Join(t.TempDir(), "b.tar.zst")
			args := []string{"collect", "-q", "--root", r, "-o", out, "--rate", "0", "--low-priority=false", "--reserve", "0", "--since", "1000000h"}
			if len(roots) > 1 {
				args = append(args, "--node", filepath.Base(r))
			}
			if code, _, errs := coldplane(t, args...); code != 0 {
				t.Fatalf("%s: %d: %s", r, code, errs)
			}
			bundles = append(bundles, out)
		}
		sameVerdicts(t, t.Name(), verdicts(t, now, dir), verdicts(t, now, bundles...), func(id, _, _ string) bool {
			// A bundle holds kubeadm's configuration, taken out of the database, and
			// Secrets whose data were overwritten.
			return strings.HasPrefix(id, "BUN101") || strings.HasPrefix(id, "BUN103")
		})
		a, b := story(t, now, dir), story(t, now, bundles...)
		if len(a) < 5 {
			t.Errorf("%s: a story of %d lines compares nothing", t.Name(), len(a))
		}
		if d := cmp.Diff(a, b); d != "" {
			t.Errorf("%s: the bundles tell another story than their nodes (- nodes, + bundles):\n%s", t.Name(), d)
		}
	})
}

// story is what a reader sees first: the verdict with its headline and chain, and
// every row of the matrix.
func story(t *testing.T, now string, in ...string) []string {
	t.Helper()
	code, out, errs := coldplane(t, append([]string{"analyze", "-o", "json", "--as-of", now, "--fail-on", "none"}, in...)...)
	var r report.Report
	if err := json.Unmarshal([]byte(out), &r); err != nil {
		t.Fatalf("code %d: %v\n%s", code, err, errs)
	}
	v := r.Verdict
	lines := []string{"verdict " + v.State + " " + v.ChainName + " " + v.Control + " " + v.UserPlane}
	name := func(id string) string {
		if f := r.Find(id); f != nil {
			return f.Rule + " " + f.Node + " " + f.Subject
		}
		return "?"
	}
	if v.Headline != nil {
		lines = append(lines, "headline "+name(*v.Headline))
	}
	for _, l := range v.Chain {
		lines = append(lines, "chain "+name(l.Finding))
	}
	var typed struct {
		Facts struct{ Matrix report.Matrix }
	}
	if err := json.Unmarshal([]byte(out), &typed); err != nil {
		t.Fatal(err)
	}
	for _, row := range typed.Facts.Matrix.Rows {
		lines = append(lines, strings.Join([]string{row.Plane, row.Subject, row.Name, row.State, row.Text}, " | "))
	}
	return lines
}

func TestTheSnapshotOfAnUnpackedBundleIsNoBackup(t *testing.T) {
	dir := t.TempDir()
	unpack(t, "../../../testdata/corpus/untouched-one/cp1.tar.zst", dir)
	if found := findings(reportOf(t, dir, "--rules", "RST106"), "RST106"); len(found) != 1 || !strings.HasPrefix(found[0].Message, "No etcd backup") {
		t.Errorf("%+v", found)
	}
}
