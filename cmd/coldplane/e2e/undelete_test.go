package e2e

import (
	"archive/tar"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/klauspost/compress/zstd"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
	"coldplane/internal/tools/testenv"
)

const beforeDeletionSpec = `object
{apiVersion: v1, kind: Namespace, metadata: {name: kube-system, creationTimestamp: "2026-04-01T00:00:00Z"}}
end
object
{apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: u1}, spec: {finalizers: [kubernetes]}}
end
object
{apiVersion: v1, kind: ConfigMap, metadata: {name: settings, namespace: shop, uid: u2, creationTimestamp: "2026-05-01T00:00:00Z"}, data: {debug: "no"}}
end
object
{apiVersion: v1, kind: Secret, metadata: {name: db, namespace: shop}, data: {password: cGxhbnRlZA==}}
end
put /registry/secrets/shop/sealed enc=aescbc:key1 size=100
`

const deletionSpec = beforeDeletionSpec + `object
{apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: u1, deletionTimestamp: "2026-05-02T00:00:00Z"}, spec: {finalizers: [kubernetes]}}
end
delete /registry/configmaps/shop/settings
delete /registry/secrets/shop/db
delete /registry/secrets/shop/sealed
delete /registry/namespaces/shop
`

// inDeletionDir changes to a directory with a snapshot from before a namespace's deletion, one
// from after it, and one from after the next compaction.
func inDeletionDir(t *testing.T) {
	t.Helper()
	t.Chdir(t.TempDir())
	for name, spec := range map[string]string{"before.db": beforeDeletionSpec, "after.db": deletionSpec,
		"compacted.db": deletionSpec + "put /registry/ranges/a rev=20\nput /registry/ranges/b\ncompact 20\n"} {
		if err := storetest.Write(name, spec); err != nil {
			t.Fatal(err)
		}
	}
}

func TestUndelete(t *testing.T) {
	inDeletionDir(t)
	if err := os.Mkdir("cm", 0o700); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args      string
		code      int
		out, errs string
	}{
		{"undelete after.db -n shop", 0, "written at 2026-05-01 00:00:00Z, found in a database", "2 Secrets (1 encrypted at rest)"},
		{"undelete after.db -A", 0, `debug: "no"`, "Exported 2 objects"},
		{"undelete cm settings after.db -n shop", 0, "kind: Namespace", "Exported 2 objects"},
		{"undelete cm after.db -n shop", 0, "name: settings", ""},
		{"undelete configmap/settings after.db before.db -n shop", 0, "name: settings", ""},
		{"undelete compacted.db before.db -n shop", 0, "The record of its deletion is compacted", "Exported 2 objects"},
		{"undelete secrets after.db -n shop", 1, "", "--include-secrets --out FILE"},
		{"undelete before.db -n shop", 0, "", "none is deleted"},
		{"undelete cm settings before.db -n shop --from-backup", 0, `debug: "no"`, "Exported 1 object"},
		{"undelete before.db -n shop --from-backup --since 1h", 2, "", "cannot be used with"},
		{"undelete after.db -n shpo", 0, "", "Check the namespace"},
		{"undelete after.db", 2, "", "no namespace given"},
		{"undelete after.db -n shop -A", 2, "", "cannot be used together"},
		{"undelete after.db -n shop --include-secrets", 2, "", "never writes to stdout"},
		{"undelete after.db -n shop --out after.db", 2, "", "is an input"},
		{"undelete after.db -n shop --out before.db", 2, "", "before.db"},
		{"undelete after.db -n shop --since soon", 2, "", "invalid time or duration"},
		{"undelete after.db -n shop --since 2026-05-30", 2, "", "after the end of the input"},
		{"undelete after.db -n shop --encryption-config none.yaml", 2, "", "no such file"},
		{"undelete after.db -n shop --encryption-config before.db", 2, "", "not an EncryptionConfiguration"},
		{"undelete afer.db -n shop", 2, "", "afer.db: no such file"},
		{"undelete afer.db before.db -n shop", 2, "", "afer.db: no such file"},
		{"undelete after.db cp2 before.db -n shop", 2, "", "cp2: no such file"},
		{"undelete cm /none/cp2 before.db -n shop", 2, "", "/none/cp2: no such file"},
		{"undelete cp2 after.db -n shop", 2, "", `"cp2" is neither a path nor a resource type`},
		{"undelete confgmaps after.db -n shop", 2, "", "did you mean configmaps?"},
	} {
		code, out, errs := storeCommand(t, strings.Fields(c.args)...)
		if code != c.code || !strings.Contains(out, c.out) || c.out == "" && out != "" || !strings.Contains(errs, c.errs) || strings.Contains(out+errs, "cGxhbnRlZA") {
			t.Errorf("%s: exit code %d, want %d with %q and %q:\n%s%s", c.args, code, c.code, c.out, c.errs, out, errs)
		}
	}
}

func TestUndeleteWritesSecretsToAPrivateFile(t *testing.T) {
	inDeletionDir(t)
	code, out, errs := storeCommand(t, strings.Fields("undelete after.db -n shop --include-secrets --out shop.yaml")...)
	if code != exitFindings || out != "" || !strings.Contains(errs, `Secret shop/sealed: encrypted with aescbc key "key1"`) {
		t.Errorf("exit code %d:\n%s%s", code, out, errs)
	}
	if text, err := os.ReadFile("shop.yaml"); err != nil || !strings.Contains(string(text), "password: cGxhbnRlZA==") {
		t.Errorf("%v:\n%s", err, text)
	}
	if fi, err := os.Stat("shop.yaml"); err != nil || fi.Mode().Perm() != 0o600 {
		t.Errorf("%v, %v", fi, err)
	}
}

func TestUndeleteRefusesAScrubbedDatabase(t *testing.T) {
	if code, out, errs := storeCommand(t, "undelete", "../../../testdata/demo/cp2.tar.zst", "-A"); code != exitUsage || out != "" || !strings.Contains(errs, "holds no values") {
		t.Errorf("exit code %d:\n%s%s", code, out, errs)
	}
}

func TestGetSeesWhatUndeleteSees(t *testing.T) {
	inDeletionDir(t)
	files := map[string][]byte{}
	for name, from := range map[string]string{"var/lib/etcd/member/snap/db": "compacted.db", "etcd/snapshot.db": "before.db"} {
		db, err := os.ReadFile(from)
		if err != nil {
			t.Fatal(err)
		}
		files[name] = db
	}
	bundletest.Write(t, "node", files)
	for _, c := range []struct{ args, out, errs string }{
		{"cm --deleted", "log, free pages or snapshots", "the deletion of 1 object is compacted"},
		{"cm settings --deleted -o yaml", `debug: "no"`, ""},
		{"secret db --deleted -o yaml", "characters, not shown", ""},
		{"cm settings --history", "Revision 20: deleted", "is compacted"},
		{"cm settings --history -o json", `"compactedRevision": 20`, ""},
	} {
		code, out, errs := storeCommand(t, strings.Fields("get -n shop "+c.args+" node")...)
		if code != exitOK || !strings.Contains(out, c.out) || !strings.Contains(errs, c.errs) {
			t.Errorf("get %s: exit code %d, want %q and %q:\n%s%s", c.args, code, c.out, c.errs, out, errs)
		}
	}
}

func TestSlowUndeleteFromARealDataDirectory(t *testing.T) {
	dir := extractShared(t, "ns-deleted-restored", "var/lib/etcd")
	code, out, errs := storeCommand(t, "undelete", dir, "-A")
	if code != exitOK || !strings.Contains(out, "\nkind: Deployment\n") || !strings.Contains(errs, "Left out: 4 Secrets") {
		t.Errorf("exit code %d:\n%s%s", code, out, errs)
	}
	for _, unwanted := range []string{"\nkind: Pod\n", "\nkind: ReplicaSet\n", "\nkind: Secret\n", " uid:", "\nstatus:", "deletionTimestamp:", "managedFields:"} {
		if strings.Contains(out, unwanted) {
			t.Errorf("the export has %q", unwanted)
		}
	}
}

func TestUndeleteExportsNoSecretThatExists(t *testing.T) {
	inDeletionDir(t)
	const file = "secrets.yaml"
	code, _, errs := storeCommand(t, "undelete", "secrets", "before.db", "-A", "--include-secrets", "--out", file)
	if _, err := os.Stat(file); code != exitOK || err == nil || !strings.Contains(errs, "none is deleted") {
		t.Errorf("exit code %d, %v:\n%s", code, err, errs)
	}
}

// extractShared unpacks the files below a path of a real incident, and returns that path.
func extractShared(t *testing.T, incident, path string) string {
	t.Helper()
	f, err := os.Open(testenv.Shared(t, "real/"+incident+".tar.zst"))
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	z, err := zstd.NewReader(f)
	if err != nil {
		t.Fatal(err)
	}
	defer z.Close()
	dir := t.TempDir()
	for r := tar.NewReader(z); ; {
		h, err := r.Next()
		if err == io.EOF {
			return filepath.Join(dir, path)
		}
		if err != nil {
			t.Fatal(err)
		}
		if !h.FileInfo().Mode().IsRegular() || !strings.HasPrefix(h.Name+"/", path+"/") {
			continue
		}
		data, err := io.ReadAll(r)
		if err != nil {
			t.Fatal(err)
		}
		bundletest.Write(t, dir, map[string][]byte{h.Name: data})
	}
}

func TestAnalyzePointsToUndelete(t *testing.T) {
	db, err := storetest.Build(deletionSpec)
	if err != nil {
		t.Fatal(err)
	}
	_, out, _ := command(t, "analyze", attachment(t, "var/lib/etcd/member/snap/db", string(db)), "--as-of", "2026-05-02T00:10:00Z")
	expectText(t, strings.Join(strings.Fields(out), " "), `INFO ADM406 Namespace shop was deleted.*data directory now.*coldplane undelete`, `\[ADM406`)
}
