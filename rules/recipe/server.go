package recipe

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/distro"
	"coldplane/internal/layout"
	"coldplane/internal/lazyregexp"
	"coldplane/report"
)

// A Server is a distribution that runs the control plane of a node by itself.
// It has none of kubeadm's files, and kubeadm reset would not touch its own.
type Server struct {
	layout *distro.Layout
	stop   string // what stops its etcd
}

// servers are the distributions in their default places.
var servers = func() map[string]*Server {
	m := map[string]*Server{}
	for _, d := range distro.All {
		if !d.Kubeadm {
			m[d.Name] = newServer(d.Default())
		}
	}
	return m
}()

func newServer(l *distro.Layout) *Server {
	s := &Server{layout: l}
	if l.DataDir != "" {
		s.stop = "systemctl stop " + s.unit()
	}
	if l.StaticPods != "" { // they outlive the service
		s.stop += "; " + l.Name + "-killall.sh"
	}
	return s
}

// ServerOf returns the server of a name, nil if there is none.
func ServerOf(name string) *Server { return servers[name] }

// ServerAt returns the server whose files a node has, or nil.
func ServerAt(n *bundle.Node) *Server {
	l := layout.Of(n)
	if s := servers[l.Name]; s == nil || s.layout.DataDir == l.DataDir {
		return s
	}
	return newServer(l)
}

// Name is the name that ServerOf takes.
func (s *Server) Name() string { return s.layout.Name }

// String is the name of the distribution as people write it.
func (s *Server) String() string { return s.layout.Title }

func (s *Server) unit() string { return s.layout.Units[0] }

// rancher reports k3s and RKE2, which share their commands.
func (s *Server) rancher() bool { return s.Name() == distro.K3s.Name || s.Name() == distro.RKE2.Name }

// program is the server's command with a subcommand, and with the data directory if it was moved.
func (s *Server) program(subcommand string) string {
	if s != servers[s.Name()] {
		subcommand += " --data-dir " + Quote(s.layout.DataDir)
	}
	return s.Name() + " " + subcommand
}

// crictl lets the crictl of RKE2 run in a shell; the other servers need nothing.
func (s *Server) crictl() string {
	if s.layout.StaticPods == "" {
		return ""
	}
	return `export PATH="$PATH":` + Quote(s.layout.DataDir+"/bin") + " CRI_CONFIG_FILE=" + Quote(s.layout.DataDir+"/agent/etc/crictl.yaml") + "\n"
}

func (s *Server) etcdctl() string {
	l := s.layout
	where, run, tls := "on a server that runs, with an etcdctl", "command", l.EtcdClient
	switch {
	case l.Name == distro.OpenShift.Name:
		return "# once per shell:\n" + `etcdctl() { oc -n openshift-etcd exec -c etcdctl "$(oc -n openshift-etcd get pods -l app=etcd -o name | head -n 1)" -- etcdctl "$@"; }`
	case l.EtcdDir == "":
		return "# etcdctl needs the endpoint and the certificates of this cluster's etcd"
	case l.StaticPods != "": // etcd's pod mounts its own pair only
		where, run = "on a server that runs", `crictl exec "$(crictl ps -q --name '^etcd$' | head -n 1)"`
		tls[1], tls[2] = l.PKIPath("etcd/server-client.crt"), l.PKIPath("etcd/server-client.key")
	}
	return "# once per shell, " + where + ":\n" + s.crictl() + "etcdctl() { " + run + " etcdctl --endpoints=https://127.0.0.1:2379" +
		" --cacert=" + Quote(tls[0]) + " --cert=" + Quote(tls[1]) + " --key=" + Quote(tls[2]) + ` "$@"; }`
}

// Renew is how the server's leaf certificates are renewed.
func (s *Server) Renew() []report.Step {
	switch {
	case s.rancher():
		return []report.Step{{Text: "Rotate the certificates on every server, one at a time. Then restart the agents.",
			Command: "systemctl stop " + s.unit() + " && " + s.program("certificate rotate") + " && systemctl start " + s.unit()}}
	case s.Name() == distro.K0s.Name:
		return []report.Step{{Text: "Restart k0s on every controller, one at a time. It issues new certificates when it starts.", Command: "systemctl restart " + s.unit()}}
	}
	return []report.Step{{Text: fmt.Sprintf("Renew the certificates as the documentation of %s describes.", s)}}
}

// Restore is how a snapshot is restored.
func (s *Server) Restore(snapshot string) []report.Step {
	switch {
	case s == talos:
		return []report.Step{{Text: "Reset etcd on every control-plane node, then recover on one of them.", Command: "talosctl -n NODE bootstrap --recover-from=" + Quote(snapshot)}}
	case !s.rancher():
		return []report.Step{{Text: fmt.Sprintf("Restore the snapshot as the documentation of %s describes.", s)}}
	}
	return []report.Step{
		{Text: "Stop the service on every server.", Command: s.stop},
		{Text: "Restore the snapshot on one server. It needs the token that the cluster had when the snapshot was taken.",
			Command: s.program("server") + " --cluster-reset --cluster-reset-restore-path=" + Quote(snapshot) + " && systemctl start " + s.unit()},
		{Text: "On each other server, move the old data away and start the service.", Command: s.setAside() + " && systemctl start " + s.unit()},
	}
}

func (s *Server) setAside() string {
	return "mv " + Quote(s.layout.DataDir+"/server/db") + " /root/" + s.Name() + "-db-old"
}

// rejoin is Rejoin for such a server: it joins by itself when it has no data.
func (s *Server) rejoin() []report.Step {
	switch {
	case s == talos:
		return talosRejoin()
	case !s.rancher():
		return []report.Step{{Text: fmt.Sprintf("Replace the control-plane node as the documentation of %s describes.", s)}}
	}
	return []report.Step{
		{Text: "See that the configuration of the server that is to join names a healthy one (server:) and not cluster-init: without data it would found a new cluster.",
			Command: "cat " + s.layout.Config + "; systemctl cat " + s.unit()},
		{Text: "Stop it and put its data aside, local snapshots included.", Command: s.stop + "; " + s.setAside()},
		{Text: "Start it: it joins by itself.", Command: "systemctl start " + s.unit()},
	}
}

var (
	// parked is how etcd is stopped on a node of kubeadm.
	parked = lazyregexp.New(` ?(?:: move etcd\.yaml out of the manifest directory|\(move its manifest out of the static-pod directory\))`)
	// kubeadms are commands that need what only kubeadm makes.
	kubeadms = lazyregexp.New(`\bkubeadm\b|/etc/kubernetes/|full\.yaml`)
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
		} else if s.layout.DataDir != "" {
			x.Command = strings.NewReplacer("systemctl restart kubelet", "systemctl restart "+s.unit(), distro.Kubeadm.EtcdDir, s.layout.EtcdDir).Replace(x.Command)
		}
		if strings.HasPrefix(x.Command, "crictl ") {
			x.Command = s.crictl() + x.Command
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
		return report.Step{Text: fmt.Sprintf("Make the change in the configuration of %s, or upgrade %s if a newer version is needed.", s, s)}
	}
	x.Text = strings.TrimSpace(strings.Join(slices.DeleteFunc(sentences, about), ""))
	return x
}
