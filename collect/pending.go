//go:build linux

package collect

import (
	"context"
	"maps"
	"path"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"

	"coldplane/bundle/redact"
)

// pending takes the files that kubeadm-config names and no manifest does yet. The next upgrade depends on them.
func (r *run) pending(ctx context.Context, s *sink) error {
	cm := r.configured.Load()
	if cm == nil || slices.Contains(r.o.Skip, "referenced") {
		return errNothing
	}
	named := slices.DeleteFunc(configuredPaths(cm.data["ClusterConfiguration"]), func(p string) bool { return slices.Contains(r.paths.named, p) })
	r.takeNamed(ctx, s, named)
	return ctx.Err()
}

// A configuredPod is a static pod's section of a ClusterConfiguration.
type configuredPod struct {
	ExtraArgs    any // a map up to v1beta3, and a list since
	ExtraVolumes []struct{ HostPath, MountPath string }
}

// configuredPaths returns the paths on the host that the flags and volumes of a ClusterConfiguration name.
func configuredPaths(text string) (paths []string) {
	var c struct {
		APIServer, ControllerManager, Scheduler configuredPod
		Etcd                                    struct{ Local configuredPod }
	}
	if yaml.Unmarshal([]byte(text), &c) != nil {
		return nil // the audit reports it
	}
	for _, pod := range []configuredPod{c.APIServer, c.ControllerManager, c.Scheduler, c.Etcd.Local} {
		for _, v := range pod.ExtraVolumes {
			if path.IsAbs(v.HostPath) {
				paths = add(paths, path.Clean(v.HostPath))
			}
		}
		for _, arg := range pod.args() {
			if name, value := arg[0], arg[1]; path.IsAbs(value) && !redact.SecretFlag("--"+name) && name != "audit-log-path" {
				paths = add(paths, pod.onHost(path.Clean(value)))
			}
		}
	}
	return paths
}

// args returns the names and values of the extraArgs.
func (p configuredPod) args() (out [][2]string) {
	text := func(v any) string { s, _ := v.(string); return s }
	switch args := p.ExtraArgs.(type) {
	case map[string]any:
		for _, name := range slices.Sorted(maps.Keys(args)) {
			out = append(out, [2]string{name, text(args[name])})
		}
	case []any:
		for _, item := range args {
			arg, _ := item.(map[string]any)
			out = append(out, [2]string{text(arg["name"]), text(arg["value"])})
		}
	}
	return out
}

// onHost follows the deepest mount that holds a path of the container. kubeadm's own mounts keep their paths.
func (p configuredPod) onHost(file string) string {
	host, depth := file, 0
	for _, v := range p.ExtraVolumes {
		if mount := path.Clean(v.MountPath); path.IsAbs(v.HostPath) && len(mount) > depth && inside(file, []string{mount}) {
			host, depth = path.Join(v.HostPath, strings.TrimPrefix(file, mount)), len(mount)
		}
	}
	return host
}
