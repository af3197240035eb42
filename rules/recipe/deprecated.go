package recipe

import (
	"fmt"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubeadm"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Etcdctl is a command line that reaches the stacked etcd of the node it runs on.
//
// Deprecated: commands come from a report's Recovery.
func Etcdctl(args string) string { return shell.Kubeadm.DefineEtcdctl() + "; etcdctl " + args }

// Compact says to discard the history up to the current revision.
//
// Deprecated: commands come from a report's Recovery.
func Compact() report.Step {
	return report.Step{Text: "Compact the history of the database.",
		Command: `etcdctl compact "$(etcdctl endpoint status -w fields | sed -n 's/^"Revision" : //p')"`}
}

// ClearAlarms says to list the alarms and to disarm them.
//
// Deprecated: commands come from a report's Recovery.
func ClearAlarms() []report.Step {
	return []report.Step{
		{Text: "List the alarms. If one is CORRUPT, stop here.", Command: "etcdctl alarm list"},
		{Text: "Disarm the NOSPACE alarm.", Command: "etcdctl alarm disarm"},
	}
}

// Edit says to change a static pod's manifest. change is a sentence, and keep is the place of
// the setting in kubeadm-config, or "".
//
// Deprecated: set Args.Change of the finding, and the report's Recovery has the commands.
func Edit(manifest, component, change, keep string) []report.Step {
	steps := []report.Step{look.Do(msg.Sentences(msg.Plain(change), msg.Sprintf("The file is %s.", manifest))), Watch(component)}
	if keep != "" {
		steps = append(steps, look.Kubeadm(msg.Sprintf("Make the same change in kubeadm-config (%s), or the next upgrade reverts it.", keep), ""), Check(component))
	}
	return steps
}

// Watch shows whether a component runs.
//
// Deprecated: commands come from a report's Recovery.
func Watch(component string) report.Step {
	return look.Status(msg.Sprintf("Wait until %s is running.", component), report.ComponentName(component))
}

// Restart makes the kubelet start the containers of static pods again.
//
// Deprecated: commands come from a report's Recovery.
func Restart(dir string, components ...string) string {
	return fmt.Sprintf("test -d %s && ids=$(%s) && echo $ids | xargs -r crictl stop --timeout 10", Quote(path.Clean(dir)), shell.Kubeadm.Running(components...))
}

// Check compares the manifests with what kubeadm would write.
//
// Deprecated: the rule STA206 makes this comparison.
func Check(component string) report.Step {
	return look.Kubeadm(msg.Sprintf("Check what the next upgrade would change in %s.", component), `kubeadm upgrade diff "$(kubeadm version -o short)"`)
}

// Rejoin says to join a control-plane node again.
//
// Deprecated: commands come from a report's Recovery.
func Rejoin() []report.Step {
	return []report.Step{{Text: "Copy the node's etcd data to another machine. Then reset the node and join it to the cluster again."}}
}

// A Server is a distribution that runs the control plane of a node by itself.
//
// Deprecated: steps are written for the distribution of the evidence.
type Server struct{ layout *distro.Layout }

// ServerOf returns the server of a name, nil if there is none.
//
// Deprecated: see Server.
func ServerOf(name string) *Server {
	if d := distro.Named(name); d != nil && !d.Kubeadm {
		return &Server{d.Default()}
	}
	return nil
}

// ServerAt returns the server whose files a node has, or nil.
//
// Deprecated: see Server.
func ServerAt(n *bundle.Node) *Server {
	if l := layout.Of(n); !l.Kubeadm {
		return &Server{l}
	}
	return nil
}

// Runnable defines etcdctl before the first command that uses it. cfg, service and server may be nil.
//
// Deprecated: the commands of a report run as they are.
func Runnable(steps []report.Step, cfg *kubeadm.Config, service *etcdservice.Service, server *Server) []report.Step {
	p := shell.Kubeadm
	switch {
	case server != nil:
		p.Layout = server.layout
	case cfg != nil && cfg.External() && len(cfg.Etcd.External.Endpoints) > 0:
		x := cfg.Etcd.External
		p.Etcd = &shell.EtcdAccess{Endpoint: x.Endpoints[0], CA: x.CAFile, Cert: x.CertFile, Key: x.KeyFile}
	case service != nil:
		p.Etcd = shell.AccessOf(service.Client(), service.Value)
	}
	steps = look.For(p, steps)
	if i := slices.IndexFunc(steps, func(s report.Step) bool { return strings.HasPrefix(s.Command, "etcdctl") }); i >= 0 && !strings.HasPrefix(steps[i].Command, "etcdctl()") {
		steps[i].Command = p.DefineEtcdctl() + "\n" + steps[i].Command
	}
	return steps
}
