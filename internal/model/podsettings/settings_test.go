package podsettings

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"coldplane/analyze/cri"
	"coldplane/internal/evidence/masked"
)

func parsePod(t *testing.T, text string) *corev1.Pod {
	t.Helper()
	pod := &corev1.Pod{}
	if err := yaml.UnmarshalStrict([]byte(text), pod); err != nil {
		t.Fatal(err)
	}
	return pod
}

const generated = `
spec:
  containers:
  - name: kube-apiserver
    image: registry.example/kube-apiserver:v1.34.3
    command: [kube-apiserver, --profiling=true, --secure-port=6443]
    env: [{name: HTTPS_PROXY, value: "http://proxy.example:3128"}]
    volumeMounts: [{name: certs, mountPath: /etc/kubernetes/pki, readOnly: true}]
  volumes: [{name: certs, hostPath: {path: /etc/kubernetes/pki}}]
`

const customized = `
metadata: {labels: {team: platform}}
spec:
  hostAliases: [{ip: 192.0.2.9, hostnames: [login.example]}]
  containers:
  - name: kube-apiserver
    image: mirror.example/kube-apiserver:v1.34.3
    command: [kube-apiserver, --secure-port=8443, --service-account-key-file=/a.pub, --service-account-key-file=/b.pub]
    env: [{name: GOGC, value: "50"}]
    resources: {limits: {memory: 4Gi}}
    volumeMounts: [{name: certs, mountPath: /etc/kubernetes/pki, readOnly: true}, {name: audit, mountPath: /var/log/audit}]
  - {name: shipper, image: shipper, volumeMounts: [{name: spool, mountPath: /spool}]}
  volumes:
  - {name: certs, hostPath: {path: /etc/kubernetes/pki}}
  - {name: audit, hostPath: {path: /srv/audit, type: DirectoryOrCreate}}
  - {name: spool, emptyDir: {}}
`

func TestMirrorPodMakesTheOldPodOfAGeneratedOne(t *testing.T) {
	old, pod := parsePod(t, customized), parsePod(t, generated)
	mirror := old.DeepCopy()
	mirror.Spec.DNSPolicy, mirror.Annotations = corev1.DNSClusterFirst, map[string]string{"kubernetes.io/config.hash": "4e3e"}
	remnant := &Remnant{Source: MirrorPod, Settings: Of(mirror)}
	if err := remnant.Over(Of(pod)).Apply(pod, mirror.Spec.Volumes); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(old, pod); diff != "" {
		t.Error(diff)
	}
}

func TestBrokenManifestOnlyAdds(t *testing.T) {
	got := (&Remnant{Source: BrokenManifest, Settings: Settings{"--v": "2"}}).Over(Settings{"--profiling": "true"})
	if diff := cmp.Diff(Settings{"--profiling": "true", "--v": "2"}, got); diff != "" {
		t.Error(diff)
	}
}

func TestContainerLeavesOutWhatTheKubeletAdds(t *testing.T) {
	got := FromContainer(&cri.Container{Inspected: true, Image: "sha256:0a1b", Command: []string{"etcd", "--name", "cp1", "--enable-pprof"},
		Env:    map[string]*string{"GOGC": nil, "KUBERNETES_SERVICE_HOST": new("10.96.0.1"), "KUBE_DNS_PORT_53_UDP": new("udp://10.96.0.10:53")},
		Mounts: []cri.Mount{{Container: "/etc/hosts", Host: "/var/lib/kubelet/pods/4e3e/etc-hosts"}, {Container: "/pki", Host: "/etc/pki", ReadOnly: true}}})
	want := Settings{"--name": "cp1", "--enable-pprof": "true", "env:GOGC": masked.Unknown, "mount:/pki": "/etc/pki,ro"}
	if diff := cmp.Diff(want, got.Settings); diff != "" {
		t.Error(diff)
	}
}
