package drift

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/staticpod"
	"coldplane/internal/evidence/masked"
)

// compareStock compares the manifest with what kubeadm writes for an empty configuration.
func (c *Component) compareStock(h render.Host) {
	empty := kubeadm.ClusterConfiguration{CertificatesDir: kubeadm.DefaultCertificatesDir, ImageRepository: kubeadm.DefaultImageRepository}
	empty.Networking.ServiceSubnet, empty.Networking.DNSDomain = kubeadm.DefaultServiceSubnet, kubeadm.DefaultDNSDomain
	empty.Etcd.Local = &kubeadm.LocalEtcd{DataDir: kubeadm.DefaultDataDir}
	c.stock = render.Compare(&c.Pod.Pod, c.Pod.Main(), flagsOf(c.Pod), render.Pods(c.Minor, "", &empty, h)[c.Name])
}

// Manual reports whether one of Edits may have been made by hand. Otherwise the manifest has what kubeadm writes by itself, and kubeadm-config changes that.
func (c *Component) Manual(e render.Change) bool {
	return c.Want == nil || slices.ContainsFunc(c.stock, func(s render.Change) bool { return s.Item == e.Item })
}

// findConfigured sets Configured.
func (c *Component) findConfigured() {
	for _, e := range c.Edits {
		hidden := e.Have != "" && strings.Contains(e.Have+e.Want, masked.Unknown)
		own := slices.ContainsFunc(c.stock, func(s render.Change) bool { return s.Item == e.Item && s.Want == e.Want })
		if e.Want != "" && !hidden && !own {
			c.Configured = append(c.Configured, e)
		}
	}
}

// HarmlessMount reports a new mount that holds the audit policy or log, has a fitting type, and neither covers nor lies in another mount.
func HarmlessMount(after *staticpod.Pod, e render.Change) bool {
	at, isMount := strings.CutPrefix(e.Item, "mount ")
	if !isMount || e.Have != "" || strings.Count(at, "/") < 2 || strings.HasPrefix(at, "/usr/") {
		return false
	}
	nested := slices.ContainsFunc(after.Spec.Containers[after.Main()].VolumeMounts, func(m corev1.VolumeMount) bool {
		other := path.Clean(m.MountPath)
		return strings.HasPrefix(at, other+"/") || strings.HasPrefix(other, at+"/")
	})
	return !nested && slices.ContainsFunc([]string{"audit-policy-file", "audit-log-path"}, func(name string) bool {
		f, set := after.Flag(name)
		m := after.Resolve(after.Main(), f.Value)
		if !set || path.Clean(m.MountPath) != at {
			return false
		}
		if name == "audit-log-path" { // the rules do not look for it
			return f.Value != at && m.HostType == corev1.HostPathDirectoryOrCreate
		}
		return m.HostType == "" || strings.HasPrefix(string(m.HostType), "File") == (f.Value == at)
	})
}
