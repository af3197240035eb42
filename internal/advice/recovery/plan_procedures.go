package recovery

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/pki"
	"coldplane/analyze/quorum"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/mounttab"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Actions that finish or undo a procedure.
type (
	// publishCA puts the node's CA certificate into cluster-info.
	publishCA struct{ node *node }
	// setHostname gives a host a name, now and for later boots.
	setHostname struct {
		node *node
		name string
	}
	// mountData follows stop. It mounts the file system that holds etcd's data, and starts etcd on it.
	mountData struct {
		node *node
		disk *mounttab.Entry
	}
	restartRuntime struct{ node *node }
	registerNode   struct{ node *node }
)

func restartOf(n *node, components ...report.ComponentName) restart {
	return restart{node: n, components: components}
}

// finishCAReplacement is for a cluster of one node. No plan reaches the kubelets of the others.
func finishCAReplacement(c *cluster, n *node, d defect.Unfinished) *plan {
	credentials := known(pki.Files.Get(c.engine.Ctx(n.files)))
	if c.root().Reason != reason.CAReplaced || c.objects == nil || len(c.objects.List) != 1 || credentials == nil ||
		slices.Contains([]pki.KeyState{pki.KeyAbsent, pki.KeyEncrypted, pki.KeyUseless}, credentials.CAKey(pkiDir+"ca.key").State) {
		return nil
	}
	p := &plan{title: msg.Sprintf("Finish the replacement of the CA on %s", n.name)}
	var users []report.ComponentName
	var files []string
	var later []action
	for _, s := range d.Steps {
		switch x, ok := issuedFiles[s.Target]; {
		case s.Step == defect.ReissueKubelet:
			later = append(later, reissueKubelet{n}, rotateKubelet{n})
		case s.Step == defect.PublishCA:
			later = append(later, publishCA{n})
		case !ok:
			return nil
		default:
			p.actions, files = append(p.actions, reissue{node: n, file: s.Target}), append(files, s.Target)
			if x.user != "" && !slices.Contains(users, x.user) {
				users = append(users, x.user)
			}
		}
	}
	p.actions = slices.Concat(p.actions, []action{restart{n, users, files}}, later)
	return p
}

// finishRemoval takes what is left of a node out of a cluster that works without it.
func finishRemoval(c *cluster, root *report.Finding) *plan {
	d, ok := root.Defect.(defect.Unfinished)
	via := c.first(func(n *node) bool { return n.pods.ControlPlane() && n.is(component.APIServer, health.Up) })
	if !ok || via == nil {
		return nil
	}
	p, gone := &plan{}, []string(nil)
	for _, s := range d.Steps {
		switch s.Step {
		case defect.RemoveMember:
			m := c.memberOf(&report.Finding{Args: report.Args{MemberID: s.Target}})
			healthy := c.healthyMember(c.filter(func(n *node) bool { return n.member == m }))
			if m == nil || m.Life == quorum.Alive || healthy == nil {
				return nil
			}
			p.actions = append(p.actions, saveSnapshot{healthy, true}, removeMember{healthy, m})
		case defect.DeleteNode:
			gone = append(gone, s.Target)
		}
	}
	if gone == nil {
		return nil
	}
	p.title, p.actions = msg.Sprintf("Finish the removal of %s", msg.List(gone, 0)), append(p.actions, deleteNodes{via, gone})
	return p
}

// registerAgain is for a worker. A control plane node would take ordinary pods until it has its taint again.
func registerAgain(c *cluster, n *node, d defect.Unfinished) *plan {
	if c.root().Reason != reason.NodeDeleted || len(d.Steps) != 1 || n.pods.ControlPlane() || shell.Object(n.name) != n.name {
		return nil
	}
	return &plan{title: msg.Sprintf("Register %s again", n.name), actions: []action{registerNode{n}}}
}

// restoreHostname undoes a rename that no Node has registered under.
func restoreHostname(c *cluster, n *node, d defect.Renamed) *plan {
	if c.hostname(n) != d.Is || shell.Object(d.Was) != d.Was || !c.isNode(d.Was) || c.isNode(d.Is) || c.settings(n, component.Kubelet).Last("hostname-override") != nil {
		return nil
	}
	return &plan{title: msg.Sprintf("Rename the host back to %s", d.Was), actions: []action{setHostname{n, d.Was}}}
}

// mountDataDisk is for a single member. One of several that has started empty may have voted since.
func mountDataDisk(c *cluster, root *report.Finding) *plan {
	d, ok := root.Defect.(defect.DataDirEmpty)
	n := c.where(root)
	if !ok || d.Disk == nil || n == nil || d.Dir != n.dataDir() || d.Disk.Target != d.Dir || len(c.controlPlanes()) > 1 || strings.Contains(n.etcdSetting("initial-cluster"), ",") {
		return nil
	}
	return &plan{title: msg.Sprintf("Mount %s and start etcd on its data", d.Disk.Source), loses: msg.Text("What was written to the empty cluster is not carried over."),
		actions: []action{stop{n}, mountData{n, d.Disk}, resume{n}}}
}

func (s kubeadmScript) renderProcedures(a action) bool {
	switch a := a.(type) {
	case publishCA:
		get, ca := s.Kubectl()+" -n kube-public get configmap cluster-info -o ", `$(base64 -w0 `+pkiDir+`ca.crt)`
		return s.add(a.node, msg.Text("Put the new CA into the ConfigMap cluster-info in kube-public."),
			prints(`ca=`+ca+` && [[ $(`+get+`jsonpath='{.data.kubeconfig}') == *"data: $ca"* ]] && echo published`, "published"),
			s.mkdir(a.node), get+"yaml > "+s.kept("cluster-info.yaml"), "ca="+ca,
			`sed "s|certificate-authority-data: .*|certificate-authority-data: $ca|" `+s.kept("cluster-info.yaml")+" | "+s.Kubectl()+" replace -f -")
	case setHostname:
		return s.add(a.node, msg.Sprintf("Set the host name back to %s and restart the kubelet. Check that cloud-init or DHCP does not change it again.", a.name),
			s.kubeletHealthy(a.node).After(`test "$(uname -n)" = `+a.name), s.mkdir(a.node), s.keep("/etc/hostname"), "echo "+a.name+" > /etc/hostname", "hostname "+a.name, restartKubelet)
	case mountData:
		dir := shell.Quote(a.disk.Target)
		mount := "mount " + dir
		if a.disk.Unit != "" {
			mount = "systemctl start " + shell.Quote(a.disk.Unit)
		}
		s.require(a.node, runbook.Guard("! mountpoint -q "+dir+" && findfs "+shell.Quote(a.disk.Source), "the disk is not attached, or is mounted by now: collect again"))
		return s.startEtcd(a.node, msg.Sprintf("Set the empty cluster's data aside, mount %s, and start etcd if that has a database.", a.disk.Source), nil,
			s.stopped(a.node), s.setAside(a.disk.Target), mount, notEmpty(path.Join(a.disk.Target, "member/snap/db")))
	case registerNode:
		return s.add(a.node, msg.Text("Restart the kubelet, unless the machine is meant to leave. Give the new Node its labels and taints again afterwards."), s.kubeletHealthy(a.node), restartKubelet)
	case restartRuntime:
		unit := s.Unit(component.Runtime)
		return s.serves(a.node, component.Runtime, restartRuntimeText, "systemctl restart "+unit)
	}
	return false
}
