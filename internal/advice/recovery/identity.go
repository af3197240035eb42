package recovery

import (
	"crypto/x509"
	"net/netip"
	"slices"
	"strings"

	"coldplane/analyze/host"
	"coldplane/analyze/objects"
	"coldplane/analyze/pki"
	"coldplane/analyze/quorum"
	"coldplane/analyze/releases"
	"coldplane/analyze/vip"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/text/msg"
)

// This file predicts how a certificate that kubeadm issues differs from the old one, so that a plan can announce it.

const (
	kubeletClient     = pkiDir + "apiserver-kubelet-client.crt"
	kubeletClientUser = "kube-apiserver-kubelet-client"
	kubeletConf       = kubeDir + "kubelet.conf"
	mastersGroup      = "system:masters"
)

// credential returns the certificate in a file of issuedFiles or in kubelet.conf, or nil.
func (c *cluster) credential(n *node, file string) *x509.Certificate {
	if n.files == nil {
		return nil
	}
	if all := known(pki.Files.Get(c.engine.Ctx(n.files))); all != nil {
		for _, x := range all.Credentials {
			if issuedName(x.Source.Path) == file || x.Config != nil && x.Config.File.Origin == file {
				return x.Cert()
			}
		}
	}
	return nil
}

// groupsOf are those that kubeadm of a version puts into the certificate in a file.
func groupsOf(file string, v releases.Version) []string {
	switch {
	case file == kubeletConf:
		return []string{"system:nodes"}
	case file == superAdmin, !v.AtLeast(1, 29, 0) && (file == adminConf || file == kubeletClient):
		return []string{mastersGroup}
	case file == adminConf, file == kubeletClient && !bindsKubeletClient(v):
		return []string{defect.AdminsBinding}
	}
	return nil
}

// bindsKubeletClient reports a kubeadm that gives that certificate a binding in the place of a group (kubernetes/kubernetes#138957).
func bindsKubeletClient(v releases.Version) bool {
	firstPatch, backported := map[int]int{33: 12, 34: 8, 35: 5, 36: 1}[v.Minor]
	return v.Minor > 36 || backported && v.Patch >= firstPatch
}

// A subjectChange is what a plan announces of a certificate's subject, and the binding without which the new one has no rights.
type subjectChange struct {
	text    msg.Text
	binding string
}

// newSubject says how the subject in a file changes, and is zero if it does not. A renewal changes only kubeadm's own groups.
func (c *cluster) newSubject(n *node, file string, renewal bool) (change subjectChange) {
	old, version := c.credential(n, file), c.kubeadmVersion(n)
	if n.files == nil { // it is taken to be like the first
		like := c.first(func(o *node) bool { return o.files != nil && o.pods.ControlPlane() })
		if like == nil || file != kubeletClient && file != adminConf {
			return change
		}
		old, version = c.credential(like, file), c.kubeadmVersion(like)
	}
	groups, name := groupsOf(file, version), strings.ReplaceAll(issuedAs(file).subject, nodeName, n.name)
	if isNamed := n.files == nil || n.files.Named; !isNamed && old != nil && name != issuedAs(file).subject { // the input does not show the node's name
		name = old.Subject.CommonName
	}
	if version.IsZero() || old == nil {
		return subjectChange{binding: c.missingBinding(file, groups, version)}
	}
	ofKubeadm := slices.Contains(old.Subject.Organization, mastersGroup) || slices.Contains(old.Subject.Organization, defect.AdminsBinding)
	sameGroups := slices.Equal(old.Subject.Organization, groups) || strings.Contains(file, "etcd") // etcd knows no groups
	if renewal && (sameGroups || !ofKubeadm) || sameGroups && old.Subject.CommonName == name {
		return change
	}
	subject := "CN=" + name
	for _, group := range groups {
		subject += ",O=" + group
	}
	return subjectChange{msg.Sprintf("The subject of %s changes from %s to %s.", strings.TrimPrefix(file, kubeDir), old.Subject.String(), subject), c.missingBinding(file, groups, version)}
}

// missingBinding names the ClusterRoleBinding that gives a new certificate its rights, unless the cluster is known to have it.
func (c *cluster) missingBinding(file string, groups []string, v releases.Version) string {
	name := ""
	switch cluster, _ := releases.Parse(c.version(c.nodes[0])); {
	case file == kubeletClient && bindsKubeletClient(v):
		name = defect.KubeletClientBinding
	case slices.Contains(groups, defect.AdminsBinding) && !cluster.IsZero() && !cluster.AtLeast(1, 29, 0):
		name = defect.AdminsBinding
	}
	if set := known(objects.Any.Get(c.engine.Ctx(nil))); name == "" || set != nil && set.Has(set.Prefix()+"/clusterrolebindings/"+name) {
		return ""
	}
	return name
}

// addresses are those of a node, as far as the input shows them.
func (c *cluster) addresses(n *node) (all []string) {
	if address := n.flag(component.APIServer, "advertise-address", ""); address != "" {
		all = append(all, address)
	}
	if n.member != nil {
		all = append(all, addressIn(strings.Join(n.member.PeerURLs, ",")))
	}
	if c.objects != nil {
		if i := slices.IndexFunc(c.objects.List, func(o quorum.NodeObject) bool { return o.Name == n.name }); i >= 0 {
			all = append(all, c.objects.List[i].Addresses...)
		}
	}
	if n.files == nil {
		return all
	}
	virtual := known(vip.Addresses.Get(c.engine.Ctx(nil)))
	if list := known(host.Interfaces.Get(c.engine.Ctx(n.files))); list != nil {
		for _, device := range list.Items {
			for _, prefix := range device.Addresses {
				if address, _, _ := strings.Cut(prefix, "/"); addressIn(address) != "" && !ofPods.MatchString(device.Name) && !slices.Contains(virtual, address) {
					all = append(all, address)
				}
			}
		}
	}
	return all
}

// isOf reports that a host name or an address is a node's.
func (c *cluster) isOf(name string, n *node) bool {
	short := func(s string) string {
		if addressIn(s) == "" {
			s, _, _ = strings.Cut(s, ".")
		}
		return s
	}
	return name != "" && (short(name) == short(n.name) || slices.Contains(c.addresses(n), name))
}

// isCopied reports a certificate with SANs of which none is the node's own. It was made for another machine.
func (c *cluster) isCopied(n *node, file string) bool {
	names := pki.Names(c.credential(n, file))
	return len(names) > 0 && len(c.addresses(n)) > 0 && !slices.ContainsFunc(names, func(name string) bool { return c.isOf(name, n) })
}

// sharedSANs are the names that were added by hand to the API server's certificate on other nodes, and that belong to no node.
func (c *cluster) sharedSANs(n *node) (shared []string) {
	for _, other := range c.filter(func(o *node) bool { return o != n && !c.isCopied(o, servingCertificate) }) {
		for _, name := range pki.Names(c.credential(other, servingCertificate)) {
			if !c.isGenerated(n, name) && c.first(func(o *node) bool { return c.isOf(name, o) }) == nil && !slices.Contains(shared, name) {
				shared = append(shared, name)
			}
		}
	}
	return shared
}

// isGenerated reports a name that kubeadm gives a node's certificates without being asked.
func (c *cluster) isGenerated(n *node, name string) bool {
	return c.certifies(n, component.APIServer, name) || c.certifies(n, component.Etcd, name)
}

// isServiceAddress reports the address of the Service kubernetes.
func (c *cluster) isServiceAddress(name string) bool {
	if c.config == nil {
		return false
	}
	address, err := netip.ParseAddr(name)
	return err == nil && slices.ContainsFunc(strings.Split(c.config.Networking.ServiceSubnet, ","), func(text string) bool {
		subnet, err := netip.ParsePrefix(text)
		return err == nil && subnet.Contains(address)
	})
}
