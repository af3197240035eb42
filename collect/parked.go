//go:build linux

package collect

import (
	"context"
	"path"
	"slices"
	"strings"

	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/text/lazyregexp"
)

var staticPod = lazyregexp.New(`(?ms)^kind: Pod\s*$.*^\s+tier: control-plane\s*$`)

// parked takes the manifests that were moved out of the kubelet's directory on a control plane or etcd node of kubeadm.
func (r *run) parked(ctx context.Context, s *sink) {
	if len(r.root.globAll(kubeDir+"/pki/apiserver.crt", kubeDir+"/pki/etcd/server.crt")) == 0 {
		return
	}
	missing := r.root.missingManifests(r.paths.manifests)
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
			if fi, err := r.root.lstat(dir); err == nil && fi.IsDir() && !otherUser(owner(fi)) && !allowlist.Forbidden(dir+"/") && !slices.Contains(r.paths.manifests, dir) {
				dirs = append(dirs, dir)
			}
		}
	}
	return dirs
}

// missingManifests are the names of the control plane's manifests that none of some directories has.
func (r *nodeRoot) missingManifests(dirs []string) []string {
	return slices.DeleteFunc([]string{"etcd.yaml", "kube-apiserver.yaml", "kube-controller-manager.yaml", "kube-scheduler.yaml"}, func(name string) bool {
		return slices.ContainsFunc(dirs, func(dir string) bool { _, err := r.lstat(path.Join(dir, name)); return err == nil })
	})
}

// manifestFiles are the files in some directories of manifests, and those that a recovery plan has moved out of them.
func (r *nodeRoot) manifestFiles(dirs []string) (files []string) {
	for _, dir := range dirs {
		names, _, _ := r.readdir(dir, 200)
		for _, name := range names {
			if !strings.HasPrefix(name, ".") {
				files = append(files, path.Join(dir, name))
			}
		}
	}
	for _, name := range r.missingManifests(dirs) {
		if moved := r.globAll(path.Join(planfiles.Any.Dir(), name)); len(moved) > 0 {
			files = append(files, slices.Max(moved))
		}
	}
	return files
}

// listPlans notes the directories of recovery plans, and which of them has run a rescue. It opens no file.
func (r *run) listPlans(s *sink) {
	parent := path.Dir(planfiles.Any.Dir())
	names, _, _ := r.root.readdir(parent, maxNames)
	for _, name := range names {
		if dir := path.Join(parent, name); planfiles.Of(dir).Dir() == dir {
			s.recordDir(dir)
			r.recordListed(s, path.Join(dir, planfiles.RescueReport))
		}
	}
}
