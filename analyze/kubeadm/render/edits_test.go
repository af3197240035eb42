package render_test

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/kubeadm/render"
)

// flags are those of a pod's first container, as the analysis reads them.
func flags(p *corev1.Pod) []render.Flag {
	var out []render.Flag
	for i, a := range p.Spec.Containers[0].Command[1:] {
		n, v, _ := strings.Cut(strings.TrimPrefix(a, "--"), "=")
		out = append(out, render.Flag{Name: n, Value: v, Pointer: fmt.Sprintf("/spec/containers/0/command/%d", i+1)})
	}
	return out
}

// mount adds a hostPath to a pod.
func mount(p *corev1.Pod, path string) {
	p.Spec.Volumes = append(p.Spec.Volumes, corev1.Volume{Name: "more", VolumeSource: corev1.VolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: path}}})
	c := &p.Spec.Containers[0]
	c.VolumeMounts = append(c.VolumeMounts, corev1.VolumeMount{Name: "more", MountPath: path})
}

// TestHandEdits: edits people make in manifests. Each is named alone, with what
// it is now, what kubeadm makes of it, what that loses, and whether the loss is
// about data, identity or who may do what.
func TestHandEdits(t *testing.T) {
	add := func(f string) func(*corev1.Pod) {
		return func(p *corev1.Pod) { p.Spec.Containers[0].Command = append(p.Spec.Containers[0].Command, f) }
	}
	set := func(name, value string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			for i, a := range p.Spec.Containers[0].Command {
				if strings.HasPrefix(a, "--"+name+"=") {
					p.Spec.Containers[0].Command[i] = "--" + name + "=" + value
					return
				}
			}
			panic("no flag " + name)
		}
	}
	env := func(name, value string) func(*corev1.Pod) {
		return func(p *corev1.Pod) {
			p.Spec.Containers[0].Env = append(p.Spec.Containers[0].Env, corev1.EnvVar{Name: name, Value: value})
		}
	}
	extra := func(path string) func(*corev1.Pod) { return func(p *corev1.Pod) { mount(p, path) } }
	const api, kcm, sched, etcd = "kube-apiserver", "kube-controller-manager", "kube-scheduler", "etcd"
	edits := []struct {
		component, item string
		edit            func(*corev1.Pod)
		have, want      string
		loses           string
		grave           bool
	}{
		{etcd, "--data-dir", set("data-dir", "/data/etcd"), "/data/etcd", "/var/lib/etcd", "etcd starts with the data directory from kubeadm-config", true},
		{etcd, "mount /var/lib/etcd", func(p *corev1.Pod) {
			for i, v := range p.Spec.Volumes {
				if v.Name == "etcd-data" {
					p.Spec.Volumes[i].HostPath.Path = "/data/etcd"
				}
			}
		}, "/data/etcd", "/var/lib/etcd", "etcd starts with a different host directory", true},
		{etcd, "--quota-backend-bytes", add("--quota-backend-bytes=8589934592"), "8589934592", "", "the database quota changes to etcd's default of 2 GiB, above which etcd rejects writes", true},
		{etcd, "env ETCD_QUOTA_BACKEND_BYTES", env("ETCD_QUOTA_BACKEND_BYTES", "8589934592"), "8589934592", "", "the database quota changes to etcd's default of 2 GiB, above which etcd rejects writes", true},
		{etcd, "--auto-compaction-retention", add("--auto-compaction-retention=1h"), "1h", "", "only kube-apiserver compacts the history", false},
		{etcd, "--listen-metrics-urls", set("listen-metrics-urls", "http://0.0.0.0:2381"), "http://0.0.0.0:2381", "http://127.0.0.1:2381", "monitoring can no longer scrape etcd's metrics", false},
		{etcd, "mount /backup", extra("/backup"), "/backup", "", "etcd loses access to this host directory", false},
		{api, "--audit-policy-file", add("--audit-policy-file=/etc/kubernetes/audit.yaml"), "/etc/kubernetes/audit.yaml", "", "audit logging stops or changes", true},
		{api, "mount /etc/kubernetes/audit", extra("/etc/kubernetes/audit"), "/etc/kubernetes/audit", "",
			"the component does not start if a flag still refers to a file under this path", false},
		{api, "--encryption-provider-config", add("--encryption-provider-config=/etc/kubernetes/enc.yaml"), "/etc/kubernetes/enc.yaml", "",
			"Secrets are written in plain text and encrypted ones cannot be read", true},
		{api, "--oidc-issuer-url", add("--oidc-issuer-url=https://login.example"), "https://login.example", "", "users of the OpenID provider cannot log in", true},
		{api, "--tls-sni-cert-key", add("--tls-sni-cert-key=/etc/kubernetes/pki/vip.crt,/etc/kubernetes/pki/vip.key"), "/etc/kubernetes/pki/vip.crt,/etc/kubernetes/pki/vip.key", "",
			"clients of the SNI host names get a certificate without those SANs", true},
		{api, "--tls-cert-file", set("tls-cert-file", "/etc/kubernetes/pki/public.crt"), "/etc/kubernetes/pki/public.crt", "/etc/kubernetes/pki/apiserver.crt",
			"the API server presents a different certificate, which may lack some SANs", true},
		{api, "--service-account-issuer", set("service-account-issuer", "https://issuer.example"), "https://issuer.example", "https://kubernetes.default.svc.cluster.local",
			"tokens from the current issuer are rejected and new tokens have a different issuer", true},
		{api, "--service-node-port-range", add("--service-node-port-range=1-32767"), "1-32767", "", "NodePorts outside the default range are rejected", true},
		{api, "--enable-admission-plugins", set("enable-admission-plugins", "NodeRestriction,AlwaysPullImages"), "NodeRestriction,AlwaysPullImages", "NodeRestriction",
			"the added admission plugins no longer validate or mutate requests", true},
		{api, "env GOGC", env("GOGC", "50"), "50", "", "the setting in this environment variable is lost", false},
		{api, "image", func(p *corev1.Pod) { p.Spec.Containers[0].Image = "mirror.example/kube-apiserver:v1.37.2" }, "mirror.example/kube-apiserver", "registry.k8s.io/kube-apiserver",
			"the image is pulled from a different registry, which an offline node may not reach", false},
		{api, "livenessProbe", func(p *corev1.Pod) { p.Spec.Containers[0].LivenessProbe.FailureThreshold = 30 },
			"https://10.0.0.11:probe-port/livez timeout 15 s, 30 failures, every 10 s", "https://10.0.0.11:probe-port/livez timeout 15 s, 8 failures, every 10 s",
			"the probe reverts to kubeadm's thresholds", false},
		{kcm, "--bind-address", set("bind-address", "0.0.0.0"), "0.0.0.0", "127.0.0.1", "metrics are served on loopback only", false},
		{sched, "--config", add("--config=/etc/kubernetes/sched.yaml"), "/etc/kubernetes/sched.yaml", "", "the custom scheduler configuration is no longer read", true},
	}
	dir := filepath.Join("testdata", "oracle", "v1.37.2", "default")
	cfg := config(t, filepath.Join(dir, "kubeadm-config.yaml"))
	want := render.Pods(37, "", &cfg.ClusterConfiguration, render.Host{Name: "cp1", AdvertiseAddress: "10.0.0.11", BindPort: 6443})
	for _, e := range edits {
		p := pod(t, filepath.Join(dir, e.component+".yaml"))
		if got := render.Compare(p, 0, flags(p), want[e.component]); len(got) != 0 {
			t.Fatalf("%s untouched: %v", e.component, got)
		}
		e.edit(p)
		got := render.Compare(p, 0, flags(p), want[e.component])
		if len(got) != 1 || got[0].Item != e.item || got[0].Have != e.have || got[0].Want != e.want || got[0].Pointer == "" {
			t.Errorf("%s %s: %+v", e.component, e.item, got)
			continue
		}
		if what, grave := render.Loss(e.component, got[0]); what != e.loses || grave != e.grave {
			t.Errorf("%s %s: loses %q (grave %v)", e.component, e.item, what, grave)
		}
	}
}
