package transcript

import (
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// A FailedCommand is a run of one of a cluster's tools that printed an error.
type FailedCommand struct {
	Command
	Error Line // the last one
	// Superseded says that it was repeated with success, or that its client got an answer afterwards.
	Superseded bool
}

var (
	apiClients = []string{"kubectl", "etcdctl", "crictl"}
	jobFailed  = lazyregexp.New(`^Job for (?:kubelet|containerd|crio|docker|etcd|kube-|k3s|rke2|k0s)\S* failed`)
)

var unhealthyMember = lazyregexp.New(` is unhealthy: `)

// lastError returns the line with which a tool says that it failed.
func (o *Output) lastError() (Line, bool) {
	ofCluster := slices.Contains(apiClients, o.Program) || slices.Contains([]string{"kubeadm", "etcdutl", "k3s", "rke2", "k0s"}, o.Program)
	for _, l := range slices.Backward(o.Lines) {
		if strings.HasPrefix(l.Text, "Error: unhealthy cluster") && o.has(unhealthyMember) { // that line says why
			continue
		}
		if jobFailed.MatchString(l.Text) || ofCluster && !o.ShowsLog && toolError.MatchString(l.Text) {
			return l, true
		}
	}
	return Line{}, false
}

// listFailedCommands needs each command's own output, before they are joined by program.
func (p *parser) listFailedCommands() {
	answered := map[Command]bool{}
	for _, o := range slices.Backward(p.Outputs) {
		client := Command{Program: o.Program, Host: o.Host}
		if l, failed := o.lastError(); failed && len(p.FailedCommands) < maxOutputs {
			onlyRead := noAnswer.MatchString(l.Text) || strings.Contains(o.Text, " get ") // a listing says nothing of writes or logs
			p.FailedCommands = append(p.FailedCommands, FailedCommand{o.Command, l, o.Retried || answered[client] && onlyRead})
		} else if !failed && o.has(listing) {
			answered[client] = true
		}
	}
}

// FailedCommandsOf returns those of one of the hosts, or all for "". The last comes first.
func (t *Transcript) FailedCommandsOf(host string) []FailedCommand {
	return slices.DeleteFunc(slices.Clone(t.FailedCommands), func(c FailedCommand) bool { return !t.owns(host, c.Host) })
}
