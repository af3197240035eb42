package recovery

import (
	"coldplane/analyze/host"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
)

type swapOff struct{ node *node }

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
