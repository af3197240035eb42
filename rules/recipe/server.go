package recipe

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

// A Server is a distribution that runs the control plane of a node by itself.
// It has none of kubeadm's files, and kubeadm reset would not touch its own.
type Server struct {
	name, title, unit string
	stop              string // what ends its etcd
	cert              string // of etcd's client, without its ending
	before            string // what lets the commands of a shell run
	run               string // what etcdctl runs in
	where             string
}

var servers = []*Server{
	{"k3s", "k3s", "k3s", "systemctl stop k3s", "client", "", "command", "on a server that runs, with an etcdctl"}, // it brings none
	{"rke2", "RKE2", "rke2-server", "systemctl stop rke2-server; rke2-killall.sh", "server-client",
		`export PATH="$PATH:/var/lib/rancher/rke2/bin" CRI_CONFIG_FILE=/var/lib/rancher/rke2/agent/etc/crictl.yaml` + "\n",
		`crictl exec "$(crictl ps -q --name '^etcd$' | head -n 1)"`, "on a server that runs"},
	talos,
}

// ServerOf returns the server of a name, nil if there is none.
func ServerOf(name string) *Server {
	i := slices.IndexFunc(servers, func(s *Server) bool { return s.name == name })
	if i < 0 {
		return nil
	}
	return servers[i]
}

// ServerAt returns the server whose files a node has, or nil.
func ServerAt(n *bundle.Node) *Server {
	for _, pattern := range []string{"/system/state/config.yaml", "/service-logs/machined.log", "/talosctl*"} {
		if len(n.Glob(pattern)) > 0 {
			return talos
		}
	}
	for _, s := range servers {
		for _, dir := range []string{"/etc/rancher", "/var/lib/rancher"} {
			if _, err := n.Stat(path.Join(dir, s.name)); err == nil {
				return s
			}
		}
	}
	return nil
}

// String is the name of the distribution as people write it.
func (s *Server) String() string { return s.title }

func (s *Server) dir() string { return "/var/lib/rancher/" + s.name + "/server" }

func (s *Server) etcdctl() string {
	tls := s.dir() + "/tls/etcd/"
	return "# once per shell, " + s.where + ":\n" + s.before + "etcdctl() { " + s.run + " etcdctl --endpoints=https://127.0.0.1:2379" +
		" --cacert=" + tls + "server-ca.crt --cert=" + tls + s.cert + ".crt --key=" + tls + s.cert + `.key "$@"; }`
}

// rejoin is Rejoin for such a server: it joins by itself when it has no data.
func (s *Server) rejoin() []report.Step {
	if s == talos {
		return talosRejoin()
	}
	return []report.Step{
		{Text: "See that the configuration of the server that is to join names a healthy one (server:) and not cluster-init: without data it would found a new cluster.",
			Command: "cat /etc/rancher/" + s.name + "/config.yaml; systemctl cat " + s.unit},
		{Text: "Stop it and put its data aside, local snapshots included.", Command: s.stop + "; mv " + s.dir() + "/db /root/" + s.name + "-db-old"},
		{Text: "Start it: it joins by itself.", Command: "systemctl start " + s.unit},
	}
}

var (
	// parked is how etcd is stopped on a node of kubeadm.
	parked = lazyregexp.New(` ?(?:: move etcd\.yaml out of the manifest directory|\(move its manifest out of the static-pod directory\))`)
	// kubeadms are commands that need what only kubeadm makes.
	kubeadms = lazyregexp.New(`\bkubeadm\b|/etc/kubernetes/`)
)

// instead makes of steps for a node of kubeadm those for such a server.
func (s *Server) instead(steps []report.Step) []report.Step {
	var out []report.Step
	join := Rejoin()
	for i := 0; i < len(steps); i++ {
		if i+len(join) <= len(steps) && slices.Equal(steps[i:i+len(join)], join) {
			out = append(out, s.rejoin()...)
			i += len(join) - 1
			continue
		}
		x := steps[i]
		if kubeadms.MatchString(x.Command) {
			x.Command = ""
		}
		if text := parked.ReplaceAllString(x.Text, ""); text != x.Text {
			x.Text = text
			if x.Command == "" {
				x.Command = s.stop
			}
		}
		if s == talos {
			x.Command = onTalos(x.Command)
		} else {
			x.Command = strings.NewReplacer("systemctl restart kubelet", "systemctl restart "+s.unit, "/var/lib/etcd", s.dir()+"/db/etcd").Replace(x.Command)
		}
		if x = s.withoutKubeadm(x); !slices.Contains(out, x) {
			out = append(out, x)
		}
	}
	return out
}

// withoutKubeadm drops the sentences of a step that are about kubeadm. If the first one is,
// the whole step is, and it points at the distribution's own configuration.
func (s *Server) withoutKubeadm(x report.Step) report.Step {
	about := func(sentence string) bool { return strings.Contains(sentence, "kubeadm") }
	sentences := strings.SplitAfter(x.Text, ". ")
	if about(sentences[0]) {
		return report.Step{Text: fmt.Sprintf("Make the change in the configuration of %s, or upgrade %s if a newer version is needed.", s.title, s.title)}
	}
	x.Text = strings.TrimSpace(strings.Join(slices.DeleteFunc(sentences, about), ""))
	return x
}
