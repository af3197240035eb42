package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
	"coldplane/bundle/bundletest"
)

// verify, the check of backups and the planner give one answer for one file.
func TestRestorableAgrees(t *testing.T) {
	const spec = `member 1f name=cp1 peer=https://10.0.0.11:2380
put /registry/namespaces/kube-system size=200 gvk=v1/Namespace
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {name: cp1, namespace: kube-node-lease}
spec: {holderIdentity: cp1, renewTime: "2026-05-12T09:00:00.000000Z"}
end
`
	for name, c := range map[string]struct {
		more string
		flip int // offset of a changed byte; negative from the end
		want bool
	}{
		"snapshot":          {more: "trailer", want: true},
		"raw copy":          {want: true},
		"cut checksum":      {more: "trailer cut=20", want: true},
		"one meta page":     {flip: 16, want: true},
		"wrong checksum":    {more: "trailer", flip: -1},
		"missing revisions": {more: "put /registry/pods/a/z rev=40\ntrailer"},
	} {
		t.Run(name, func(t *testing.T) {
			db, err := storetest.Build(spec + c.more + "\n")
			if err != nil {
				t.Fatal(err)
			}
			if c.flip != 0 {
				db[(c.flip+len(db))%len(db)] ^= 1
			}
			root := t.TempDir()
			bundletest.Write(t, root, map[string][]byte{"etc/kubernetes/x": nil, "var/backups/etcd.db": db})

			_, out, _ := command(t, "verify", filepath.Join(root, "var/backups/etcd.db"))
			if strings.Contains(out, "restorable   yes") != c.want {
				t.Errorf("verify:\n%s", out)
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
