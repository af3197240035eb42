package recovery

import (
	"coldplane/analyze/host"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

// renderRepair writes the actions that clear the way for a plan.
func (s kubeadmScript) renderRepair(a action) bool {
	switch a := a.(type) {
	case swapOff:
		return s.swapOff(a.node)
	case ahead:
		return s.ahead(a.action)
	}
	return false
}

// swapOff also keeps swap off after a boot. zram is not in /etc/fstab: zram-generator makes a swap unit
// for each device, and zram-tools and zram-config have a service.
func (s kubeadmScript) swapOff(n *node) bool {
	const fstab = "/etc/fstab"
	text := msg.Text("Turn swap off, also for later boots. The kubelet does not start with it.")
	var zram []string
	areas := s.swapAreas(n)
	for _, device := range areas {
		if name := zramDevice.FindStringSubmatch(device); name != nil {
			zram = append(zram, "dev-"+name[1]+".swap")
		}
	}
	commands := []string{"swapoff -a"}
	if zram == nil || len(zram) < len(areas) {
		commands = []string{s.mkdir(n), s.keep(fstab), "swapoff -a", `sed -i -E 's/^\s*[^#[:space:]]\S*\s+\S+\s+swap(\s|$)/#&/' ` + fstab}
	}
	if zram != nil {
		commands = append(commands, "systemctl mask "+quoted(zram),
			`systemctl list-unit-files --no-legend | awk '$1 ~ /^zram.*service$/ && $2 == "enabled" {print $1}' | xargs -r systemctl disable`)
	} else if areas == nil {
		text = msg.Sentences(text, msg.Text("If the host swaps to zram, also run systemctl mask dev-zram0.swap, and disable any zram service."))
	}
	return s.add(n, text, printsNothing("swapon --show", "off"), append(commands, "systemctl daemon-reload")...)
}

var zramDevice = lazyregexp.New(`^/dev/(zram\d+)$`)

// swapAreas are the devices and files that a node swaps to, nil if the input names none.
func (c *cluster) swapAreas(n *node) (areas []string) {
	if n.files == nil {
		return nil
	}
	if swaps := known(host.Swaps.Get(c.engine.Ctx(n.files))); swaps != nil {
		for _, area := range swaps.Items {
			if area.Device != "" {
				areas = append(areas, area.Device)
			}
		}
	}
	return areas
}

func (s kubeadmScript) ahead(a action) bool {
	switch a := a.(type) {
	case editFile:
		n, file := a.node, a.changes[0].Path
		e, ok := edited(n, file, a.changes...)
		if !ok || len(e.script) == 0 {
			return ok
		}
		commands := []string{s.mkdir(n), s.keep(file), e.sed("-i", file)}
		if s.unit(n, a.component) != "" {
			commands = append(commands, "systemctl daemon-reload")
		}
		n.noteEdits(a.component, a.changes)
		text := msg.Sprintf("%s. Otherwise %s does not start again.", titleOf(a.changes[0]), component.Called(a.component))
		if a.changes[0] == n.dropForce() {
			text = msg.Sprintf("%s. Otherwise etcd drops the other members when it starts.", titleOf(a.changes[0]))
		}
		return s.add(n, text, prints("{ cmp -s "+shell.Quote(file)+" "+s.kept(file)+"; test $? = 1; } && echo edited", "edited"), commands...) && s.show(n, file, e)
	case writeKubeletConfig:
		return s.add(a.node, msg.Text("Write kubeadm's default configuration for the kubelet, which does not start without one."), exists(kubeletConfigFile), s.defaultKubeletConfig(a.node)...)
	case reissueKubelet:
		return s.add(a.node, msg.Text("Back up the credentials and issue a new kubelet.conf. The kubelet does not start with the old one."), exists(kubeDir+"kubelet.conf"), s.issueKubeletConf(a.node)...)
	case restart:
		names, commands := s.restarting(a)
		return s.add(a.node, msg.Sprintf("Restart %s.", msg.List(names, 0)), s.kubeletHealthy(a.node), commands...)
	}
	return false
}
