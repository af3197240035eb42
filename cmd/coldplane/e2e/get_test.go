package e2e

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle/bundletest"
)

const savedObjects = `apiVersion: v1
items:
- apiVersion: v1
  data:
    password: cGxhbnRlZA==
  kind: Secret
  metadata:
    annotations:
      kubectl.kubernetes.io/last-applied-configuration: '{"stringData":{"password":"planted"}}'
    name: db
    namespace: shop
    uid: u1
- apiVersion: v1
  data:
    password: [cGxhbnRlZA==
  kind: Secret
  metadata:
    name: broken
    namespace: shop
    uid: u2
- apiVersion: v1
  kind: Node
  metadata:
    creationTimestamp: "2026-05-01T00:00:00Z"
    name: w1
    uid: u3
kind: List
`

func TestGetFromExport(t *testing.T) {
	file := filepath.Join(t.TempDir(), "saved.yaml")
	if err := os.WriteFile(file, []byte(savedObjects), 0o600); err != nil {
		t.Fatal(err)
	}
	for _, c := range []struct {
		args string
		code int
		want string // on either output
	}{
		{"no --show-storage", 0, "2026-05-01"},
		{"nodes -n x --show-storage", 0, "saved.yaml:21"},
		{"secrets -A -o name", 0, "secret/broken\nsecret/db\n"},
		{"secret db -n shop -o yaml", 0, "password: <12 characters, not shown>"},
		{"secret broken -n shop -o json", 0, "not readable: invalid YAML"},
		{"secrets", 0, "does not list all secrets in namespace default"},
		{"pods", 2, "available types: nodes, secrets"},
		{"nodes --rev 3", 2, "need an etcd database"},
	} {
		code, out, errs := storeCommand(t, append(strings.Fields("get "+c.args), file)...)
		if out += errs; code != c.code || !strings.Contains(out, c.want) || strings.Contains(out, "planted") || strings.Contains(out, "cGxhbnRlZA") {
			t.Errorf("get %s: exit code %d, want %d and %q:\n%s", c.args, code, c.code, c.want, out)
		}
	}
}

func TestGetFromSeveralDatabases(t *testing.T) {
	root := t.TempDir()
	files := map[string][]byte{}
	for node, more := range map[string]string{"cp1": "", "cp2": "delete /registry/configmaps/shop/settings\n"} {
		db, err := storetest.Build(storeSpec + more)
		if err != nil {
			t.Fatal(err)
		}
		files["nodes/"+node+"/var/lib/etcd/member/snap/db"] = db
	}
	bundletest.Write(t, root, files)
	for _, c := range []struct {
		args      string
		code      int
		out, errs string
	}{
		{"cm", 0, "", "one of 2 databases. Choose another with --database"},
		{"cm", 0, "", "No resources found in shop namespace.\n"},
		{"cm --database 1 -o name", 0, "configmap/settings\n", "read from nodes/cp1"},
		{"cm --database cp1 -o jsonpath={.items[*].data.color}", 0, "green", ""},
		{"cm --database cp", 2, "", "matches 2 databases"},
		{"cm --deleted", 0, "FOUND IN", "searched 2 of 2 databases"},
		{"cm settings --deleted -o yaml", 0, "color: green", "configmap shop/settings was found in nodes/cp2"},
		{"cm settings --history", 0, "-  color: blue\n+  color: green\n", ""},
		{"cm settings --history -o json", 0, `"change": "deleted"`, ""},
		{"cm --history", 2, "", "one type and one name"},
		{"cm --at 5m --rev 3", 2, "", "cannot be used together"},
		{"cm --at soon", 2, "", "invalid time or duration"},
		{"cm -o jsonpath={.a", 2, "", "unclosed action"},
	} {
		code, out, errs := storeCommand(t, append(strings.Fields("get -n shop "+c.args), root)...)
		if code != c.code || !strings.Contains(out, c.out) || !strings.Contains(errs, c.errs) {
			t.Errorf("get %s: exit code %d, want %d with %q and %q:\n%s%s", c.args, code, c.code, c.out, c.errs, out, errs)
		}
	}
}

func TestGetWarnsOfAScrubbedDatabase(t *testing.T) {
	for input, want := range map[string]bool{"../../../testdata/demo/cp2.tar.zst": true, incident: false} {
		if code, _, errs := storeCommand(t, "get", "ns", input); code != exitOK || strings.Contains(errs, "the database is scrubbed") != want {
			t.Errorf("%s: exit %d, %q", input, code, errs)
		}
	}
}
