package recovery

import (
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// rancherScript writes steps for k3s and RKE2, after their documentation. The lab cannot run them.
type rancherScript struct{ *script }

func (s rancherScript) render(a action) bool {
	unit := s.Unit(component.Server)
	start, ready := "systemctl start "+unit, check{s.Kubectl() + " get --raw /readyz", "ok", kubeletWait}
	switch a := a.(type) {
	case editFile:
		return s.editFile(a, ready)
	case startService:
		return s.add(a.node, msg.Sprintf("Start the %s service. Check first that it was not stopped on purpose.", unit), ready, start)
	case renew:
		s.on(a.node).saved = true
		return s.add(a.node, msg.Text("Back up and rotate the certificates. Restart the agents when every server is done."), ready,
			s.mkdir(a.node), "cp -a "+shell.Quote(s.PKIDir)+" "+s.work+"/", "systemctl stop "+unit, s.program("certificate rotate"), start)
	case restart:
		if s.on(a.node).saved { // renew has restarted it
			return true
		}
		return s.add(a.node, msg.Sprintf("Restart %s.", unit), ready, append(s.stopAll(), start)...)
	case await, storeConfig, unpack, resume:
		return true // the server has one check and one configuration, and restores in one step
	case stop:
		return s.add(a.node, msg.Sprintf("Stop the %s service.", unit), check{"systemctl show -p MainPID " + unit, "MainPID=0", soon}, s.stopAll()...)
	case restore:
		return s.add(a.node, msg.Text("Restore the snapshot. The server needs the token that the cluster had when the snapshot was taken."), ready,
			append(s.backUp(a.node), s.program("server")+" --cluster-reset --cluster-reset-restore-path="+shell.Quote(a.backup.path), start)...)
	case forceNew:
		return s.add(a.node, msg.Text("Back up the data directory and start etcd as a cluster of one member."), ready,
			append(s.backUp(a.node), s.program("server")+" --cluster-reset", start)...)
	case rejoin:
		if layout.Of(a.node.files).Setting("server") == "" { // without data it would start a new cluster
			return false
		}
		if a.replaces != 0 && !s.renderEtcdctl(removeMember{a.via, a.node.member}) {
			return false
		}
		return s.add(a.node, msg.Text("Set the old etcd data aside and start the server. It joins the cluster by itself."), ready, s.rejoin()...)
	case saveSnapshot: // the server can do this without etcdctl
		return s.add(a.member, msg.Text("Save a snapshot of etcd and copy it to another machine."), check{command: "ls " + s.work, expect: "snapshot-"},
			s.mkdir(a.member), s.program("etcd-snapshot save")+" --name snapshot --dir "+s.work)
	}
	return s.renderAPI(a)
}

// RestoreWith is how a distribution other than kubeadm restores a snapshot, when nothing
// else is known of the cluster.
func RestoreWith(d *distro.Distribution, snapshot string) []report.Step {
	s := rancherScript{newScript(&cluster{Platform: shell.Platform{Layout: d.Default()}, report: &report.Report{}})}
	if !s.Rancher() {
		return []report.Step{look.Do(msg.Sprintf("Restore the snapshot as the documentation of %s describes.", d.Title))}
	}
	n := &node{}
	s.add(n, msg.Text("Stop the service on every server."), check{}, s.stopAll()...)
	s.render(restore{n, backup{path: snapshot}})
	s.add(n, msg.Text("On each other server, set the old etcd data aside and start the service."), check{}, s.rejoin()...)
	return s.steps
}

func (s rancherScript) rejoin() []string {
	return []string{"mv -T " + shell.Quote(s.EtcdDir) + " " + shell.Quote(s.EtcdDir+".before-"+s.stamp), "systemctl start " + s.Unit(component.Server)}
}

// program is the server's command with a subcommand, and with the data directory if it was moved.
func (s rancherScript) program(subcommand string) string {
	if s.Moved() {
		subcommand += " --data-dir " + shell.Quote(s.DataDir)
	}
	return s.Name + " " + subcommand
}

// stopAll stops the server, and the static pods that outlive it.
func (s rancherScript) stopAll() []string {
	commands := []string{"systemctl stop " + s.Unit(component.Server)}
	if s.StaticPods != "" {
		commands = append(commands, s.Name+"-killall.sh")
	}
	return commands
}

func (s rancherScript) backUp(n *node) []string {
	return []string{s.mkdir(n), "cp -a " + shell.Quote(s.DataDir+"/server/db") + " " + s.work + "/"}
}

// editFile changes a flag in the server's configuration: it writes its manifests again at every start.
func (s rancherScript) editFile(a editFile, ready check) bool {
	n, files := a.node, []string{a.changes[0].Path}
	if a.changes[0].Op != report.ReplaceText {
		files = nil
		for _, f := range layout.Glob(n.files, layout.Of(n.files).ConfigFiles...) {
			files = append(files, f.Origin)
		}
	}
	for _, file := range files {
		e, ok := edited(n, file, a.changes...)
		if ok && len(e.script) > 0 && !e.added { // a new flag would need the key of its component
			unit := s.Unit(component.Server)
			return s.add(n, msg.Sprintf("Edit %s. Then %s restarts.", file, unit), ready, s.mkdir(n), s.keep(file), e.sed("-i", file), "systemctl restart "+unit) && s.show(e)
		}
	}
	return false
}
