package images

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"

	"coldplane/lab/internal/programs"
)

// app is the image of the workloads.
const app = "registry.example/app:1"

// thrifty makes Go programs use less CPU time, because a campaign runs many clusters on a few cores.
var thrifty = []string{"GOMAXPROCS=1", "GOGC=200"}

// LivedIn returns the images of a release with a real kube-proxy and CoreDNS, and those of the workloads.
func LivedIn(ctx context.Context, r *programs.Release) (Set, error) {
	coredns, err := programs.CoreDNS(ctx)
	if err != nil {
		return nil, err
	}
	application, err := programs.App(ctx)
	if err != nil {
		return nil, err
	}
	proxy, err := kubeProxy(r)
	if err != nil {
		return nil, err
	}
	set := Of(r)
	set[r.Images["kube-proxy"]] = proxy
	set[r.Images["coredns"]] = Image{Title: "coredns", Programs: []string{coredns}}
	set[app] = Image{Title: "app", Programs: []string{application}}
	set[r.Images["etcd"]+"-without-etcdutl"] = Image{Title: "etcd", Programs: []string{filepath.Join(r.Etcd, "etcd"), filepath.Join(r.Etcd, "etcdctl")}}
	for name, image := range set {
		image.Env = thrifty
		set[name] = image
	}
	return set, nil
}

// kubeProxy takes the programs that kube-proxy runs from the host.
func kubeProxy(r *programs.Release) (Image, error) {
	image := Image{Title: "kube-proxy", Programs: []string{filepath.Join(r.Kubernetes, "kube-proxy")}}
	for _, name := range []string{"conntrack", "iptables", "iptables-save", "iptables-restore", "ip6tables", "ip6tables-save", "ip6tables-restore"} {
		program, err := exec.LookPath(name)
		if err != nil {
			return Image{}, err
		}
		image.Programs = append(image.Programs, program)
	}
	if image.Plugins, _ = filepath.Glob("/usr/lib/*/xtables/*.so"); image.Plugins == nil {
		return Image{}, errors.New("the extensions of iptables are not in /usr/lib/*/xtables")
	}
	return image, nil
}
