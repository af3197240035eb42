package recovery

import (
	"slices"
	"testing"

	"coldplane/analyze/kubeadm"
	defaults "coldplane/analyze/kubeadm/render"
)

func TestChangedSettings(t *testing.T) {
	config, host := &kubeadm.ClusterConfiguration{CertificatesDir: kubeadm.DefaultCertificatesDir}, defaults.Host{Name: "cp1", AdvertiseAddress: "192.0.2.1", BindPort: 6443}
	config.Etcd.Local = &kubeadm.LocalEtcd{DataDir: kubeadm.DefaultDataDir}
	for _, c := range []struct {
		component, from, to string
		minor               int // of the target
		want                []string
	}{
		{"kube-scheduler", "v1.32.1", "v1.33.4", 33, nil},
		{"kube-scheduler", "v1.33.4", "v1.34.3", 34, []string{"livenessProbe", "ports", "readinessProbe", "startupProbe"}},
		{"etcd", "v1.33.4", "v1.34.3", 34, []string{"--experimental-initial-corrupt-check", "--experimental-watch-progress-notify-interval", "--feature-gates",
			"--watch-progress-notify-interval", "livenessProbe", "ports", "readinessProbe", "startupProbe"}},
	} {
		got := changedSettings(defaults.Pods(c.minor-1, c.from, config, host)[c.component], defaults.Pods(c.minor, c.to, config, host)[c.component])
		if slices.Sort(got); !slices.Equal(got, c.want) {
			t.Errorf("%s from %s to %s: %q, want %q", c.component, c.from, c.to, got, c.want)
		}
	}
}
