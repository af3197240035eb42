//go:build linux

package collect

import (
	"slices"
	"strings"

	"coldplane/bundle/archive"
)

// missingEssentials names what a control-plane node must have and the collection did not
// find. What the user left out does not count.
func (r *run) missingEssentials(results []archive.Result) (missing []string) {
	w, l := r.paths, r.paths.layout
	need := func(what string, places []string, sources ...string) {
		if slices.ContainsFunc(results, func(res archive.Result) bool {
			return slices.Contains(sources, res.Source) && (res.Entries > 0 || res.Outcome == archive.Skipped)
		}) {
			return
		}
		if places = add(nil, places...); len(places) > 0 {
			what += " (" + strings.Join(places, " or ") + ")"
		}
		missing = append(missing, what)
	}
	onlyEtcd := len(w.etcdService) > 0 && !r.root.has(kubeDir)
	if l.StaticPods != "" && !onlyEtcd {
		need("static pod manifests", []string{l.StaticPods}, "manifests")
	}
	need("certificates", []string{l.PKIDir}, "pki")
	elsewhere := l.Kubeadm && w.external || l.Setting("datastore-endpoint") != "" || l.Setting("disable-etcd") == "true"
	if r.o.Etcd != EtcdNone && !elsewhere {
		need("etcd database", []string{l.EtcdDir, l.SQLite}, "etcd", "kine")
	}
	return missing
}
