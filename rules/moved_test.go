package rules

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze/pki/pkitest"
	"coldplane/bundle/hostfacts"
	"coldplane/report"
)

const kubeletConfig = "var/lib/kubelet/config.yaml"

// wantMessage checks whether some finding has a text.
func wantMessage(t *testing.T, r *report.Report, text string, reported bool) {
	t.Helper()
	if slices.ContainsFunc(r.Findings, func(f report.Finding) bool { return strings.Contains(f.Message, text) }) != reported {
		t.Errorf("%q should be reported: %v\n%s", text, reported, story(r))
	}
}

func TestRuntimeMovedToAnotherSocket(t *testing.T) {
	const old, moved = "/run/containerd/containerd.sock", "/run/cri/containerd.sock"
	for name, c := range map[string]struct {
		kubelet, crictl, want string
		movedBack             bool
	}{
		"the kubelet was not restarted": {moved, moved, "has not been restarted since its containerRuntimeEndpoint was changed", false},
		"only crictl has followed":      {old, moved, "where nothing listens", false},
		"nothing has followed":          {old, old, "where nothing listens", true},
	} {
		t.Run(name, func(t *testing.T) {
			s := newScene(t, "single")
			s.base(s.now)
			n := s.nodes["cp1"]
			s.put(n, "etc/containerd/config.toml", fmt.Appendf(nil, "version = 2\n[grpc]\n  address = %q\n", moved))
			s.put(n, "etc/crictl.yaml", []byte("runtime-endpoint: unix://"+c.crictl+"\n"))
			s.put(n, "var/lib/kubelet/kubeadm-flags.env", []byte("KUBELET_KUBEADM_ARGS=\"\"\n"))
			s.put(n, kubeletConfig, []byte("apiVersion: kubelet.config.k8s.io/v1beta1\nkind: KubeletConfiguration\nstaticPodPath: /etc/kubernetes/manifests\ncontainerRuntimeEndpoint: unix://"+c.kubelet+"\n"))
			s.touch(n, kubeletConfig, 3*time.Minute)
			var journal []byte
			for at := s.now.Add(-2 * time.Minute); !at.After(s.now); at = at.Add(5 * time.Second) {
				journal = fmt.Appendf(journal, "%s cp1 kubelet[900]: E%s 900 log.go:32] \"Status from runtime service failed\" err=\"dial unix %s: connect: no such file or directory\"\n",
					at.Format("2006-01-02T15:04:05-0700"), at.Format("0102 15:04:05.000000"), old)
			}
			s.put(n, "journal/kubelet.log", journal)
			r := s.report("")
			if wantMessage(t, r, c.want, true); (r.Recovery != nil) != c.movedBack {
				t.Errorf("the plan is %+v", r.Recovery)
			}
		})
	}
}

func TestHostsFileWithTheOldVirtualIP(t *testing.T) {
	for others, blamed := range map[string]bool{"10.0.0.50": true, "10.0.0.10": false, "127.0.0.1": false, "10.0.0.11": false} {
		s := newScene(t, "ha")
		s.base(s.now)
		for _, n := range s.nodes {
			s.put(n, "etc/hosts", []byte(others+" api.k8s.example\n"))
		}
		n := s.nodes["cp2"]
		s.put(n, "etc/hosts", []byte("10.0.0.10 api.k8s.example\n"))
		n.ladder[0].Rungs = []hostfacts.Rung{{Step: "tcp", Error: "dial tcp 10.0.0.10:6443: connect: no route to host", At: s.now}}
		wantMessage(t, s.report(""), "/etc/hosts maps api.k8s.example to 10.0.0.10", blamed)
	}
}

func TestTrustBetweenTheAPIServerAndOthers(t *testing.T) {
	const api, controllers = "etc/kubernetes/manifests/kube-apiserver.yaml", "etc/kubernetes/manifests/kube-controller-manager.yaml"
	verify := func(s *scene) {
		s.edit(s.nodes["cp1"], api, "    - --etcd-cafile", "    - --kubelet-certificate-authority=/etc/kubernetes/pki/ca.crt\n    - --etcd-cafile")
	}
	for want, change := range map[string]func(*scene){
		"rejects the kubelet's serving certificate": verify,
		"since serverTLSBootstrap was set": func(s *scene) {
			verify(s)
			s.edit(s.nodes["cp3"], kubeletConfig, "kind: KubeletConfiguration\n", "kind: KubeletConfiguration\nserverTLSBootstrap: true\n")
			s.touch(s.nodes["cp3"], kubeletConfig, time.Hour)
		},
		"The kubelet rejects kube-apiserver": func(s *scene) { s.edit(s.nodes["cp3"], kubeletConfig, "pki/ca.crt", "pki/front-proxy-ca.crt") },
		"Pods cannot verify the API server": func(s *scene) {
			s.edit(s.nodes["cp1"], controllers, "--root-ca-file=/etc/kubernetes/pki/ca.crt", "--root-ca-file=/etc/kubernetes/pki/front-proxy-ca.crt")
		},
	} {
		for _, changed := range []bool{false, true} {
			s := newScene(t, "ha")
			s.base(s.now)
			s.files["all!pki"] = []byte("cp3:kubelet.crt from=2026-04-01\n")
			if err := pkitest.Make(s.files); err != nil {
				t.Fatal(err)
			}
			s.issued = true
			maps.DeleteFunc(s.files, func(p string, _ []byte) bool {
				return strings.HasPrefix(p, "nodes/cp3/") && strings.Contains(p, "apiserver")
			}) // a worker
			if changed {
				change(s)
			}
			wantMessage(t, s.report(""), want, changed)
		}
	}
}

func TestVirtualIPThatNoNodeHolds(t *testing.T) {
	for program, named := range map[string]bool{"keepalived": true, "sshd": false} {
		s := newScene(t, "single")
		s.base(s.now)
		n := s.nodes["cp1"]
		s.files["all!pki"] = []byte("admin.conf server=https://api.k8s.example:6443\n")
		n.ladder[0].Rungs = []hostfacts.Rung{{Step: "tcp", Error: "dial tcp 10.0.0.10:6443: connect: no route to host", At: s.now}}
		s.lay()
		s.laid = true
		s.json(n, hostfacts.InterfacesPath, []hostfacts.Interface{{Name: "eth0", Up: true, Addresses: []string{n.ip + "/24"}}})
		s.edit(n, hostfacts.ProcessesPath, `"systemd"`, `"`+program+`"`)
		wantMessage(t, s.report(""), "no collected node holds 10.0.0.10", named)
	}
}
