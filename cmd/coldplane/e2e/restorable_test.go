package e2e

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
	"coldplane/bundle/decode/boltpage"
)

const backupSpec = `member 1f name=cp1 peer=https://10.0.0.11:2380
put /registry/namespaces/kube-system size=200 gvk=v1/Namespace
put /registry/pods/a/p count=60 size=400 gvk=v1/Pod
put /registry/pods/a/large size=20000 gvk=v1/Pod
put /registry/pods/b/p count=20 size=400 gvk=v1/Pod
compact 83
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cp1, namespace: kube-node-lease}
spec: {holderIdentity: cp1, renewTime: "2026-05-12T09:00:00.000000Z"}
end
`

// A dbEdit damages a database of backupSpec.
type dbEdit func(t *testing.T, db []byte) []byte

// flipAt changes a byte; a negative offset counts from the end.
func flipAt(offset int) dbEdit {
	return func(_ *testing.T, db []byte) []byte {
		db[(offset+len(db))%len(db)] ^= 1
		return db
	}
}

func replacing(old, with string) dbEdit {
	return func(_ *testing.T, db []byte) []byte { return bytes.ReplaceAll(db, []byte(old), []byte(with)) }
}

// pageWith returns the page that holds a text, or one so many pages later.
func pageWith(db []byte, text string, later int) []byte {
	return db[(bytes.Index(db, []byte(text))/4096+later)*4096:][:4096]
}

// rootReusedFor tears a file: the root page of the key bucket has become the leaf that holds a key.
func rootReusedFor(key string) dbEdit {
	return func(t *testing.T, db []byte) []byte {
		f, err := boltpage.Open(bytes.NewReader(db), int64(len(db)))
		if err != nil {
			t.Fatal(err)
		}
		buckets, _ := f.NewWalk(boltpage.Limits{}).Buckets(t.Context())
		root := buckets[slices.IndexFunc(buckets, func(b boltpage.Bucket) bool { return b.Name == "key" })].Root
		copy(db[root*4096+8:], pageWith(db, key, 0)[8:])
		return db
	}
}

func scrubbedCopy(t *testing.T, db []byte) []byte {
	out := filepath.Join(t.TempDir(), "out.db")
	in := filepath.Join(t.TempDir(), "in.db")
	writeTo(t, in, db)
	_, _, errs := command(t, "scrub", in, out)
	db, err := os.ReadFile(out)
	if err != nil {
		t.Fatal(err, errs)
	}
	return db
}

// verify, snapshot restore, rescue, the check of backups and the planner give one answer for one file.
func TestRestorableAgrees(t *testing.T) {
	const large = "/pods/a/large"
	for name, c := range map[string]struct {
		more string
		edit dbEdit
		want bool
		says string
	}{
		"snapshot":             {"trailer", nil, true, "SHA-256 matches"},
		"raw copy":             {"", nil, true, "one file cannot reveal"},
		"bumped revision":      {"bump 5000\nmeta scheduled=5000", nil, true, "unsealed"},
		"long key":             {"put /" + strings.Repeat("k", 9000) + "\ntrailer", nil, true, "intact"},
		"zeros in a value":     {"put /zeros value=a" + strings.Repeat("\x00", 20000), nil, true, "unsealed"},
		"cut checksum":         {"trailer cut=20", nil, true, "inside its SHA-256"},
		"one meta page":        {"free 1", flipAt(16), true, "remaining meta page"},
		"wrong checksum":       {"trailer", flipAt(-1), false, "does not match"},
		"missing revisions":    {"put /registry/pods/a/z rev=99\ntrailer", nil, false, "14 revisions are missing"},
		"half a transaction":   {"put /registry/pods/a/z sub=1", nil, false, "1 revision is missing"},
		"no root":              {"rootless", nil, false, "root page"},
		"torn, the end left":   {"", rootReusedFor("/leases/"), false, "keys from before revision"},
		"torn, the start left": {"", rootReusedFor("/kube-system"), false, "writes after revision"},
		"outdated records":     {"put /k times=6\nmeta finished=89 scheduled=89", nil, false, "has removed"},
		"lost version":         {"delete /registry/pods/a/unknown", nil, false, "earlier version is missing"},
		"no meta bucket":       {"", replacing("meta\x00", "metb\x00"), false, "defragmentation"},
		"malformed member":     {"", replacing(`{"id"`, `["id"`), false, "own state"},
		"malformed object":     {"", replacing("k8s\x00\x0a", "k8s\x00\x0b"), false, "values are damaged"},
		"scrubbed snapshot":    {"trailer", scrubbedCopy, false, "scrubbed copy"},
		"scrubbed raw copy":    {"", scrubbedCopy, false, "scrubbed copy"},
		"truncated":            {"", func(_ *testing.T, db []byte) []byte { return db[:10*4096] }, false, "truncated"},
		"zeroed leaf":          {"", func(_ *testing.T, db []byte) []byte { clear(pageWith(db, "p-00020", 0)); return db }, false, "is lost"},
		"zeroed overflow":      {"", func(_ *testing.T, db []byte) []byte { clear(pageWith(db, large, 2)); return db }, false, "value is damaged"},
		"reused overflow": {"", func(_ *testing.T, db []byte) []byte {
			copy(pageWith(db, large, 2), pageWith(db, "p-00020", 0))
			return db
		}, false, "value is damaged"},
	} {
		t.Run(name, func(t *testing.T) {
			db, err := storetest.Build(backupSpec + c.more + "\n")
			if err != nil {
				t.Fatal(err)
			}
			if c.edit != nil {
				db = c.edit(t, db)
			}
			root := t.TempDir()
			bundletest.Write(t, root, map[string][]byte{"etc/kubernetes/x": nil, "var/backups/etcd.db": db})
			file := filepath.Join(root, "var/backups/etcd.db")

			code, out, _ := command(t, "verify", file)
			if strings.Contains(out, "restorable   yes") != c.want || code == exitOK && !c.want || !strings.Contains(out, c.says) {
				t.Errorf("verify: exit %d:\n%s", code, out)
			}
			to := t.TempDir()
			code, errs := restoreInto(t, file, to, "--skip-hash-check")
			if left, _ := os.ReadDir(to); (code == exitOK) != c.want || (len(left) > 0) != c.want {
				t.Errorf("snapshot restore: exit %d, left %v: %s", code, left, errs)
			}
			_, out, errs = command(t, "rescue", file, "--dry-run")
			if regexp.MustCompile(`revision \d+, (checksum matches|no damage found|one meta page is lost)`).MatchString(out) != c.want || strings.HasPrefix(out, "COMPLETE") && !c.want {
				t.Errorf("rescue:\n%s%s", out, errs)
			}
			_, out, _ = command(t, "analyze", root, "--rules", "RST106", "-o", "json")
			if strings.Contains(out, "It is restorable") != c.want {
				t.Errorf("RST106: %+v", parseReport(t, []byte(out)).Findings)
			}
			set, err := bundle.Open(t.Context(), []string{root}, bundle.Options{})
			if err != nil {
				t.Fatal(err)
			}
			defer set.Close()
			offered, err := etcddb.Restorables.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(set.Nodes[0]))
			if slices.ContainsFunc(offered, func(r etcddb.Restorable) bool { return r.Path == "/var/backups/etcd.db" }) != c.want {
				t.Errorf("the planner is offered %+v (%v)", offered, err)
			}
		})
	}
}

func TestAlteredSnapshotIsNamed(t *testing.T) {
	db, err := storetest.Build("object\napiVersion: v1\nkind: ConfigMap\nmetadata: {name: a, namespace: shop}\ndata: {k: original}\nend\ntrailer\n")
	if err != nil {
		t.Fatal(err)
	}
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string][]byte{"a.db": replacing("original", "originaX")(t, db)})
	for _, args := range [][]string{{"undelete", "-n", "shop", "--from-backup"}, {"rescue", "--dry-run"}} {
		if code, out, errs := command(t, append(args, filepath.Join(dir, "a.db"))...); code != exitFindings || !strings.Contains(out+errs, "may be wrong") {
			t.Errorf("%s: exit %d:\n%s%s", args[0], code, out, errs)
		}
	}
}
