// Package programs installs and builds the real programs of a Kubernetes release.
package programs

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path"
	"path/filepath"
	"strings"

	"coldplane/lab/internal/cache"
	"coldplane/lab/internal/command"
)

// The versions that "new" and "old" stand for.
const (
	New = "1.34.3"
	Old = "1.30.3"
)

// previous holds the release from which a cluster is upgraded to each minor version.
var previous = map[int]string{30: "1.29.4", 31: "1.30.3", 32: "1.31.4", 33: "1.32.3", 34: "1.33.4", 35: "1.34.3"}

// Components are the programs of Kubernetes that run as static pods.
var Components = []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler"}

// HostPrograms are the programs of Kubernetes that a node has installed.
var HostPrograms = []string{"kubeadm", "kubelet", "kubectl"}

// A Release is one version of Kubernetes with the programs that go with it.
type Release struct {
	Version string // such as 1.34.3
	Minor   int    // such as 34

	Kubernetes string // the directory of Components and HostPrograms
	Etcd       string // the directory of etcd, etcdctl and etcdutl
	Crictl     string // the program
	Pause      string // the program

	// Images has the names that kubeadm expects, by their last element: etcd, pause, kube-apiserver.
	Images map[string]string
}

// Get returns the programs of a version, "new" or "old". If dir is not empty, the
// programs of Kubernetes are taken from there, whatever their version.
func Get(ctx context.Context, version, dir string) (*Release, error) {
	var err error
	if dir == "" {
		dir, err = Install(ctx, version)
	} else {
		dir, err = filepath.Abs(dir)
	}
	if err != nil {
		return nil, err
	}
	for _, name := range append(HostPrograms, Components...) {
		if _, err := os.Stat(filepath.Join(dir, name)); err != nil {
			return nil, fmt.Errorf("%s is missing from %s", name, dir)
		}
	}
	r := &Release{Kubernetes: dir, Images: map[string]string{}}
	if err := r.askKubeadm(ctx); err != nil {
		return nil, err
	}
	if r.EtcdVersion() == "" {
		return nil, fmt.Errorf("the lab builds no etcd for the image %q", r.Images["etcd"])
	}
	if r.Etcd, err = BuildEtcd(ctx, r.EtcdVersion()); err != nil {
		return nil, err
	}
	if r.Crictl, err = buildCrictl(ctx); err != nil {
		return nil, err
	}
	r.Pause, err = buildSource(ctx, "pause", pauseSource)
	return r, err
}

// Previous returns a release of the minor version before r.
func (r *Release) Previous(ctx context.Context) (*Release, error) {
	version, ok := previous[r.Minor]
	if !ok {
		return nil, fmt.Errorf("the lab knows no release before %s", r.Version)
	}
	return Get(ctx, version, "")
}

func (r *Release) askKubeadm(ctx context.Context) error {
	kubeadm := filepath.Join(r.Kubernetes, "kubeadm")
	out, err := command.Output(exec.CommandContext(ctx, kubeadm, "version", "-o", "short"))
	if err != nil {
		return err
	}
	var patch int
	if _, err := fmt.Sscanf(out, "v1.%d.%d", &r.Minor, &patch); err != nil {
		return fmt.Errorf("kubeadm's version %q: %w", out, err)
	}
	r.Version = fmt.Sprintf("1.%d.%d", r.Minor, patch)
	out, err = command.Output(exec.CommandContext(ctx, kubeadm, "config", "images", "list", "--kubernetes-version", r.Version))
	for _, image := range strings.Fields(out) {
		name, _, _ := strings.Cut(path.Base(image), ":")
		r.Images[name] = image
	}
	return err
}

// Install takes Kubernetes from conda-forge, and returns the directory of its programs.
func Install(ctx context.Context, version string) (string, error) {
	switch version = strings.TrimPrefix(version, "v"); version {
	case "new":
		version = New
	case "old":
		version = Old
	}
	// The package "kubernetes" is these three, but exists in fewer versions.
	dir, err := fromCondaForge(ctx, "kubernetes-"+version, "kubernetes-server="+version, "kubernetes-node="+version, "kubernetes-client="+version)
	if errors.Is(err, exec.ErrNotFound) {
		err = fmt.Errorf("install micromamba, or name a directory of Kubernetes programs with --programs: %w", err)
	}
	return dir, err
}

// Tools returns a directory that has helm and k9s.
func Tools(ctx context.Context) (string, error) {
	const helm, k9s = "kubernetes-helm=4.2.0", "k9s=0.50.18"
	return fromCondaForge(ctx, "tools-"+cache.Key(helm, k9s), helm, k9s)
}

// fromCondaForge installs packages once, and returns the directory of their programs.
func fromCondaForge(ctx context.Context, name string, packages ...string) (string, error) {
	dir, err := cache.Dir(ctx, "programs/"+name, func(dir string) error {
		// micromamba wants to create the directory itself.
		if err := os.Remove(dir); err != nil {
			return err
		}
		return command.Run(ctx, "micromamba", append([]string{"create", "-y", "-q", "-p", dir, "-c", "conda-forge"}, packages...)...)
	})
	return filepath.Join(dir, "bin"), err
}
