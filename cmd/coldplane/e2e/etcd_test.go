package e2e

import (
	"bytes"
	"compress/gzip"
	"context"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/cli"
)

const storeSpec = `
member 1f name=cp1 peer=https://10.0.0.11:2380 client=https://10.0.0.11:2379
member 2f peer=https://10.0.0.12:2380 learner
alarm NOSPACE 1f
object
apiVersion: v1
kind: Namespace
metadata: {name: kube-system, uid: u-1}
end
object
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {color: blue}
end
object
apiVersion: v1
kind: ConfigMap
metadata: {name: settings, namespace: shop}
data: {color: green}
end
object
apiVersion: v1
kind: Secret
metadata: {name: db, namespace: shop, annotations: {kubectl.kubernetes.io/last-applied-configuration: canary-in-annotation}}
stringData: {}
data: {password: Y2FuYXJ5LWluLXNlY3JldA==}
end
object
apiVersion: v1
kind: ConfigMap
metadata: {name: gone, namespace: shop}
data: {color: red}
end
delete /registry/configmaps/shop/gone
trailer
`

// storeCommand runs a command line and returns its exit code and both outputs.
func storeCommand(t *testing.T, args ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	e := cli.Console{In: strings.NewReader(""), Out: &out, Err: &errs, Now: func() time.Time { return time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC) },
		Getenv: func(string) string { return "" }}
	code = cli.Run(context.Background(), e, args)
	return code, out.String(), errs.String()
}

func TestStoreCommands(t *testing.T) {
	db := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(db, storeSpec); err != nil {
		t.Fatal(err)
	}
	unchanged(t, db)
	for _, c := range []struct {
		args []string
		code int
		want []string // on stdout, or stderr when code is not 0
		not  []string
	}{
		{[]string{"etcd", "status", db}, 0, []string{"revision  ", "NOSPACE of member 1f", "quota unknown (exceeded)", "sha256", "ok", "no damage"}, nil},
		{[]string{"etcd", "status", db, "-o", "json"}, 0, []string{`"trailer`, `"kvHash"`}[1:], nil},
		{[]string{"etcd", "top", db}, 0, []string{"configmaps", "LARGEST", "MOST WRITTEN"}, nil},
		{[]string{"etcd", "members", db}, 0, []string{"2f", "learner, never started", "cp1"}, nil},
		{[]string{"etcd", "history", db}, 0, []string{"/registry/configmaps/shop/gone"}, nil},
		{[]string{"get", "cm", "settings", db, "-n", "shop", "-o", "yaml"}, 0, []string{"color: green"}, []string{"blue"}},
		{[]string{"get", "cm", "settings", db, "-n", "shop", "-o", "yaml", "--rev", "3"}, 0, []string{"color: blue"}, []string{"green"}},
		{[]string{"get", "configmaps", db, "-A", "-o", "name"}, 0, []string{"configmap/settings"}, []string{"gone"}},
		{[]string{"get", "configmaps", db, "-A", "--deleted", "-o", "yaml"}, 0, []string{"color: red"}, []string{"settings"}},
		{[]string{"get", "secrets", db, "-A", "-o", "yaml"}, 0, []string{"password", "not shown"}, []string{"Y2FuYXJ5", "canary"}},
		{[]string{"get", "cm", db, "--rev", "900"}, 2, []string{"newer than this database"}, nil},
		{[]string{"get", "widgets", db}, 2, []string{"no objects of type"}, nil},
		{[]string{"get", "cm", db, "-o", "xml"}, 2, []string{"unknown output format"}, nil},
		{[]string{"verify", db}, 0, []string{": intact", "no damage", "alarm        NOSPACE", "restorable   yes", "etcdutl snapshot restore"}, nil},
	} {
		code, out, errs := storeCommand(t, c.args...)
		if code != c.code {
			t.Errorf("%v: exit %d, want %d: %s", c.args, code, c.code, errs)
		}
		text := out
		if c.code != 0 {
			text = errs
		}
		for _, w := range c.want {
			if !strings.Contains(text, w) {
				t.Errorf("%v: no %q in\n%s", c.args, w, text)
			}
		}
		for _, w := range c.not {
			if strings.Contains(out, w) {
				t.Errorf("%v: %q in\n%s", c.args, w, out)
			}
		}
	}
}

// etcd 3.4 has no etcdutl: its databases are restored with etcdctl.
func TestVerifyNamesTheProgram(t *testing.T) {
	db := filepath.Join(t.TempDir(), "snapshot.db")
	for version, want := range map[string]string{"3.4.0": "etcdctl snapshot restore", "3.5.0": "etcdutl snapshot restore"} {
		if err := storetest.Write(db, storeSpec+"\nmeta storageVersion="+version+" clusterVersion="+version+"\n"); err != nil {
			t.Fatal(err)
		}
		if _, out, errs := storeCommand(t, "verify", db); !strings.Contains(out, want) {
			t.Errorf("%s: no %q in\n%s%s", version, want, out, errs)
		}
		if err := os.Remove(db); err != nil {
			t.Fatal(err)
		}
	}
}

// verify has no restore commands of its own, and prints none for a file that they cannot read.
func TestVerifyLeavesStepsToThePlan(t *testing.T) {
	const k3s = "object\napiVersion: v1\nkind: Node\nmetadata: {name: cp1}\nstatus: {nodeInfo: {kubeletVersion: v1.33.1+k3s1}}\nend\n"
	for _, c := range []struct{ name, spec, want, not string }{
		{"kubeadm.db", storeSpec, "coldplane analyze", "--initial-cluster"},
		{"k3s.db", k3s + storeSpec, "--cluster-reset-restore-path", "etcdutl"},
		{"kubeadm.db.gz", storeSpec, "Extract the database first", "snapshot restore"},
		{"k3s.db.gz", k3s + storeSpec, "Extract the database first", "--cluster-reset"},
	} {
		db, err := storetest.Build(c.spec)
		if err != nil {
			t.Fatal(err)
		}
		if filepath.Ext(c.name) == ".gz" {
			var gz bytes.Buffer
			w := gzip.NewWriter(&gz)
			if _, err := w.Write(db); err != nil || w.Close() != nil {
				t.Fatal(err)
			}
			db = gz.Bytes()
		}
		file := filepath.Join(t.TempDir(), c.name)
		if err := os.WriteFile(file, db, 0o600); err != nil {
			t.Fatal(err)
		}
		if code, out, errs := storeCommand(t, "verify", file); code != exitOK || !strings.Contains(out, c.want) || strings.Contains(out, c.not) {
			t.Errorf("%s: exit %d, want %q and no %q:\n%s%s", c.name, code, c.want, c.not, out, errs)
		}
	}
}

// TestVerifyScrubbed holds that a scrubbed snapshot, whose sum is right, is told as
// scrubbed and never offered for a restore.
func TestVerifyScrubbed(t *testing.T) {
	db := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(db, storeSpec); err != nil {
		t.Fatal(err)
	}
	if code, _, errs := storeCommand(t, "scrub", "-q", db, db+".scrubbed"); code != exitOK {
		t.Fatalf("scrub: exit %d: %s", code, errs)
	}
	code, out, errs := storeCommand(t, "verify", "--jobs", "1", db+".scrubbed")
	if code != exitIncomplete {
		t.Errorf("exit %d, want %d: %s", code, exitIncomplete, errs)
	}
	if !strings.Contains(out, "a scrubbed copy") || !strings.Contains(out, "restorable   no") || strings.Contains(out, "etcdutl snapshot restore") {
		t.Errorf("not told as scrubbed, or offered for a restore:\n%s", out)
	}
	if code, _, errs := storeCommand(t, "verify", "--jobs", "-1", db); code != exitUsage || !strings.Contains(errs, "negative") {
		t.Errorf("--jobs -1: exit %d: %s", code, errs)
	}
}
