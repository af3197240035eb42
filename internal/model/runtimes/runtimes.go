// Package runtimes says which container runtime a node uses, and how that one is configured.
// Nodes often keep the files of another, such as the containerd that Docker installed.
package runtimes

import (
	"bytes"
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/kubelet"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/runtimeconf"
)

// The runtimes whose configuration is read, by the names of their units.
const (
	Containerd = "containerd"
	CRIO       = "crio"
)

// A Runtime is the one that runs a node's pods.
type Runtime struct {
	Program string
	*runtimeconf.Config
	Dialed bool // the kubelet's endpoint is known to be its socket
}

// OnNode is nil for Docker, and for the containerd that k3s, RKE2 or k0s configures by itself.
var OnNode = &analyze.Fact[*Runtime]{
	Name: "runtimes.node", Ambient: true,
	Needs: []analyze.Need{cri.OnNode, kubelet.File, kubelet.CommandLine},
	Compute: func(c *analyze.Ctx) (*Runtime, error) {
		r := inUse(c)
		if r != nil && slices.ContainsFunc(r.Imports, func(pattern string) bool { return !collected(c.Node(), pattern) }) {
			r.Partial = true
		}
		if r != nil {
			r.Dialed = strings.Contains(Endpoint(c), r.Program)
		}
		return r, nil
	},
}

// inUse believes the runtime that answered. Without one, the kubelet's endpoint chooses among those that have files.
func inUse(c *analyze.Ctx) *Runtime {
	l, fs := layout.Of(c.Node()), layout.FS(c.Node())
	if external := cmp.Or(l.Setting("container-runtime-endpoint"), l.Setting("cri-socket")); l.RuntimeConfig != "" && external == "" {
		return nil
	}
	if view, err := cri.OnNode.Get(c); err == nil {
		switch view.Runtime {
		case "containerd":
			return &Runtime{Program: Containerd, Config: runtimeconf.Containerd(fs, view.Version)}
		case "cri-o":
			return &Runtime{Program: CRIO, Config: runtimeconf.CRIO(fs)}
		case "docker":
			return nil
		}
	}
	containerd, crio := &Runtime{Program: Containerd, Config: runtimeconf.Containerd(fs, "")}, &Runtime{Program: CRIO, Config: runtimeconf.CRIO(fs)}
	if preferred := !containerd.installed() || strings.Contains(Endpoint(c), CRIO); preferred && crio.installed() {
		return crio
	}
	return containerd
}

// servers are the programs of each runtime that write a log, by the name with which it answers and the word in its socket's path.
var servers = []struct {
	answers, socket string
	programs        []string
}{
	{"containerd", Containerd, nil}, // Docker runs it too
	{"cri-o", CRIO, []string{CRIO, "cri-o"}},
	{"docker", "docker", []string{"docker", "dockerd", "cri-docker", "cri-dockerd"}},
}

// Idle are the programs of runtimes that the node has no use for: another one answered or is the
// kubelet's endpoint, and these are neither. Their errors are nobody's outage.
var Idle = &analyze.Fact[[]string]{
	Name: "runtimes.idle", Ambient: true,
	Needs: []analyze.Need{cri.OnNode, kubelet.File, kubelet.CommandLine},
	Compute: func(c *analyze.Ctx) (idle []string, _ error) {
		answered, socket, anyUsed := "", Endpoint(c), false
		if view, err := cri.OnNode.Get(c); err == nil {
			answered = view.Runtime
		}
		for _, s := range servers {
			if s.answers == answered || strings.Contains(socket, s.socket) {
				anyUsed = true
			} else {
				idle = append(idle, s.programs...)
			}
		}
		if !anyUsed || answered == "" && onlyCRIOLogs(c.Node()) {
			return nil, nil
		}
		if answered == "cri-o" && strings.Contains(socket, CRIO) {
			idle = append(idle, Containerd)
		}
		return idle, nil
	},
}

// onlyCRIOLogs reports a node on which CRI-O is the only runtime with a journal.
func onlyCRIOLogs(n *bundle.Node) bool {
	return !n.CollectedAt.IsZero() && n.Glob("/journal/crio.*") != nil && n.Glob("/journal/containerd.*") == nil
}

func (r *Runtime) installed() bool { return len(r.Files)+len(r.Service.UnitFiles()) > 0 }

// ForCrictl is the Endpoint, unless that is containerd's usual one, which crictl tries first, and /etc/crictl.yaml names no other.
func ForCrictl(c *analyze.Ctx) string {
	const usual = "/run/containerd/containerd.sock"
	socket := strings.TrimPrefix(Endpoint(c), "unix://")
	if !path.IsAbs(socket) || strings.Contains(socket, "$") {
		return ""
	}
	var configured []byte
	if f, err := c.Node().Stat("/etc/crictl.yaml"); err == nil {
		configured, _ = f.Within(bundle.MaxFile)
	}
	other := bytes.Contains(configured, []byte(".sock")) && !bytes.Contains(configured, []byte(usual))
	if strings.TrimPrefix(socket, "/var") == usual && !other {
		return ""
	}
	return "unix://" + socket
}

// Endpoint is the socket that the kubelet is configured with, "" if that is not known.
func Endpoint(c *analyze.Ctx) string {
	flags, _ := kubelet.CommandLine.Get(c)
	if f, ok := flags.Get("container-runtime-endpoint"); ok {
		return f.Value
	}
	if file, err := kubelet.File.Get(c); err == nil {
		return file.ContainerRuntimeEndpoint
	}
	return ""
}

// collected reports whether the input has the files of a pattern, or shows that there are none.
func collected(n *bundle.Node, pattern string) bool {
	_, err := n.Stat(pattern)
	return bundle.IsAbsent(err) || len(n.Glob(pattern)) > 0
}
