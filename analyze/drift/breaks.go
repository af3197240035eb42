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

// Breaks reports whether undoing a manual change takes the cluster down or makes stored
// data unreadable.
func (c *Component) Breaks(e render.Change) bool {
	if e.Have == "" {
		return false
	}
	switch name := strings.TrimPrefix(e.Item, "--"); {
	case e.Kind == render.MountChange:
		return e.Want == "" && c.losesFile(strings.TrimPrefix(e.Item, "mount "))
	case e.Kind != render.FlagChange:
		return false
	case c.Name == staticpod.APIServer && name == "etcd-servers":
		return c.otherEtcd(e)
	default:
		return slices.Contains(vital[c.Name], name)
	}
}

// losesFile reports whether a flag that stays names a file, needed at startup, that only
// the given mount provides.
func (c *Component) losesFile(mount string) bool {
	return slices.ContainsFunc(c.Pod.Files(), func(u staticpod.FileUse) bool {
		if !u.Start || u.Mount.MountPath != mount || slices.ContainsFunc(c.Edits, func(e render.Change) bool { return e.Item == "--"+u.Flag.Name }) {
			return false
		}
		for _, m := range c.Want.Spec.Containers[0].VolumeMounts {
			if strings.HasPrefix(u.Path, m.MountPath+"/") && u.Mount.HostPath == u.Path {
				return false
			}
		}
		return true
	})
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
