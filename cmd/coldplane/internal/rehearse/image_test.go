//go:build linux

package rehearse

import "testing"

func TestOfficialImages(t *testing.T) {
	for _, c := range []struct {
		image, component, version string
		want                      bool
	}{
		{"registry.k8s.io/kube-apiserver:v1.34.3", "kube-apiserver", "1.34.3", true},
		{"registry.k8s.io/kube-apiservr:v1.34.3", "kube-apiserver", "1.34.3", false},
		{"registry.k8s.io/kube-apiserver:1.34.3", "kube-apiserver", "1.34.3", false},
		{"registry.k8s.io/kube-apiserver:v1.34.33", "kube-apiserver", "1.34.3", false},
		{"registry.k8s.oi/kube-apiserver:v1.34.3", "kube-apiserver", "1.34.3", false},
		{"registry.k8s.io/etcd:3.6.5-0", "etcd", "3.6.8", true},
		{"registry.k8s.io/etcd:3.6.8-0", "etcd", "3.6.8", true},
		{"registry.k8s.io/etcd:3.6.55-0", "etcd", "3.6.8", false},
	} {
		if got := official(c.image, c.component, c.version); got != c.want {
			t.Errorf("%s: got %v", c.image, got)
		}
	}
}
