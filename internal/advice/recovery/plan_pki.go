package recovery

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/pki"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/podfiles"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// signs reports whether kubeadm can sign with a CA on a node: its key is there, or nothing shows
// that it is not, and no finding doubts the CA.
func (c *cluster) signs(n *node, ca string) bool {
	if len(c.findings(reason.CAExpired, reason.CADiffers, reason.ClockWrong)) > 0 {
		return false
	}
	if c.config != nil && path.Clean(c.config.CertificatesDir) != path.Clean(c.certificatesDir()) {
		return false
	}
	if n.files == nil || n.pasted {
		return true
	}
	creds := known(pki.Files.Get(c.engine.Ctx(n.files)))
	return creds != nil && !slices.Contains([]pki.KeyState{pki.KeyAbsent, pki.KeyEncrypted, pki.KeyUseless}, creds.CAKey(pkiDir+ca+".key").State)
}

// lacksCAKeyEvidence reports a node's files from which all private keys were left out.
func (c *cluster) lacksCAKeyEvidence(n *node) bool {
	if n.files == nil || n.pasted {
		return false
	}
	creds := known(pki.Files.Get(c.engine.Ctx(n.files)))
	return creds != nil && creds.CAKey(pkiDir+"ca.key").State == pki.KeyUnknown
}

// renewable reports whether renewing a node's certificates covers a finding.
func (c *cluster) renewable(f *report.Finding) bool {
	n := c.where(f)
	if asOf := c.report.AsOf; f.Reason == reason.CertificateExpired && asOf != nil && f.Args.Expires.After(*asOf) {
		return false // not yet valid: the clock is wrong
	}
	x, ok := issuedFiles[issuedName(f.Args.Path)]
	return n != nil && ok && c.signs(n, x.ca)
}

func ofKubelet(f *report.Finding) bool {
	if f.Reason == reason.CertificateExpired && f.Args.Path == "" {
		return f.Component == component.Kubelet || strings.HasPrefix(f.Subject, "kubelet-client")
	}
	return f.Args.Path == kubeDir+"kubelet.conf" || strings.HasPrefix(f.Args.Path, kubeletPKI+"/kubelet-client") || f.Reason == reason.KubeletCredentialBroken
}

// loadedByComponent reports a finding about a credential of the kubelet, etcd or the control plane.
func loadedByComponent(f *report.Finding) bool {
	return ofKubelet(f) || issuedFiles[issuedName(f.Args.Path)].user != ""
}

// renewCertificates renews on all nodes before it restarts any, because etcd has no quorum until
// most members have a valid certificate.
func renewCertificates(c *cluster, root *report.Finding) *plan {
	if c.Rancher() {
		return renewOnRancher(c, root)
	}
	if n := c.where(root); n != nil && n.pasted && (root.Args.Path == "" || loadedByComponent(root) || !c.renewable(root)) {
		return renewPasted(c, n, root)
	}
	if !c.renewable(root) && !ofKubelet(root) {
		return nil
	}
	p := &plan{}
	due, kubelets := map[*node]bool{}, map[*node]bool{}
	for _, f := range c.findings(append(expiry, reason.KubeletCredentialBroken)...) {
		switch n := c.where(f); {
		case c.renewable(f):
			due[n] = true
		case n != nil && c.Kubeadm && ofKubelet(f) && f.Kind == report.Fault && n.pods.ControlPlane() && c.signs(n, "ca"):
			kubelets[n] = true
		default:
			continue
		}
		p.fixes = append(p.fixes, f)
	}
	if len(due) == 0 {
		return nil
	}
	if !slices.ContainsFunc(p.fixes, loadedByComponent) { // such as admin.conf alone, which is no reason to restart etcd
		for _, n := range c.filter(func(n *node) bool { return due[n] }) {
			var files []string
			for _, f := range p.fixes {
				if file := issuedName(f.Args.Path); c.where(f) == n && !slices.Contains(files, file) {
					files = append(files, file)
				}
			}
			p.renewUnused(n, files)
		}
		p.title = msg.Sprintf("Renew %s on %s", strings.TrimPrefix(issuedName(root.Args.Path), kubeDir), names(c.filter(func(n *node) bool { return due[n] })))
		return p
	}
	// Certificates that were issued together expire together, also on nodes that were not collected.
	nodes := slices.DeleteFunc(c.controlPlanes(), func(n *node) bool { return !due[n] && n.files != nil })
	for _, n := range nodes {
		p.actions = append(p.actions, renew{n})
	}
	for _, n := range nodes {
		if kubelets[n] { // it would not start again
			p.actions = append(p.actions, reissueKubelet{n})
		}
		// kube-apiserver also has a certificate in memory that only a restart renews.
		p.actions = append(p.actions, restart{n, c.podsOf(n), kubeconfigs})
	}
	for _, n := range nodes {
		if kubelets[n] {
			p.actions = append(p.actions, rotateKubelet{n})
		}
	}
	p.title = msg.Sprintf("Renew the certificates on %s and restart the control plane", names(nodes))
	if c.clockJumped(root) {
		p.title = msg.Sprintf("Check the clock. If the date is right, renew the certificates on %s and restart the control plane", names(nodes))
		p.note = msg.Sprintf("The node's clock is not synchronized, and gives %s as the day of its boot, long after its last write. If that is wrong, set the clock and renew nothing: the new certificates would not be valid yet.",
			c.where(root).health.Booted.UTC().Format(time.DateOnly))
	}
	return p
}

// renewUnused renews files that no component reads. Another static pod, such as kube-vip, may read them.
func (p *plan) renewUnused(n *node, files []string) {
	p.actions = append(p.actions, renewUnused{n, files})
	if len(podfiles.Users(n.pods, files...)) > 0 {
		p.actions = append(p.actions, restart{n, nil, files})
	}
}

// podsOf are the static pods of a node, or those that kubeadm writes if it was not collected.
func (c *cluster) podsOf(n *node) []report.ComponentName {
	if own := n.components(); len(own) > 0 {
		return own
	}
	return slices.Clone(podOrder)
}

// reissueFiles replaces the broken certificates and kubeconfigs that kubeadm issues.
func reissueFiles(c *cluster, root *report.Finding) *plan {
	if n := c.where(root); n != nil && n.pasted {
		return addPastedSAN(c, n, root)
	}
	p := &plan{}
	var files []reissue
	for _, f := range c.findings(badFile...) {
		n, file := c.where(f), issuedName(f.Args.Path)
		if d, _ := f.Defect.(defect.MissingSANs); d.OldService { // the other Services have old addresses too
			return nil
		}
		if _, lost := f.Defect.(defect.FileLost); !lost && (defect.OfNeed(f.Defect) || f.Reason == reason.FileUnreadable) {
			continue // a new file would be as unreadable as this one
		}
		if name, ok := strings.CutSuffix(file, ".key"); ok {
			file = name + ".crt"
		}
		x, ok := issuedFiles[file]
		if !ok || n == nil || !c.signs(n, x.ca) || x.user != "" && n.pod(x.user) == nil {
			continue
		}
		i := slices.IndexFunc(files, func(r reissue) bool { return r.node == n && r.file == file })
		if i < 0 {
			i, files = len(files), append(files, reissue{node: n, file: file})
		}
		for _, name := range missingSANs(f) {
			files[i].required = union(files[i].required, []string{name})
			if c.certifies(n, x.user, name) {
				continue
			}
			if x.user != component.APIServer || name == "" {
				return nil
			}
			files[i].names = union(files[i].names, []string{name})
		}
		if p.fixes = append(p.fixes, f); f == root {
			p.title = msg.Sprintf("Issue a new %s on %s", strings.TrimPrefix(file, kubeDir), n.name)
		}
	}
	if p.title == "" {
		return nil
	}
	var added []string
	for _, r := range files {
		p.actions, added = append(p.actions, r), append(added, r.names...)
	}
	for _, n := range c.nodes {
		users := slices.DeleteFunc(n.components(), func(user report.ComponentName) bool {
			return !slices.ContainsFunc(files, func(r reissue) bool { return r.node == n && issuedFiles[r.file].user == user })
		})
		var changed []string
		for _, r := range files {
			if r.node == n {
				changed = append(changed, r.file)
			}
		}
		if len(users) > 0 || len(podfiles.Users(n.pods, changed...)) > 0 {
			p.actions = append(p.actions, restart{n, users, changed})
		}
	}
	if slices.Sort(added); len(added) > 0 {
		p.actions = append(p.actions, storeConfig{files[0].node, configEdit{names: slices.Compact(added)}})
	}
	return p
}

// missingSANs are the names that a finding says a certificate lacks. One that it does not tell is "".
func missingSANs(f *report.Finding) []string {
	if f.Reason != reason.CertificateNameMismatch {
		return nil
	}
	if d, _ := f.Defect.(defect.MissingSANs); d.Names != nil {
		return d.Names
	}
	return []string{f.Args.Address}
}

// certifies reports whether kubeadm by itself puts a name into the certificates of a node's etcd or API server.
func (c *cluster) certifies(n *node, of report.ComponentName, name string) bool {
	own := []string{n.name}
	if pod := n.pod(component.APIServer); pod != nil {
		f, _ := pod.Flag("advertise-address")
		own = append(own, f.Value)
	}
	if of == component.Etcd {
		own = append(own, "localhost", "127.0.0.1", "::1")
		if c.config != nil && c.config.Etcd.Local != nil {
			own = slices.Concat(own, c.config.Etcd.Local.ServerCertSANs, c.config.Etcd.Local.PeerCertSANs)
		}
		return name != "" && slices.Contains(own, name)
	}
	if c.config != nil {
		endpoint, _, _ := strings.Cut(c.config.ControlPlaneEndpoint, ":")
		own = append(append(own, endpoint), c.config.APIServer.CertSANs...)
	}
	ofService := name == "kubernetes" || name == "kubernetes.default" || strings.HasPrefix(name, "kubernetes.default.") || c.isServiceAddress(name)
	return name != "" && (ofService || slices.Contains(own, name))
}

// restartStale restarts processes that hold credentials or objects from before a renewal or a restore.
func restartStale(c *cluster, root *report.Finding) *plan {
	p := &plan{fixes: c.findings(root.Reason)}
	nodes := c.filter(func(n *node) bool {
		return slices.ContainsFunc(p.fixes, func(f *report.Finding) bool { return c.where(f) == n }) && (n.pods.ControlPlane() || n.pasted || !c.Kubeadm)
	})
	if len(nodes) == 0 {
		return nil
	}
	for _, n := range nodes {
		p.actions = append(p.actions, restart{n, c.podsOf(n), kubeconfigs})
	}
	p.title = msg.Sprintf("Restart the control plane on %s", names(nodes))
	return p
}
