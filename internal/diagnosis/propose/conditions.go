package propose

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/diagnosis/cause"
	"coldplane/internal/diagnosis/observe"
	"coldplane/internal/model/component"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// conditions are the system errors that state a cause by themselves, whoever has them.
var conditions = []struct {
	steps []syserr.Step
	// common says that programs which work have it too, so that it counts only if one gave up with it.
	common bool
	is     msg.Text
	was    string // takes the component and the error
}{
	{[]syserr.Step{syserr.Exists}, true, msg.Text("A file is missing or unusable."), msg.Const("A file that %s needs was missing or unusable: %s.")},
	{[]syserr.Step{syserr.Permission, syserr.Writable}, true, msg.Text("A file cannot be read or written."), msg.Const("A file that %s needs could not be read or written: %s.")},
	{[]syserr.Step{syserr.Device}, false, msg.Text("A disk has I/O errors."), msg.Const("A file that %s needs could not be read or written: %s.")},
	{[]syserr.Step{syserr.OpenFiles, syserr.Watches, syserr.Processes, syserr.Memory}, false, msg.Text("A limit is too low."), msg.Const("A limit was too low for %s: %s.")},
	{[]syserr.Step{syserr.Bind, syserr.Flags, syserr.Platform}, false, "", msg.Const("A setting kept %s from starting: %s.")},
	{[]syserr.Step{syserr.Space}, false, msg.Text("A file system is full."), msg.Const("A file system that %s writes to had no space or no inodes left: %s.")},
	{[]syserr.Step{syserr.Proxy}, true, msg.Text("The request goes through the proxy in HTTPS_PROXY."), msg.Const("The requests of %s went to a proxy (HTTPS_PROXY) that did not pass them on: %s.")},
	{[]syserr.Step{syserr.Resolve}, true, msg.Text("A name does not resolve."), msg.Const("A name did not resolve for %s: %s.")},
	{[]syserr.Step{syserr.CRI}, false, msg.Text("The container runtime does not serve this version of the CRI, or has that plugin disabled."),
		msg.Const("The container runtime did not serve the CRI to %s, because that plugin was disabled or had failed to load: %s.")},
}

// conditions offers the open errors that say what is wrong: those that a root quotes, and those of what it waits for.
func (c *CaseFile) conditions(r cause.Root) (out []cause.Lead) {
	own := r.Quotes(c.Failures)
	if own == nil && r.Reason == reason.PodsNotStarted { // each pod's error is that workload's, and together they are the cluster's
		text := r.Evidence[0].Excerpt
		if meaning, states := statedBy(observe.Failure{Text: text, Error: syserr.Parse(syserr.Gist(text))}, true); states {
			out = append(out, cause.Lead{Basis: cause.Named, Grounds: report.GroundsNamed, Detail: meaning})
		}
	}
	for _, g := range c.Failures {
		quoted := r.Quotes([]observe.Group{g}) != nil
		// A supervisor only says that its child has exited.
		ofKubelet := g.Component == component.Kubelet || strings.Contains(g.Text, "kubelet")
		supervised := g.Node == r.Node && ofKubelet && r.Component == component.Server && slices.ContainsFunc(own, func(o observe.Group) bool { return o.PreventsStart() })
		if supervised {
			g.Source = observe.FromExit
		}
		if !g.Open() || !quoted && !supervised && !bearsOn(g.Failure, r) {
			continue
		}
		meaning, states := statedBy(g.Failure, quoted || g.PreventsStart() || supervised)
		l := cause.Lead{Basis: cause.Named, Grounds: report.GroundsNamed, Things: []string{string(g.Step)}, Joint: quoted, Detail: meaning}
		if !quoted {
			l.Basis, l.Text, l.Detail = cause.Mentioned, msg.Sentences(msg.Sprintf(`The log of %s has the error "%s".`, cmp.Or(component.Called(g.Component), msg.Plain(g.Node)), g.Summary()), meaning), ""
			l.Evidence = []report.Evidence{analyze.ToEvidence(g.Evidence.Ref, g.Evidence.Excerpt, report.RoleSubject)}
		}
		if states {
			out = append(out, l)
		}
	}
	return out
}

// bearsOn reports a logged error of something that a root needs, if the root only says that it waits or does not run.
func bearsOn(f observe.Failure, r cause.Root) bool {
	vague := reason.ClassOf(r.Reason) == reason.Unavailable || r.Reason == reason.NotRunning || r.Component == component.Kubeadm
	startFailed := r.Subject == "systemctl" // whose log follows is plain, even if its lines do not say
	return f.Run.Log != nil && (r.Node == "" || r.Node == f.Node) && (startFailed || vague && f.Component != "" && component.Upstream(f.Component, r.Component))
}

// statedBy reports whether an error says what is wrong, and what that is if its words do not make it plain.
func statedBy(f observe.Failure, failsWithIt bool) (meaning msg.Text, states bool) {
	if strings.Contains(f.Text, "connect: cannot assign requested address") { // with IPv6, the node may only lack such an address
		return msg.Text("The node has no free local port for a connection. Check net.ipv4.ip_local_port_range, ip_local_reserved_ports and the number of open connections."), !strings.Contains(f.Dialed, "[")
	}
	for _, c := range conditions {
		if slices.Contains(c.steps, f.Step) && (failsWithIt || !c.common) {
			return c.is, true
		}
	}
	wrongName := f.Step == syserr.TLS && strings.Contains(f.Text, "certificate is valid for")
	switch {
	case wrongName && failsWithIt:
		return msg.Text("The server's certificate lacks that name (SAN)."), true
	case f.Reason == reason.CertificateExpired, f.Reason == reason.QuotaExceeded:
		return "", true
	case strings.Contains(f.Text, "sandbox image") && f.Component != component.Kubeadm:
		return msg.Text("No pod can start without that image."), true
	}
	return "", failsWithIt && namesCulprit(f)
}
