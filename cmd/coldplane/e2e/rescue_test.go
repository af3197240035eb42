package e2e

import (
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	clientv3 "go.etcd.io/etcd/client/v3"
	"google.golang.org/protobuf/proto"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/rescue"
	"coldplane/internal/tools/testenv"
)

// rescued runs rescue, and returns its exit code, its report and the file.
func rescued(t *testing.T, args ...string) (int, *rescue.Result, string) {
	t.Helper()
	out := filepath.Join(t.TempDir(), "rescued.db")
	code, stdout, stderr := coldplane(t, append([]string{"rescue", "-o", "json", "--out", out}, args...)...)
	r := &rescue.Result{}
	if err := json.Unmarshal([]byte(stdout), r); err != nil {
		t.Fatalf("exit %d: %v: %s", code, err, stderr)
	}
	return code, r, out
}

// valuesIn reads the live keys of a database with bbolt.
func valuesIn(t *testing.T, path string) map[string]string {
	t.Helper()
	db, err := bolt.Open(path, 0o400, &bolt.Options{ReadOnly: true})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	values := map[string]string{}
	if err := db.View(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(k, v []byte) error {
			kv := &mvccpb.KeyValue{}
			err := proto.Unmarshal(v, kv)
			values[string(kv.Key)] = fmt.Sprint(kv.CreateRevision, kv.ModRevision, kv.Version, kv.Lease, string(kv.Value))
			if k[len(k)-1] == 't' && len(k) == 18 {
				delete(values, string(kv.Key))
			}
			return err
		})
	}); err != nil {
		t.Fatal(err)
	}
	return values
}

func specFile(t *testing.T, spec string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "snapshot.db")
	if err := storetest.Write(path, spec); err != nil {
		t.Fatal(err)
	}
	return path
}

func TestSlowRescueRealDamage(t *testing.T) {
	inputs, _ := filepath.Glob(filepath.Join(testenv.Shared(t, "real"), "corrupt-0*.tar.zst"))
	if len(inputs) < 7 {
		t.Fatalf("only %v", inputs)
	}
	var intact map[string]string // the first input's
	for _, in := range inputs {
		code, r, out := rescued(t, in)
		got := valuesIn(t, out)
		if intact == nil {
			intact = got
		}
		if code != exitOK || r.Counts.Certain != 1149 || r.Revision != 1516 || r.Leases != 4 || len(got) != 1149 || !maps.Equal(got, intact) {
			t.Errorf("%s: exit %d, revision %d, %+v, %d leases, %d keys in the file", filepath.Base(in), code, r.Revision, r.Counts, r.Leases, len(got))
		}
	}
}

const shopSpec = `member 1f name=cp1 peer=https://10.0.0.11:2380
object
{apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: n1}}
end
object
{apiVersion: v1, kind: Node, metadata: {name: w1, uid: w1}}
end
object
{apiVersion: apps/v1, kind: Deployment, metadata: {name: web, namespace: shop, uid: d1}}
end
object
{apiVersion: apps/v1, kind: ReplicaSet, metadata: {name: web-1, namespace: shop, uid: r1, ownerReferences: [{apiVersion: apps/v1, kind: Deployment, name: web, uid: d1}]}}
end
object
{apiVersion: v1, kind: Pod, metadata: {name: web-1-a, namespace: shop, uid: p1, ownerReferences: [{apiVersion: apps/v1, kind: ReplicaSet, name: web-1, uid: r1}]}}
end
object
{apiVersion: v1, kind: Pod, metadata: {name: bare, namespace: shop, uid: p2}, spec: {nodeName: w1}}
end
object
{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: data, namespace: shop, uid: c1}}
end
object
{apiVersion: v1, kind: PersistentVolume, metadata: {name: erased, uid: v1}, spec: {persistentVolumeReclaimPolicy: Delete, claimRef: {namespace: shop, name: data, uid: c1}}}
end
object
{apiVersion: v1, kind: PersistentVolume, metadata: {name: retained, uid: v2}, spec: {persistentVolumeReclaimPolicy: Retain, claimRef: {namespace: shop, name: data, uid: c1}}}
end
`

// The namespace begins to terminate at revision 22, and is gone at 24.
const shopDeleted = shopSpec + `object rev=11 times=11
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: w1, namespace: kube-node-lease}, spec: {renewTime: "2026-03-01T10:00:00.000000Z"}}
end
object
{apiVersion: v1, kind: Namespace, metadata: {name: shop, uid: n1, deletionTimestamp: "2026-03-01T10:00:30Z"}}
end
delete /registry/deployments/shop/web
delete /registry/namespaces/shop
object
{apiVersion: coordination.k8s.io/v1, kind: Lease, metadata: {name: w1, namespace: kube-node-lease}, spec: {renewTime: "2026-03-01T10:01:00.000000Z"}}
end
put /registry/configmaps/default/later size=100 gvk=v1/ConfigMap
`

func TestRescueSaysWhatControllersWouldDelete(t *testing.T) {
	in := specFile(t, shopSpec+"trailer\n")
	for exclude, want := range map[string][]string{
		"deployments":            {"/registry/pods/shop/web-1-a", "/registry/replicasets/shop/web-1"},
		"minions":                {"/registry/pods/shop/bare"},
		"persistentvolumeclaims": {"/registry/persistentvolumes/erased"},
		"pods":                   nil,
	} {
		code, r, out := rescued(t, in, "--exclude", "/registry/"+exclude+"/")
		var got []string
		for _, d := range r.ControllerDeletions {
			got = append(got, d.Key)
		}
		if n := len(valuesIn(t, out)); code != exitOK || !slices.Equal(got, want) || r.Counts.Excluded == 0 || n != 9-r.Counts.Excluded {
			t.Errorf("without %s: exit %d, %d keys, controllers would delete %v", exclude, code, n, got)
		}
	}
}

func TestRescueRollsBack(t *testing.T) {
	in := specFile(t, shopDeleted+"trailer\n")
	for _, point := range [][]string{{"--rev", "21"}, {"--before-deletion", "shop"}, {"--at", "2026-03-01 10:00:40"}, {"--at", "10s"}} {
		code, r, out := rescued(t, append(point, in)...)
		want := []rescue.LaterWrite{{Key: "/registry/configmaps/default/later", Change: "created", Revision: 26}, {Key: "/registry/deployments/shop/web", Change: "deleted", Revision: 23},
			{Key: "/registry/leases/kube-node-lease/w1", Change: "modified", Revision: 25}, {Key: "/registry/namespaces/shop", Change: "deleted", Revision: 24}}
		if code != exitOK || r.Revision != 21 || !r.Time.Equal(time.Date(2026, 3, 1, 10, 0, 0, 0, time.UTC)) || !slices.Equal(r.LaterWrites, want) || len(valuesIn(t, out)) != 10 {
			t.Errorf("%v: exit %d, revision %d at %s, later writes %v", point, code, r.Revision, r.Time, r.LaterWrites)
		}
	}
	_, text, _ := coldplane(t, "rescue", in, "--rev", "21", "--dry-run")
	if i := strings.Index(text, "configmaps/default/later"); i < 0 || i > strings.Index(text, "Sources") {
		t.Errorf("the later writes do not come first:\n%s", text)
	}
}

func TestRescueRollsBackIntoADeletionOnRequest(t *testing.T) {
	args := []string{"rescue", specFile(t, shopDeleted+"compact 22\ntrailer\n"), "--rev", "23", "--dry-run"}
	if code, _, errs := command(t, args...); code != exitUsage || strings.Contains(errs, "--rev 21") || !strings.Contains(errs, "--allow-terminating") {
		t.Errorf("exit %d: %s", code, errs)
	}
	if code, out, errs := command(t, append(args, "--allow-terminating")...); code != exitFindings || !strings.Contains(out, "had begun: namespace shop") {
		t.Errorf("exit %d: %s%s", code, out, errs)
	}
}

func TestRescueNamesDirectoriesOfOneInput(t *testing.T) {
	dir := t.TempDir()
	for member, spec := range map[string]string{"member": shopSpec, "member.bak": "put /registry/pods/a/b count=30 size=200 gvk=v1/Pod\n"} {
		data := filepath.Join(t.TempDir(), "data")
		_, errs := restoreInto(t, specFile(t, spec+"trailer\n"), data)
		if err := os.Rename(filepath.Join(data, "member"), filepath.Join(dir, member)); err != nil {
			t.Fatal(err, errs)
		}
	}
	if _, out, errs := command(t, "rescue", dir, "--dry-run"); !strings.Contains(out+errs, ":member.bak") {
		t.Errorf("%s%s", out, errs)
	}
}

func TestRescuePrintsTheRestoreOfItsDistribution(t *testing.T) {
	for version, want := range map[string]string{"+k3s1": "k3s server --cluster-reset", "+rke2r1": "mv -vT /var/lib/rancher/rke2/server/db/etcd ", "+k0s": "documentation of k0s", "": "etcdutl"} {
		in := specFile(t, "object\n{apiVersion: v1, kind: Node, metadata: {name: a}, status: {nodeInfo: {kubeletVersion: v1.34.3"+version+"}}}\nend\ntrailer\n")
		_, out, errs := command(t, "rescue", in, "--out", filepath.Join(t.TempDir(), "out.db"))
		if !strings.Contains(out, want) || strings.Contains(out, "/etc/kubernetes") != (version == "") {
			t.Errorf("%s: %s%s", version, out, errs)
		}
	}
}

func TestRescueRefuses(t *testing.T) {
	deleted, dir := specFile(t, shopDeleted+"trailer\n"), t.TempDir()
	compacted := specFile(t, shopDeleted+"compact 25\ntrailer\n")
	const secret = "object\n{apiVersion: v1, kind: Secret, metadata: {name: s, namespace: shop}, data: {password: c2VjcmV0LXZhbHVl}}\nend\n"
	scrubbed := func(name, spec string) string {
		if code, _, stderr := coldplane(t, "scrub", specFile(t, spec), filepath.Join(dir, name)); code != exitOK {
			t.Fatal(stderr)
		}
		return filepath.Join(dir, name)
	}
	out, logAlone := filepath.Join(dir, "out.db"), t.TempDir()
	if err := os.WriteFile(filepath.Join(logAlone, "0000000000000000-0000000000000000.wal"), make([]byte, 512), 0o600); err != nil {
		t.Fatal(err)
	}
	for name, c := range map[string]struct {
		args []string
		says string
	}{
		"inside a deletion":        {[]string{deleted, "--rev", "23"}, "use --rev 21"},
		"a compacted revision":     {[]string{compacted, "--rev", "21"}, "can be reached: 25 to 26"},
		"a future revision":        {[]string{deleted, "--rev", "99"}, "can be reached: 1 to 26"},
		"a time before all":        {[]string{deleted, "--at", "2020-01-01"}, "outside the history"},
		"a namespace that is not":  {[]string{deleted, "--before-deletion", "shoq"}, "nothing of a namespace"},
		"a prefix that fits none":  {[]string{deleted, "--exclude", "events"}, `no key begins with "events"`},
		"a prefix that fits all":   {[]string{deleted, "--exclude", "/reg"}, "every object"},
		"another cluster":          {[]string{deleted, specFile(t, "put /registry/pods/a/b count=30 size=200 gvk=v1/Pod\ntrailer\n")}, "different histories"},
		"a scrubbed snapshot":      {[]string{scrubbed("a.db", secret+"trailer\n")}, "run this on the node"},
		"a scrubbed raw copy":      {[]string{scrubbed("b.db", secret)}, "run this on the node"},
		"a bundle":                 {[]string{"../../../testdata/demo/cp1.tar.zst"}, "run this on the node"},
		"a log without its place":  {[]string{logAlone}, "DIR/member/wal"},
		"one segment of a log":     {[]string{filepath.Join(logAlone, "0000000000000000-0000000000000000.wal")}, "DIR/member/wal"},
		"one of two inputs absent": {[]string{deleted, filepath.Join(dir, "absent")}, "absent"},
		"an existing file":         {[]string{deleted, "--out", compacted}, "never overwritten"},
		"inside an input":          {[]string{dir}, "never modifies"},
	} {
		code, _, stderr := coldplane(t, append([]string{"rescue", "--out", out}, c.args...)...)
		if left, _ := filepath.Glob(out + "*"); code != exitUsage || !strings.Contains(stderr, c.says) || len(left) > 0 {
			t.Errorf("%s: exit %d, left %v: %s", name, code, left, stderr)
		}
	}
}

// Without the tree, a deleted Secret looks like one that exists.
func TestRescueLeavesOutAccessFromFreePages(t *testing.T) {
	db, err := storetest.Build("put /registry/secrets/shop/s count=20 size=600 gvk=v1/Secret\nput /registry/configmaps/shop/c count=20 size=600 gvk=v1/ConfigMap\ndelete /registry/configmaps/shop/c-00000\nput /registry/pods/shop/p size=100 gvk=v1/Pod\n")
	if err != nil {
		t.Fatal(err)
	}
	for at := 0; at < len(db); at += 4096 { // only leaves of the key bucket stay
		if at < 8192 || db[at+8] != 2 && db[at+8] != 0 && db[at+4] == 0 && db[at+9] == 0 || db[at+8] == 2 && db[at+16] == 1 {
			clear(db[at : at+4096])
		}
	}
	dir := t.TempDir()
	writeTo(t, filepath.Join(dir, "member/snap/db"), db)
	secrets := func(level string) (n int) {
		code, r, out := rescued(t, dir, "--uncertain", level)
		values := valuesIn(t, out)
		if code != exitFindings || len(r.Gaps) == 0 || len(values) != r.Counts.Written || level != "none" && len(values) < 20 {
			t.Errorf("%s: exit %d, gaps %v, %+v, %d keys in the file", level, code, r.Gaps, r.Counts, len(values))
		}
		for key := range values {
			n += strings.Count(key, "/secrets/")
		}
		return n
	}
	if none, safe, likely := secrets("none"), secrets("safe"), secrets("likely"); none != 0 || safe != 0 || likely != 20 {
		t.Errorf("Secrets that are written: %d, %d and %d", none, safe, likely)
	}
}

func TestRescueOfRealEtcdOverItsQuota(t *testing.T) {
	m := newEtcdMember(t, t.TempDir(), "cp1")
	m.quota = 2 << 20
	m.start(t, m.initial(), "new")
	m.ready(t)
	c, ctx := m.dial(t), t.Context()
	lease, err := c.Grant(ctx, 3600)
	if err != nil {
		t.Fatal(err)
	}
	_, putErr := c.Put(ctx, "/registry/events/default/e", "event", clientv3.WithLease(lease.ID))
	_, roleErr := c.RoleAdd(ctx, "reader")
	if err := errors.Join(putErr, roleErr); err != nil {
		t.Fatal(err)
	}
	for i := 0; putConfigMap(ctx, c, "default", "filler", 100<<10+i) == nil; i++ {
		time.Sleep(5 * time.Millisecond) // the size is known only after a commit
	}
	if code, _, stderr := coldplane(t, "rescue", m.dir(), "--dry-run"); runtime.GOOS == "linux" && (code != exitUsage || !strings.Contains(stderr, "cp -a")) {
		t.Errorf("while etcd runs: exit %d: %s", code, stderr)
	}
	if _, _, stderr := coldplane(t, "get", "configmaps", m.dir(), "-A", "--deleted"); runtime.GOOS == "linux" && !strings.Contains(stderr, "etcd is running") {
		t.Errorf("get --deleted while etcd runs: %s", stderr)
	}
	m.stop()
	unchanged(t, m.dir())
	code, r, out := rescued(t, m.dir())
	info, err := os.Stat(out)
	if err != nil || code != exitOK || info.Size() > 256<<10 || r.Counts.Certain != 2 || r.Leases != 1 || r.Auth != "kept" || runtime.GOOS != "windows" && info.Mode().Perm() != 0o600 {
		t.Fatalf("exit %d, %+v, %v, %v", code, r, info, err)
	}
	if code, text, _ := coldplane(t, "verify", out); code != exitOK || strings.Contains(text, "NOSPACE") {
		t.Errorf("verify: exit %d:\n%s", code, text)
	}
}
