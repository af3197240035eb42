package recovery

import (
	"net"
	"path"
	"regexp"
	"slices"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/releases"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

func fixFlag(c *cluster, root *report.Finding) *plan {
	if root.Args.Change.Flag != "" {
		return fixLines(c, root)
	}
	for _, f := range c.findings() { // another check may know the value of the flag that an error is about
		if flag := f.Args.Change.Flag; flag != "" && flag == root.Args.Flag && f.Node == root.Node && root.Confidence == report.Possible {
			return fixLines(c, f)
		}
	}
	return nil
}

func fixFile(c *cluster, root *report.Finding) *plan {
	if root.Args.Change.Op != report.ReplaceText {
		return nil
	}
	return fixLines(c, root)
}

// fixLines makes the root cause's change, on every node that needs it, together with the other
// changes that the same file needs.
func fixLines(c *cluster, root *report.Finding) *plan {
	if c.where(root) == nil {
		return nil
	}
	change := root.Args.Change
	p := &plan{title: titleOf(change)}
	var edits []editFile
	for _, f := range append([]*report.Finding{root}, c.findings()...) {
		x, n := f.Args.Change, c.where(f)
		if n == nil || x.Path != change.Path || x.Flag != change.Flag && f.Kind != report.Fault {
			continue
		}
		i := slices.IndexFunc(edits, func(e editFile) bool { return e.node == n })
		if i < 0 {
			i, edits = len(edits), append(edits, editFile{node: n, component: reader(n, f)})
		}
		if !slices.ContainsFunc(edits[i].changes, func(y report.Change) bool { return x.Flag == y.Flag && (x.Flag != "" || x.Line == y.Line) }) {
			edits[i].changes = append(edits[i].changes, x)
		}
		p.fixes = append(p.fixes, f)
	}
	for _, e := range edits {
		e.changes = append(e.changes, c.repeats(e)...)
		p.actions = append(p.actions, e)
	}
	first := edits[0]
	if first.component == component.Etcd && first.node.pod(component.APIServer) != nil {
		p.actions = append(p.actions, await{first.node, component.APIServer})
	}
	if stored := c.storedFlags(first.component, first.changes); len(stored) > 0 {
		p.actions = append(p.actions, storeConfig{first.node, configEdit{component: first.component, flags: stored}})
	}
	return p
}

// repeats are the changes of the other lines of a manifest that have an address which an edit corrects and
// the node lacks. kubeadm writes it into the probes and an annotation too.
func (c *cluster) repeats(e editFile) (out []report.Change) {
	pod := e.node.podIn(e.changes[0].Path)
	if pod == nil || c.root().Reason != reason.AddressChanged {
		return nil
	}
	for i, line := range strings.Split(e.node.read(pod.File().Origin), "\n") {
		if slices.ContainsFunc(e.changes, func(x report.Change) bool { return x.Line == i+1 || strings.Contains(line, "--"+x.Flag+"=") }) || !showable(line) {
			continue
		}
		for _, x := range e.changes {
			flag, _ := pod.Flag(x.Flag)
			old, now := addressIn(flag.Value), addressIn(x.Value)
			if old != "" && now != "" && old != now && regexp.MustCompile(`\b`+regexp.QuoteMeta(old)+`\b`).MatchString(line) {
				out = append(out, report.Change{Op: report.ReplaceText, Path: x.Path, Line: i + 1, Old: old, Value: now})
				break
			}
		}
	}
	return out
}

// addressIn is the address of a node that a flag's value is, or has in a URL; else "".
func addressIn(value string) string {
	urls, _ := endpoint.List(value)
	for _, u := range append(urls, endpoint.URL{Host: value}) {
		if net.ParseIP(u.Host).IsGlobalUnicast() {
			return u.Host
		}
	}
	return ""
}

func titleOf(c report.Change) msg.Text {
	switch file := path.Base(c.Path); c.Op {
	case report.SetFlag:
		if path.Ext(file) == ".env" {
			return msg.Sprintf("Set %s=%s in %s", variable(c.Flag), c.Value, file)
		}
		return msg.Sprintf("Set --%s=%s in %s", c.Flag, c.Value, file)
	case report.RemoveFlag:
		return msg.Sprintf("Remove --%s from %s", c.Flag, file)
	case report.RenameFlag:
		return msg.Sprintf("Change --%s to --%s in %s", c.Flag, c.Value, file)
	default:
		return msg.Sprintf("Change %s to %s in %s", c.Old, c.Value, file)
	}
}

// lost says which settings an edit gives up.
func (a editFile) lost() (text msg.Text) {
	for _, c := range a.changes {
		var dropped []string
		if pod := a.node.pod(a.component); pod != nil && c.Op == report.SetFlag {
			f, _ := pod.Flag(c.Flag)
			if kept := strings.Split(c.Value, ","); len(kept) < len(f.List()) {
				dropped = slices.DeleteFunc(f.List(), func(item string) bool { return slices.Contains(kept, item) })
			}
		}
		switch usual := releases.Default(string(a.component), c.Flag); {
		case c.Op == report.RemoveFlag && usual != "":
			text = msg.Sentences(text, msg.Sprintf("What --%s was meant to set is lost, and its default %s applies.", c.Flag, usual))
		case c.Op == report.RemoveFlag:
			text = msg.Sentences(text, msg.Sprintf("What --%s was meant to set is lost.", c.Flag))
		case len(dropped) > 0:
			text = msg.Sentences(text, msg.Sprintf("That removes %s from --%s.", msg.List(dropped, 3), c.Flag))
		}
	}
	return text
}

// reader is the component that reads the file which a finding changes.
func reader(n *node, f *report.Finding) report.ComponentName {
	for _, c := range n.components() {
		if n.pod(c).File().Origin == f.Args.Change.Path {
			return c
		}
	}
	return f.Component
}

// storedFlags are the changes that kubeadm-config needs too, because its extraArgs have the flag.
func (c *cluster) storedFlags(of report.ComponentName, changes []report.Change) (out []report.Change) {
	if c.config == nil || c.config.Source == "file" {
		return nil
	}
	args := map[report.ComponentName]kubeadm.Args{component.APIServer: c.config.APIServer.ExtraArgs,
		component.ControllerManager: c.config.ControllerManager.ExtraArgs, component.Scheduler: c.config.Scheduler.ExtraArgs}
	if c.config.Etcd.Local != nil {
		args[component.Etcd] = c.config.Etcd.Local.ExtraArgs
	}
	for _, x := range changes {
		if arg, ok := args[of].Get(x.Flag); ok && (x.Op != report.SetFlag || arg.Value != x.Value) {
			out = append(out, x)
		}
	}
	return out
}

func duplicateTitle(f *report.Finding) msg.Text {
	return msg.Sprintf("Move %s out of the manifest directory", path.Base(f.Args.Path))
}

func removeDuplicate(c *cluster, root *report.Finding) *plan {
	p := &plan{title: duplicateTitle(root)}
	for _, f := range c.findings(reason.DuplicateManifest) {
		n := c.where(f)
		if n == nil {
			continue
		}
		for _, e := range n.pods.Entries {
			if e.File.Origin != f.Args.Path || e.Pod == nil {
				continue
			}
			// The copy of etcd's manifest may name the data that is in use.
			name := report.ComponentName(e.Pod.Component())
			if own := n.pod(name); own != nil && own != e.Pod && (name != component.Etcd || sameData(own, e.Pod) || sameData(own, n.data.Manifest) && n.data.Settled()) {
				p.actions, p.fixes = append(p.actions, moveAside{n, f.Args.Path}), append(p.fixes, f)
			}
		}
	}
	if !slices.Contains(p.fixes, root) {
		return nil
	}
	return p
}

// version is the Kubernetes version of a node's control plane, "" when no image names one.
func (c *cluster) version(n *node) string {
	for _, name := range n.components() {
		if name != component.Etcd {
			return n.pod(name).ImageTag()
		}
	}
	return ""
}

func kubeletConfiguration(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || root.Args.Path != kubeletConfigFile || !n.pods.ControlPlane() {
		return nil
	}
	p := &plan{title: msg.Text("Write the kubelet's configuration again")}
	if !slices.ContainsFunc(c.nodes, func(n *node) bool { return n.is(component.APIServer, health.Up) }) {
		p.actions = append(p.actions, writeKubeletConfig{n, true})
	}
	p.actions = append(p.actions, writeKubeletConfig{n, false})
	return p
}

func startStopped(c *cluster, root *report.Finding) *plan {
	n := c.where(root)
	if n == nil || root.Args.StoppedUnit == "" && !c.seemsStopped(n, root) {
		return nil
	}
	if c.Rancher() {
		return startOnRancher(c, root)
	}
	unit := c.Unit(root.Component)
	if unit == "" {
		return nil
	}
	p := &plan{title: msg.Sprintf("Start %s on %s", unit, n.name), actions: []action{startService{n, root.Component}}, note: c.thenKubeadm(n)}
	for _, f := range c.findings(root.Reason) { // one etcd alone may have no quorum
		if o := c.where(f); o != nil && o != n && f.Args.StoppedUnit == root.Args.StoppedUnit && root.Component == component.Etcd {
			p.actions, p.fixes = append(p.actions, startService{o, root.Component}), append(p.fixes, f)
		}
	}
	if root.Component == component.Runtime && c.Kubeadm { // it exits while there is no runtime
		p.actions = append(p.actions, startService{n, component.Kubelet})
	}
	if n.pod(component.APIServer) != nil {
		p.actions = append(p.actions, await{n, component.APIServer})
	}
	return p
}

func disableWebhook(c *cluster, root *report.Finding) *plan {
	n := c.admin()
	if n == nil || root.Args.Resource == "" {
		return nil
	}
	p := &plan{title: msg.Sprintf("Let requests pass the webhook %s until it works again", root.Args.Object)}
	for _, f := range c.findings(reason.WebhookUnavailable) {
		if f.Args.Resource != "" && (f == root || f.Severity == root.Severity) {
			p.actions, p.fixes = append(p.actions, ignoreWebhook{n, f.Args.Resource, f.Args.Object}), append(p.fixes, f)
		}
	}
	return c.thenWake(p)
}
