package facts_test

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/report"
)

func timelineOf(t *testing.T, input string) []report.Event {
	t.Helper()
	set, err := bundle.Open(t.Context(), []string{input}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	defer set.Close()
	return facts.Timeline(analyze.New(t.Context(), set, analyze.Options{Defect: func(what string, stack []byte) { t.Errorf("%s\n%s", what, stack) }}))
}

func wantChanges(t *testing.T, events []report.Event, want ...string) {
	t.Helper()
	var got []string
	for _, e := range events {
		if e.Change != nil {
			got = append(got, e.Time.Format("15:04 ")+e.Text)
		}
	}
	if !slices.Equal(got, want) {
		t.Errorf("got\n%s\nwant\n%s", strings.Join(got, "\n"), strings.Join(want, "\n"))
	}
}

func writeStore(t *testing.T, dir, spec string) {
	t.Helper()
	name := filepath.Join(dir, "var/lib/etcd/member/snap/db")
	if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
		t.Fatal(err)
	}
	if err := storetest.Write(name, spec); err != nil {
		t.Fatal(err)
	}
}

// editedNode writes files that were installed at midnight, but for those edited at other hours.
func editedNode(t *testing.T, files map[string][]byte, hours map[string]int) string {
	t.Helper()
	dir := analyzetest.Write(t, files)
	for name := range files {
		at := time.Date(2026, 5, 1, hours[name], 0, 0, 0, time.UTC)
		if err := os.Chtimes(filepath.Join(dir, name), at, at); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const scheduler = "etc/kubernetes/manifests/kube-scheduler.yaml"

func TestChangesOfFiles(t *testing.T) {
	const dropIn, pki = "etc/systemd/system/kubelet.service.d/30-local.conf", "etc/kubernetes/pki/"
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files["root/kube-scheduler.yaml.bak"] = files[scheduler]
	files[scheduler] = bytes.Replace(files[scheduler], []byte("--leader-elect=true"), []byte("--leader-elect=false\n    - --password=hunter2\n    env: [{name: PIN, value: hunter2}]"), 1)
	files[dropIn] = []byte("[Service]\nLimitNOFILE=64\nExecStartPre=/bin/login hunter2\n")
	dir := editedNode(t, files, map[string]int{pki + "apiserver.crt": 1, pki + "ca.crt": 1, dropIn: 2, scheduler: 3})
	wantChanges(t, timelineOf(t, dir),
		"00:00 Kubernetes installed on this node",
		"01:00 /etc/kubernetes/pki/apiserver.crt and /etc/kubernetes/pki/ca.crt written",
		"02:00 /"+dropIn+" written: LimitNOFILE=64; ExecStartPre set",
		"03:00 manifest kube-scheduler.yaml written. Compared with its backup copy: --leader-elect changed from true to false; --password="+redact.Marker+" added; env PIN added")
}

func TestManifestAgainstLastGoodRun(t *testing.T) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	verbose := func(level string) string {
		return strings.Replace(string(files[scheduler]), "--leader-elect=true", "--leader-elect=true\n    - --profiling=false\n    - --v="+level, 1)
	}
	mirror := func(level, hour string, ready bool) string {
		_, spec, _ := strings.Cut(strings.Replace(verbose(level), "status: {}\n", "", 1), "\nspec:")
		return fmt.Sprintf("object\napiVersion: v1\nkind: Pod\nmetadata: {namespace: kube-system, name: kube-scheduler-cp1, creationTimestamp: \"2026-05-01T%s:00:01Z\"}\n"+
			"status: {containerStatuses: [{name: kube-scheduler, ready: %t}]}\nspec:%s\nend\n", hour, ready, spec)
	}
	history := mirror("1", "01", true) + mirror("2", "02", false) + mirror("3", "03", true)
	files[scheduler], files["etc/hostname"] = []byte(verbose("3")), []byte("cp1\n")
	dir := editedNode(t, files, map[string]int{scheduler: 3})
	writeStore(t, dir, history)
	wantChanges(t, timelineOf(t, dir), "00:00 Kubernetes installed on this node",
		"03:00 manifest kube-scheduler.yaml written. Since its last good run: --v changed from 1 to 3")
}

func TestBootsAndVersions(t *testing.T) {
	log := ""
	for hour, v := range [][2]string{{"6.8.0", "v1.33.1"}, {"6.8.0", "v1.33.1"}, {"6.9.0", "v1.34.0"}} {
		log += fmt.Sprintf("2026-05-01T0%d:00:00+0000 cp1 kernel: Linux version %s (gcc)\n"+
			"2026-05-01T0%[1]d:01:00+0000 cp1 kubelet[7]: I0501 0%[1]d:01:00.000000 7 server.go:1] \"Kubelet version\" kubeletVersion=%[3]q\n", hour, v[0], v[1])
	}
	wantChanges(t, timelineOf(t, analyzetest.Write(t, map[string][]byte{"var/log/syslog": []byte(log)})),
		"00:00 machine booted", "01:00 machine booted", "02:00 machine booted: kernel changed from 6.8.0 to 6.9.0",
		"02:01 kubelet started: version changed from v1.33.1 to v1.34.0")
}

// Changes of objects leave out routine writes. They and crashes outlast any number of later events.
func TestChangesOfObjects(t *testing.T) {
	object := func(version, kind, meta, created, manager, written string) string {
		return fmt.Sprintf("object\napiVersion: %s\nkind: %s\nmetadata: {%s, creationTimestamp: \"2026-05-01T%s:00Z\", managedFields: [{manager: %s, time: \"2026-05-01T%s:00Z\"}]}\nend\n",
			version, kind, meta, created, manager, written)
	}
	renewal := func(at string) string {
		return "object\napiVersion: coordination.k8s.io/v1\nkind: Lease\nmetadata: {namespace: kube-node-lease, name: cp1}\nspec: {renewTime: \"2026-05-01T" + at + ":00.000000Z\"}\nend\n"
	}
	const rbac = "rbac.authorization.k8s.io/v1"
	dir := analyzetest.Write(t, map[string][]byte{"var/log/pods/kube-system_kube-scheduler-cp1_ab/kube-scheduler/0.log": []byte("2026-05-01T05:00:00.000000000Z stderr F F0501 05:00:00.000000       1 main.go:10] something odd happened\n")})
	writeStore(t, dir, object("v1", "Namespace", "name: kube-system", "00:00", "kube-apiserver", "00:00")+
		object(rbac, "ClusterRoleBinding", "name: admins", "00:01", "kubeadm", "00:01")+
		object("v1", "ConfigMap", "namespace: kube-system, name: kubeadm-config", "00:01", "kubeadm", "00:01")+
		object("v1", "ConfigMap", "namespace: kube-system, name: coredns", "00:01", "kubectl-edit", "01:00")+
		object("v1", "ConfigMap", "namespace: kube-system, name: status", "00:01", "cluster-autoscaler", "01:00")+
		object("v1", "ConfigMap", "namespace: shop, name: prices", "00:01", "kubectl-edit", "01:00")+
		object(rbac, "ClusterRole", "name: a", "02:00", "helm", "02:00")+object(rbac, "ClusterRole", "name: b", "02:00", "helm", "02:00")+
		renewal("03:00")+"delete /registry/clusterrolebindings/admins\n"+renewal("03:02")+"delete /registry/configmaps/shop/prices\n"+strings.Repeat(renewal("03:03"), 5)+
		"object count=5100\napiVersion: v1\nkind: Event\nmetadata: {namespace: kube-system, name: \"e#####\"}\ntype: Warning\nlastTimestamp: \"2026-05-01T06:00:00Z\"\nend\n")
	events := timelineOf(t, dir)
	wantChanges(t, events, "00:00 cluster created", "01:00 ConfigMap kube-system/coredns written by kubectl-edit",
		"02:00 ClusterRole a and b created by helm", "03:01 ClusterRoleBinding admins deleted (time estimated)")
	if len(events) != 5005 {
		t.Fatalf("%d events, want 4 changes, the crash and 5000 others", len(events))
	}
	if e := events[4]; e.Kind != report.EventCrash || e.Text != "kube-scheduler exited: something odd happened" {
		t.Errorf("the crash is %+v", e)
	}
}
