//go:build linux

package collect

import (
	"context"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/lazyregexp"
)

var staticPod = lazyregexp.New(`(?ms)^kind: Pod\s*$.*^\s+tier: control-plane\s*$`)

// parked takes the manifests that were moved out of the kubelet's directory on a control plane node of kubeadm.
func (r *run) parked(ctx context.Context, s *sink) {
	if _, err := r.root.lstat(kubeDir + "/pki/apiserver.crt"); err != nil {
		return
	}
	missing := slices.DeleteFunc([]string{"etcd.yaml", "kube-apiserver.yaml", "kube-controller-manager.yaml", "kube-scheduler.yaml"}, func(name string) bool {
		return slices.ContainsFunc(r.paths.manifests, func(dir string) bool { _, err := r.root.lstat(path.Join(dir, name)); return err == nil })
	})
	if len(missing) == 0 {
		return
	}
	for _, dir := range r.parkingPlaces() {
		names, _, _ := r.root.readdir(dir, maxNames)
		for _, name := range names {
			file := path.Join(dir, name)
			if !slices.ContainsFunc(missing, func(m string) bool { return strings.HasPrefix(name, m) }) || ctx.Err() != nil {
				continue
			}
			if fi, err := r.root.lstat(file); err == nil && fi.Mode().IsRegular() && !otherUser(owner(fi)) && staticPod.Match(r.root.small(file)) {
				s.recordDir(dir)
				s.take(ctx, file, yamldoc.KubeletBytes, asManifest)
			}
		}
	}
}

// parkingPlaces leaves out the directories of other users, because anybody can put a file there.
func (r *run) parkingPlaces() (dirs []string) {
	for _, place := range distro.ParkingPlaces {
		names, _, _ := r.root.readdir(place, maxNames)
		for _, name := range append(names, "") {
			dir := path.Join(place, name)
			if fi, err := r.root.lstat(dir); err == nil && fi.IsDir() && !otherUser(owner(fi)) && !forbidden(dir+"/") && !slices.Contains(r.paths.manifests, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}
