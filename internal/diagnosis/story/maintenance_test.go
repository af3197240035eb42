package story_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
)

// pod logs the start of a version of a static pod, and returns what stops it.
func (j *journal) pod(second float64, program, version string) (stop func(second float64)) {
	w := wordings["containerd 1"]
	id := strings.Repeat(fmt.Sprintf("%04.0f", second), 16)
	own := strings.NewReplacer("kube-scheduler", program, "SANDBOX", "a"+id[1:], "CONTAINER", id).Replace
	w.log(j, second, version, own(w.sandbox), own(w.created))
	return func(second float64) { w.log(j, second, version, own(w.signaled), own(w.exited)) }
}

func TestAManifestThatWasMovedAwayAndBack(t *testing.T) {
	j := runningNode()
	j.pod(5, "kube-scheduler", "1")(400)
	j.pod(500, "kube-scheduler", "1")
	j.idle(510, 2000)
	if got := j.onlyCause(t); !strings.Contains(got, "its manifest was missing") {
		t.Errorf("got %q", got)
	}
}

func TestARestoreWhoseLogIsGone(t *testing.T) {
	for term, want := range map[string]bool{"1": true, "2": false} {
		j := runningNode()
		stopEtcd := j.pod(5, "etcd", "1")
		j.pod(6, "kube-apiserver", "2")(400)
		stopEtcd(470)
		j.pod(480, "etcd", "3")
		j.pod(510, "kube-apiserver", "2")
		j.idle(520, 2000)
		snap := "var/lib/etcd/member/snap/000000000000000" + term + "-0000000000000001.snap"
		dir := analyzetest.Write(t, map[string][]byte{"var/log/syslog": []byte(j.String()), snap: nil, "etc/containerd/config.toml": nil,
			"etc/kubernetes/manifests/etcd.yaml": []byte(`apiVersion: v1
kind: Pod
metadata: {name: etcd, namespace: kube-system}
spec:
  containers: [{name: etcd, image: etcd, command: [etcd, --data-dir=/data], volumeMounts: [{name: d, mountPath: /data}]}]
  volumes: [{name: d, hostPath: {path: /var/lib/etcd}}]
`)})
		if err := os.Chtimes(filepath.Join(dir, snap), at(440), at(440)); err != nil {
			t.Fatal(err)
		}
		all := reportOn(t, dir).Incidents()
		if len(all) == 0 || all[0].Cause == nil || strings.Contains(all[0].Cause.Text, "restored from a snapshot") != want {
			t.Errorf("term %s: got %+v", term, all)
		}
	}
}
