package e2e

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/decode/walframe/walframetest"
	"coldplane/internal/evidence/kine/kinetest"
)

const bootstrapHash = "3fa9c07be215"

// kineSpec has a stalled compaction, and a deletion that is only in the -wal file.
const kineSpec = `put /bootstrap/` + bootstrapHash + ` times=3 value=ciphertext-of-the-CA-keys
put /registry/configmaps/junk/big size=40000 times=3 gvk=v1/ConfigMap
put /registry/pods/shop/web gvk=v1/Pod size=300
put /registry/pods/shop/cart gvk=v1/Pod size=300 rev=300000
sql INSERT INTO kine VALUES (NULL, '/registry/pods/shop/cart', 0, 1, 300000, 300000, 0, NULL, NULL)
sql INSERT INTO kine VALUES (NULL, 'gap-300002', 0, 1, 0, 0, 0, NULL, NULL)
`

// prints runs a command line and checks its output. No output may show the token hash.
func prints(t *testing.T, args string, wants ...string) {
	t.Helper()
	_, out, errs := storeCommand(t, strings.Fields(args)...)
	out += errs
	for _, want := range wants {
		if !strings.Contains(strings.Join(strings.Fields(out), " "), want) {
			t.Errorf("%s: no %q in\n%s", args, want, out)
		}
	}
	if strings.Contains(out, bootstrapHash) {
		t.Errorf("%s prints the token hash", args)
	}
}

func TestKineRootBundleAndScrubbedCopyAgree(t *testing.T) {
	root, out := t.TempDir(), t.TempDir()
	db := filepath.Join(root, kinetest.Path)
	kinetest.Write(t, db, kineSpec)
	bundle, scrubbed := filepath.Join(out, "b.tar.zst"), filepath.Join(out, "scrubbed")
	prints(t, "collect --low-priority=false --root "+root+" -o "+bundle, "fingerprint")
	if err := os.MkdirAll(filepath.Dir(filepath.Join(scrubbed, kinetest.Path)), 0o755); err != nil {
		t.Fatal(err)
	}
	prints(t, "scrub --level secrets "+db+" "+filepath.Join(scrubbed, kinetest.Path), "11 rows, up to revision 300002")
	if b, _ := os.ReadFile(filepath.Join(scrubbed, kinetest.Path)); strings.Contains(string(b), bootstrapHash) || strings.Contains(string(b), "ciphertext") {
		t.Error("the scrubbed copy holds the bootstrap key or its value")
	}
	for _, in := range []string{root, bundle, scrubbed} {
		prints(t, "etcd status "+in, "kine on SQLite", "3 live keys", "revision 300002, never compacted")
		prints(t, "etcd top "+in, "junk (1 object, 117 KiB)", "/bootstrap/xxxxxxxxxxxx 3")
		prints(t, "etcd members "+in, "kine has no members")
		prints(t, "get pods -A -o name "+in, "pod/web")
		prints(t, "get pods -A --deleted "+in, "shop cart 300000")
		prints(t, "get pod cart -n shop --history "+in, "deleted at")
		prints(t, "analyze -o json "+in, "kine's compaction is 300002 revisions behind", "the datastore is kine, not etcd")
	}
	if left, _ := filepath.Glob(db + "*"); len(left) != 2 {
		t.Errorf("files beside the evidence: %v", left)
	}
}

func TestDamagedKineIsAGap(t *testing.T) {
	root := t.TempDir()
	db, bundle := filepath.Join(root, kinetest.Path), filepath.Join(t.TempDir(), "b.tar.zst")
	kinetest.Write(t, db, "put /registry/configmaps/junk/big size=40000\n")
	if err := os.Truncate(db, 3*4096); err != nil {
		t.Fatal(err)
	}
	prints(t, "collect --low-priority=false --root "+root+" -o "+bundle, "degraded", "it is truncated")
	for _, command := range []string{"analyze ", "etcd status ", "get cm "} {
		prints(t, command+root, "it is truncated")
		prints(t, command+bundle, "it is truncated")
	}
}

func TestBootstrapHashOfEtcdIsNotShown(t *testing.T) {
	root, bundle := t.TempDir(), filepath.Join(t.TempDir(), "b.tar")
	files, err := walframetest.Build("node a1 cluster c1\nleader 2\nput /bootstrap/" + bootstrapHash + " size=900\nstate\n")
	if err != nil {
		t.Fatal(err)
	}
	db, err := storetest.Build("put /bootstrap/" + bootstrapHash + " times=3 size=900\nput /bootstrap/" + bootstrapHash + "0\ndelete /bootstrap/" + bootstrapHash + "0\n")
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range append(files, walframetest.File{Name: "snap/db", Data: db}) {
		p := filepath.Join(root, "var/lib/etcd/member", f.Name)
		if err := os.MkdirAll(filepath.Dir(p), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(p, f.Data, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, command := range []string{"etcd top ", "etcd history ", "analyze -o json "} {
		prints(t, command+root, "/bootstrap/xxxxxxxxxxxx")
	}
	prints(t, "collect --low-priority=false --level secrets --compress none --root "+root+" -o "+bundle, "fingerprint")
	prints(t, "inspect --cat etcd/wal-index.jsonl "+bundle, `"/bootstrap"`)
	if b, _ := os.ReadFile(bundle); strings.Contains(string(b), bootstrapHash) {
		t.Error("the bundle holds the token hash")
	}
}

func TestFailingCompactionExplainsSlowSQL(t *testing.T) {
	log := filepath.Join(t.TempDir(), "k3s.log")
	var text []byte
	for minute := 10; minute < 30; minute++ {
		line := fmt.Sprintf(`May 12 09:%d:00 pi k3s[612]: time="2026-05-12T09:%[1]d:00Z" level=`, minute)
		if minute%5 == 0 {
			text = append(text, line+`error msg="Compact failed: failed to compact to revision 2000: context deadline exceeded"`+"\n"...)
		}
		text = append(text, line+`info msg="Slow SQL: SELECT id FROM kine"`+"\n"...)
	}
	writeTo(t, log, text)
	if r := reportOf(t, log); r.HeadlineFinding().ID != one(t, r, "CAP117").ID || len(r.Verdict.Chain) == 0 || r.Verdict.Chain[len(r.Verdict.Chain)-1].Finding != one(t, r, "QRM106").ID {
		t.Errorf("%+v", r.Verdict)
	}
}
