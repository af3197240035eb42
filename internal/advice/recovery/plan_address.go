package recovery

import (
	"cmp"
	"fmt"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/vip"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// A move is a node's change from one IPv4 address to another, which is "" if it is not known.
type move struct {
	node     *node
	from, to string
	inNames  bool // the name of an image or an issuer may have the old one
	external bool // etcd runs on other machines, and stays as it is
}

// Actions of a move, in their order.
type (
	readdressCertificates move
	readdressFiles        move
	readdressMember       move
	readdressConfigMaps   move
	// readdressClient is for another node, which may dial the one that has moved.
	readdressClient move
)

var newAddress = runbook.Blank{Name: "NEW_ADDRESS", What: msg.Text("the IPv4 address that the node has now")}

// moveOf also returns the command that gives the node its old address, or "".
func (c *cluster) moveOf(f *report.Finding) (m move, back string, ok bool) {
	name, _, _ := strings.Cut(f.Args.Address, ":")
	old, err := netip.ParseAddr(name)
	if m.node, m.from = c.where(f), name; err != nil || m.node == nil || !old.IsGlobalUnicast() || !c.Kubeadm {
		return m, "", false
	}
	inName := regexp.MustCompile(`(?:image\w*|issuer[-a-z]*|audiences)[:=]\W*(?:https://)?` + m.pattern())
	m.inNames = m.node.pasted || inName.MatchString(m.node.read(kubelet.FlagsEnvPath)) || c.config != nil && inName.MatchString("image:"+c.config.ImageRepository)
	for _, file := range placed(m.node) {
		m.inNames = m.inNames || inName.MatchString(m.node.read(file))
	}
	var near, all []string
	linkDown := false // the old address may come back with it
	if list := known(host.Interfaces.Get(c.engine.Ctx(m.node.files))); list != nil {
		virtual := known(vip.Addresses.Get(c.engine.Ctx(nil)))
		for _, device := range list.Items {
			linkDown = linkDown || len(device.Addresses) == 0 && !ofPods.MatchString(device.Name)
			for _, a := range device.Addresses {
				own, err := netip.ParsePrefix(a)
				if own.Addr() == old {
					return m, "", false
				}
				if err != nil || !own.Addr().Is4() || !own.Addr().IsGlobalUnicast() || own.IsSingleIP() || ofPods.MatchString(device.Name) || slices.Contains(virtual, own.Addr().String()) {
					continue
				}
				if all = append(all, own.Addr().String()); own.Contains(old) {
					link, _, _ := strings.Cut(device.Name, "@")
					near, back = append(near, own.Addr().String()), fmt.Sprintf("ip address add %s/%d dev %s", old, own.Bits(), shell.Quote(link))
				}
			}
		}
	}
	if len(near) == 1 {
		m.to = near[0]
	} else if len(all) == 1 && !linkDown {
		m.to = all[0]
	}
	return m, back, true
}

var ofPods = lazyregexp.New(`^(?:docker|br-|virbr|cni|flannel|cali|cilium|weave|tunl|vxlan|veth|kube-|nodelocal)`)

// undoAddressEdit is for manifests with a wrong address, on a node that still has the one of its member.
func undoAddressEdit(c *cluster, root *report.Finding) *plan {
	m, _, ok := c.moveOf(root)
	if !ok || m.to == "" || !m.node.isListedAt(m.to) || c.isAddressOfAnother(m) || addressIn(m.node.etcdSetting("listen-peer-urls")) != m.from || strings.Contains(m.node.read(kubeDir+"scheduler.conf"), "//"+m.from+":") {
		return nil
	}
	p, wrong := &plan{title: msg.Sprintf("Put the node's address %s back into the manifests", m.to)}, regexp.MustCompile(m.pattern())
	for _, name := range m.node.components() {
		if edit := changing(m.node, name, m.node.pod(name).File().Origin, func(text string) string { return wrong.ReplaceAllString(text, m.to) }, "", ""); edit != nil {
			p.actions = append(p.actions, edit.actions...)
		}
	}
	return p
}

func (n *node) isListedAt(address string) bool {
	return n.member != nil && addressIn(strings.Join(n.member.PeerURLs, ",")) == address
}

// isAddressOfAnother reports a manifest that was copied from another node.
func (c *cluster) isAddressOfAnother(m move) bool {
	return c.first(func(n *node) bool { return n != m.node && n.isListedAt(m.from) }) != nil
}

// leavesEtcdAlone reports a node whose API server uses only members on other machines.
func (c *cluster) leavesEtcdAlone(m move) bool {
	api := m.node.pod(component.APIServer)
	if c.config == nil || !c.config.External() || api == nil || m.node.service != nil || m.node.pod(component.Etcd) != nil {
		return false
	}
	servers, ok := api.Flag("etcd-servers")
	return ok && !regexp.MustCompile(m.pattern()).MatchString(servers.Value)
}

// moveAddress fits any number of members, because a member that has moved still reaches the others. Two that have moved would not find each other.
func moveAddress(c *cluster, root *report.Finding) *plan {
	m, back, ok := c.moveOf(root)
	if !ok {
		return nil
	}
	m.external = c.leavesEtcdAlone(m)
	if c.Etcd != nil && !m.external || root.Defect != nil && !isType[defect.Changed](root.Defect) || c.isAddressOfAnother(m) || c.setsUp(m.node) {
		return nil
	}
	others := slices.ContainsFunc(c.grave(reason.AddressChanged), func(f *report.Finding) bool { return c.where(f) != m.node })
	if others || !c.signs(m.node, "ca") || !m.external && !c.signs(m.node, "etcd/ca") {
		return nil
	}
	p := &plan{title: msg.Sprintf("Give %s its old address again, or move the control plane to %s", m.node.name, cmp.Or(m.to, newAddress.Name)),
		actions: []action{readdressCertificates(m), readdressFiles(m)},
		note: msg.Sprintf("Check first that the network link is up. If no other machine uses %s, give it back to this node (%s), and make that permanent. Then restart the kubelet, and skip this plan.",
			m.from, cmp.Or(back, "ip address add "+m.from+"/PREFIX dev DEVICE"))}
	if !m.external {
		p.actions = append(p.actions, readdressMember(m))
	}
	p.actions = append(p.actions, readdressConfigMaps(m))
	if behindNAT := !netip.MustParseAddr(m.from).IsPrivate() && back == ""; behindNAT {
		p.title = msg.Sprintf("Move the control plane of %s to its own address", m.node.name)
		p.note = msg.Sprintf("A node behind NAT cannot listen on its public address. If kubeadm init has never succeeded here, start over with the node's own address and --apiserver-cert-extra-sans=%s, and skip this plan.", m.from)
	}
	p.note = msg.Sentences(p.note, msg.Text("After the plan, replace the address in DNS, load balancers and firewalls, and in kubelet.conf and /etc/hosts of the nodes that it does not name."))
	if m.to == "" {
		p.blanks = []runbook.Blank{newAddress}
	}
	for _, n := range c.nodes {
		if onlyEtcd := n.service != nil && !n.pods.ControlPlane(); n != m.node && n.files != nil && !onlyEtcd {
			p.actions = append(p.actions, readdressClient{node: n, from: m.from, to: m.to})
		}
	}
	return p
}
