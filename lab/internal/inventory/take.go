package inventory

import (
	"context"
	"encoding/json"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"
)

// Take returns the inventory of the node that it runs on, with some more files. It leaves
// out what the runtime or the API server does not tell before the context ends.
func Take(ctx context.Context, more []string) Node {
	var (
		mu sync.Mutex
		wg sync.WaitGroup
		n  = Node{}
	)
	for _, read := range []func() Node{
		func() Node { return containers(ctx) },
		func() Node { return services(ctx, "kubelet", "containerd", "etcd") },
		func() Node { return configMaps(ctx, "kube-system", "kubeadm-config", "kubelet-config", "kube-proxy") },
		func() Node { return configMaps(ctx, "kube-public", "cluster-info") },
	} {
		wg.Go(func() {
			part := read()
			mu.Lock()
			defer mu.Unlock()
			maps.Copy(n, part)
		})
	}
	wg.Wait()
	n.addFiles(more)
	return n
}

// output returns what a program has printed, even if it has failed.
func output(ctx context.Context, name string, args ...string) []byte {
	cmd := exec.CommandContext(ctx, name, args...)
	cmd.WaitDelay = time.Second
	out, _ := cmd.Output()
	return out
}

// containers returns the components that run in pods.
func containers(ctx context.Context) Node {
	crictl := func(args ...string) []byte {
		return output(ctx, "crictl", append([]string{"--timeout", "1m"}, args...)...)
	}
	n := Node{}
	ids := crictl("ps", "--quiet", "--label", "io.kubernetes.pod.namespace=kube-system", "--name", "^(etcd|kube-(apiserver|controller-manager|scheduler))$")
	for id := range strings.FieldsSeq(string(ids)) {
		var c struct {
			Status struct {
				Metadata struct{ Name string }
				Image    struct{ Image string }
			}
			Info struct {
				RuntimeSpec struct {
					Process struct{ Args []string }
				}
			}
		}
		if json.Unmarshal(crictl("inspect", id), &c) == nil {
			n[running+c.Status.Metadata.Name] = component(c.Status.Image.Image, c.Info.RuntimeSpec.Process.Args)
		}
	}
	return n
}

// services returns the components that run under systemd.
func services(ctx context.Context, names ...string) Node {
	n := Node{}
	for _, name := range names {
		proc := "/proc/" + strings.TrimSpace(string(output(ctx, "systemctl", "show", "--value", "--property", "MainPID", name)))
		commandLine := nulSeparated(proc + "/cmdline")
		if len(commandLine) == 0 || filepath.Base(commandLine[0]) != name {
			continue
		}
		s := component("", commandLine)
		for _, variable := range nulSeparated(proc + "/environ") {
			if key, value, _ := strings.Cut(variable, "="); strings.HasPrefix(key, "ETCD_") {
				s.addVariable(key, value)
			}
		}
		n[running+name] = s
	}
	return n
}

func nulSeparated(path string) []string {
	data, _ := os.ReadFile(path) // a process that has ended has nothing
	return strings.FieldsFunc(string(data), func(r rune) bool { return r == 0 })
}

// configMaps returns those of some names that exist, if the node has an administrator's kubeconfig that works.
func configMaps(ctx context.Context, namespace string, names ...string) Node {
	var list struct {
		Items []struct {
			Metadata struct{ Name string }
			Data     map[string]string
		}
	}
	n := Node{}
	out := output(ctx, "kubectl", "--kubeconfig", "/etc/kubernetes/admin.conf", "get", "--raw", "/api/v1/namespaces/"+namespace+"/configmaps")
	if json.Unmarshal(out, &list) != nil {
		return n
	}
	for _, item := range list.Items {
		if slices.Contains(names, item.Metadata.Name) {
			n[configMap+item.Metadata.Name] = parseConfigMap(item.Data)
		}
	}
	return n
}
