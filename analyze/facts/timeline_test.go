package facts_test

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/facts"
	"coldplane/bundle"
)

// TestTimelineOfChanges: who led, who changed kubeadm's settings, and when the
// kubelet read a static pod stand in the timeline once each.
func TestTimelineOfChanges(t *testing.T) {
	const (
		pod = `{"id":"ID","metadata":{"name":"kube-apiserver-cp1","namespace":"kube-system"},"state":"SANDBOX_READY","createdAt":"1777629600000000000",
			"annotations":{"kubernetes.io/config.source":"SOURCE","kubernetes.io/config.seen":"2026-05-01T09:59:58.5Z"}}`
		objects = `
object
apiVersion: v1
kind: ConfigMap
metadata:
  namespace: kube-system
  name: kubeadm-config
  managedFields:
  - {manager: kubeadm, operation: Update, apiVersion: v1, time: "2026-01-01T00:00:00Z"}
  - {manager: kubectl-edit, operation: Update, apiVersion: v1, time: "2026-05-01T09:00:00Z"}
end
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {namespace: kube-system, name: kube-scheduler}
spec: {holderIdentity: cp1_a, acquireTime: "2026-05-01T08:00:00.000000Z", renewTime: "2026-05-01T09:30:00.000000Z"}
end
object
apiVersion: coordination.k8s.io/v1
kind: Lease
metadata: {namespace: kube-system, name: kube-scheduler}
spec: {holderIdentity: cp2_a, acquireTime: "2026-05-01T09:31:00.000000Z", renewTime: "2026-05-01T09:31:00.000000Z"}
end
`
	)
	dir := analyzetest.Write(t, map[string][]byte{
		"etc/kubernetes/manifests/etcd.yaml": []byte("kind: Pod\n"),
		"crictl/pods.json": []byte(`{"items":[` + strings.NewReplacer("ID", "a", "SOURCE", "file").Replace(pod) + "," +
			strings.NewReplacer("ID", "b", "SOURCE", "file").Replace(pod) + "," + strings.NewReplacer("ID", "c", "SOURCE", "api", "kube-apiserver", "coredns").Replace(pod) + `]}`),
		"var/lib/etcd/member/snap/db": nil,
	})
	if err := storetest.Write(filepath.Join(dir, "var/lib/etcd/member/snap/db"), objects); err != nil {
		t.Fatal(err)
	}
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	var got []string
	for _, e := range facts.Timeline(analyze.New(t.Context(), set, analyze.Options{})) {
		if strings.HasPrefix(e.Text, "lease ") || strings.HasPrefix(e.Text, "ConfigMap ") || strings.HasPrefix(e.Text, "static pod ") {
			got = append(got, e.Time.Format("01-02 15:04 ")+e.Text)
		}
	}
	want := []string{
		"01-01 00:00 ConfigMap kube-system/kubeadm-config written by kubeadm",
		"05-01 08:00 lease kube-scheduler acquired by cp1",
		"05-01 09:00 ConfigMap kube-system/kubeadm-config written by kubectl-edit",
		"05-01 09:31 lease kube-scheduler acquired by cp2",
		"05-01 09:59 static pod kube-apiserver-cp1 read from its manifest",
	}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

// TestTimelineOfMembers: etcd names its members at every start; none is added by that.
func TestTimelineOfMembers(t *testing.T) {
	dir := analyzetest.Write(t, map[string][]byte{"crictl/logs/etcd.log": []byte(`{"level":"info","ts":"2026-05-01T10:00:00.000000Z","caller":"membership/cluster.go:286","msg":"recovered/added member from store","recovered-remote-peer-id":"a1"}
{"level":"info","ts":"2026-05-01T10:00:01.000000Z","caller":"membership/cluster.go:417","msg":"ignore already added member","added-peer-id":"a1"}
{"level":"info","ts":"2026-05-01T10:05:00.000000Z","caller":"membership/cluster.go:409","msg":"added member","added-peer-id":"a2"}
`), "journal/etcd.log": []byte("2026-05-01 11:00:00.000000 I | etcdserver/membership: added member a3 [https://10.0.0.13:2380] to cluster c1\n")})
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	var got []string
	for _, e := range facts.Timeline(analyze.New(t.Context(), set, analyze.Options{})) {
		if strings.HasPrefix(e.Text, "Member added") {
			got = append(got, e.Time.Format("15:04"))
		}
	}
	if want := []string{"10:05", "11:00"}; !slices.Equal(got, want) {
		t.Errorf("added at %q, want %q", got, want)
	}
}
