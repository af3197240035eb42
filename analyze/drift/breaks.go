package drift

import (
	"slices"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/staticpod"
)

// vital are the flags on which access to stored data, or every client's credentials, depend.
var vital = map[string][]string{
	staticpod.APIServer: {"encryption-provider-config", "etcd-prefix", "etcd-servers-overrides", "service-cluster-ip-range",
		"service-account-issuer", "service-account-key-file", "service-account-signing-key-file", "client-ca-file"},
	staticpod.Etcd: {"wal-dir"},
}

// neverWritten are the vital flags that no kubeadm sets unless extraArgs has them.
var neverWritten = []string{"encryption-provider-config", "etcd-prefix", "etcd-servers-overrides"}

// Breaks reports whether undoing the manual change of a flag or a container takes the cluster down or makes stored
// data unreadable.
func (c *Component) Breaks(e render.Change) bool {
	if e.Have == "" {
		return false
	}
	switch name := strings.TrimPrefix(e.Item, "--"); {
	case strings.HasPrefix(e.Item, "container "): // it may be the KMS plugin
		_, encrypts := c.Pod.Flag("encryption-provider-config")
		return encrypts && e.Want == ""
	case e.Kind != render.FlagChange:
		return false
	case c.Name == staticpod.APIServer && name == "etcd-servers":
		return c.otherEtcd(e)
	default:
		return slices.Contains(vital[c.Name], name)
	}
}

// guards are the beginnings of the settings for authentication, authorization, encryption and audit: flags of
// the control plane, and fields of the kubelet's configuration.
var guards = []string{"--authentication-", "--anonymous-auth", "--oidc-", "--token-auth-file", "--api-audiences", "--client-cert-auth", "--peer-client-cert-auth",
	"--authorization-", "--encryption-provider-config", "--audit-", "authentication.", "authorization."}

// LosesGuard reports whether undoing a manual change removes or changes a setting for authentication,
// authorization, encryption or audit. How long logs are kept and answers are cached is none.
func LosesGuard(e render.Change) bool {
	tuning := slices.ContainsFunc([]string{"-log-max", "-log-compress", "-batch-", "-ttl", "TTL", "-automatic-reload"}, func(part string) bool { return strings.Contains(e.Item, part) })
	return e.Have != "" && !tuning && slices.ContainsFunc(guards, func(prefix string) bool { return strings.HasPrefix(e.Item, prefix) })
}

// otherEtcd reports whether the present and the future --etcd-servers have no host in common.
func (c *Component) otherEtcd(e render.Change) bool {
	own, _ := c.Pod.Flag("advertise-address")
	hosts := func(urls string) (out []string) {
		for u := range strings.SplitSeq(urls, ",") {
			h := hostOf(u)
			if h == "127.0.0.1" || h == "::1" || h == own.Value {
				h = "localhost"
			}
			out = append(out, h)
		}
		return out
	}
	future := hosts(e.Want)
	return !slices.ContainsFunc(hosts(e.Have), func(h string) bool { return slices.Contains(future, h) })
}

func hostOf(url string) string {
	_, address, _ := strings.Cut(url, "://")
	host, _ := endpoint.SplitHostPort(strings.TrimSuffix(address, "/"))
	return host
}
