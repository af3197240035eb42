package words

import "testing"

func TestParticles(t *testing.T) {
	for _, tc := range []struct{ filled, want string }{
		{"컨테이너 런타임이(가) 서버을(를)", "컨테이너 런타임이 서버를"},
		{"파일(으)로 노드(으)로 런타임(으)로 파일은(는)", "파일로 노드로 런타임으로 파일은"},
		{"cp1이(가) cp2이(가) cp3과(와) cp4과(와)", "cp1이 cp2가 cp3과 cp4와"},
		{"2380(으)로 6443(으)로 v1.31(으)로 2379(으)로", "2380으로 6443으로 v1.31로 2379로"},
		{"etcd이(가) kubelet이(가) kube-apiserver은(는) containerd을(를)", "etcd가 kubelet이 kube-apiserver는 containerd를"},
		{"kubeadm(으)로 kubectl(으)로 kube-proxy(으)로 kine(으)로", "kubeadm으로 kubectl로 kube-proxy로 kine으로"},
		{"ca.crt을(를) sa.key을(를) etcd.yaml을(를) admin.conf을(를) ca.pem을(를)", "ca.crt를 sa.key를 etcd.yaml을 admin.conf를 ca.pem을"},
		{"ConfigMap이(가) DaemonSet이(가) ClusterRole이(가) Lease이(가)", "ConfigMap이 DaemonSet이 ClusterRole이 Lease가"},
		{"CA이(가) URL이(가) SAN이(가) CoreDNS이(가) k3s이(가)", "CA가 URL이 SAN이 CoreDNS가 k3s가"},
		{"2 GiB을(를) 80%을(를) 400 ms이(가) 8e9e05ab이(가)", "2 GiB를 80%를 400 ms가 8e9e05ab가"},
		{`"true"이(가) /var/lib/etcd/을(를) "ok"(이)라고`, `"true"가 /var/lib/etcd/를 "ok"라고`},
		{"kubelet (PID 42)이(가) etcd(cp1)이(가)", "kubelet (PID 42)이 etcd(cp1)가"},
		{"zorblat이(가) 東京을(를) *(으)로", "zorblat이(가) 東京을(를) *(으)로"},
		{"이(가)", "이(가)"},
		{"", ""},
	} {
		if got := withParticles(tc.filled); got != tc.want {
			t.Errorf("%q: got %q, want %q", tc.filled, got, tc.want)
		}
	}
}
