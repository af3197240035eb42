//go:build linux

package collect

import (
	"slices"
	"testing"
)

func TestConfiguredPaths(t *testing.T) {
	for config, want := range map[string][]string{
		"scheduler: {extraArgs: {config: /etc/s.yaml, v: '2'}}":                                                                          {"/etc/s.yaml"},
		"etcd: {local: {extraArgs: [{name: cert-file, value: /pki/../e.crt}]}}":                                                          {"/e.crt"},
		"apiServer: {extraArgs: {audit-log-path: /var/log/audit, oidc-client-secret: /looks/like/one}}":                                  nil,
		"apiServer: {extraArgs: {cloud-config: /a/b/c}, extraVolumes: [{hostPath: /x, mountPath: /a/b}, {hostPath: /y, mountPath: /a}]}": {"/x", "/y", "/x/c"},
		"apiServer: [": nil,
	} {
		if got := configuredPaths(config); !slices.Equal(got, want) {
			t.Errorf("%s: %q, want %q", config, got, want)
		}
	}
}
