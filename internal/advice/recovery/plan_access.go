package recovery

import (
	"path"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var notInName = lazyregexp.New(`[^a-z0-9]+`)

// key returns what the bundle says of a private key that it leaves out, or nil.
func (c *cluster) key(n *node, file string) *pki.KeyRecord {
	if keys := known(pki.KeyIndex.Get(c.engine.Ctx(n.files))); keys != nil {
		if i := slices.IndexFunc(keys.Records, func(r pki.KeyRecord) bool { return r.Path == file && r.User == "" && !r.Broken }); i >= 0 {
			return &keys.Records[i]
		}
	}
	return nil
}

// restoreAccess gives a file to the user of the component that needs it. If that user is a pod's
// and owns none of its files, the pod runs as root again instead.
func restoreAccess(c *cluster, n *node, d defect.Forbidden) *plan {
	pod, owner := n.pod(d.By), "0"
	dataDir := d.By == component.Etcd && d.Path == n.dataDir()
	stat, err := n.files.Stat(d.Path)
	switch {
	case d.User != nil && pod != nil && !ownsAny(n, pod, d.User.Value):
		at := strings.TrimSuffix(d.User.Ref.Pointer, "runAsUser")
		fields := []field{{at + "runAsUser", nil}}
		if strings.Contains(n.read(pod.File().Origin), "runAsNonRoot") {
			fields = append(fields, field{at + "runAsNonRoot", nil})
		}
		return changingPod(n, pod, msg.Sprintf("Remove runAsUser from the pod of %s", d.By), msg.Text("It then runs as root, who owns its files."), fields...)
	case d.User != nil && (!dataDir && (pod == nil || defect.Shared(d.Path)) || !plain.MatchString(d.User.Value)): // others may need the file too
		return nil
	case d.User != nil:
		owner = d.User.Value
	case pod == nil || !dropsCapabilities(pod) || err == nil && stat.UID == 0 && stat.Mode&0o400 != 0: // root is not kept out by this file's owner
		return nil
	}
	a := setOwner{node: n, path: d.Path, owner: owner, mode: "u+rwX", recursive: dataDir}
	if owner == "0" {
		a.owner = "0:0"
	}
	if _, isCertificate := n.certificate(d.Path); isCertificate { // it is public, and programs of other users may read it
		a.mode += ",go+r"
	}
	return &plan{title: msg.Sprintf("Give %s back its owner and mode", d.Path), actions: []action{a, c.restartOf(n, d.By)}}
}

// certificate returns a file that holds certificates and no key.
func (n *node) certificate(file string) (string, bool) {
	text := n.read(file)
	return text, strings.Contains(text, "BEGIN CERTIFICATE") && strings.Count(text, "BEGIN ") == strings.Count(text, "BEGIN CERTIFICATE") && showable(text)
}

// restartOf starts a component that has been failing, whether it is a pod or a service.
func (c *cluster) restartOf(n *node, name report.ComponentName) action {
	if n.pod(name) == nil {
		return startService{n, name}
	}
	return restart{node: n, components: []report.ComponentName{name}}
}

func ownsAny(n *node, pod *staticpod.Pod, uid string) bool {
	return slices.ContainsFunc(pod.Files(), func(u staticpod.FileUse) bool {
		f, err := n.files.Stat(u.Mount.HostPath)
		return err == nil && strconv.Itoa(f.UID) == uid
	})
}

func dropsCapabilities(pod *staticpod.Pod) bool {
	s := pod.Spec.Containers[pod.Main()].SecurityContext
	return s != nil && s.Capabilities != nil && len(s.Capabilities.Drop) > 0
}

// restoreFile brings back a file that kubeadm cannot issue again: from what the node itself still has, or from the other nodes.
func restoreFile(c *cluster, n *node, d defect.FileLost) *plan {
	p := &plan{title: msg.Sprintf("Restore %s on %s", d.Path, n.name)}
	_, issued := issuedFiles[strings.TrimSuffix(d.Path, ".key")+".crt"]
	_, alsoIssued := issuedFiles[d.Path]
	switch from := c.agreeing(n, d.Path); {
	case issued || alsoIssued:
		return nil
	case d.Path == pkiDir+"ca.crt" && strings.Contains(n.read(c.Admin), "certificate-authority-data"):
		p.actions = []action{extractCA{n}}
	case d.Path == pkiDir+"sa.pub" && c.key(n, pkiDir+"sa.key") != nil && (len(from) == 0 || strings.Count(from[0].read(d.Path), "BEGIN ") == 1):
		p.actions = []action{derivePublicKey{n, pkiDir + "sa.key", d.Path}}
	case len(from) > 0 && (defect.Shared(d.Path) || len(from) > 1): // two that agree show that it is not a node's own
		p.actions = []action{copyFiles{n, from[0], []string{d.Path}}}
	default:
		return nil
	}
	if d.Directory { // a container has it mounted as one
		return recreating(p, n)
	}
	return p
}

// restoreCA replaces a ca.crt that was overwritten. All that has read it since must read it again.
func restoreCA(c *cluster, n *node, _ defect.CAOverwritten) *plan {
	if !c.Kubeadm {
		return nil
	}
	readers := slices.DeleteFunc(n.components(), func(name report.ComponentName) bool { return name == component.Etcd })
	fixes := slices.DeleteFunc(c.findings(reason.CADiffers, reason.CertificateUntrusted), func(f *report.Finding) bool {
		return !slices.ContainsFunc(f.Evidence, func(e report.Evidence) bool {
			return e.Node == n.files.Name && strings.HasSuffix(e.Path, pkiDir[1:]+"ca.crt")
		})
	})
	return &plan{title: msg.Sprintf("Restore %s on %s", pkiDir+"ca.crt", n.name), fixes: fixes, actions: []action{extractCA{n}, restart{node: n, components: readers}}}
}

// agreeing are the other nodes that have a file, if it is the same on all of them.
func (c *cluster) agreeing(n *node, file string) (nodes []*node) {
	var contents []string
	for _, o := range c.nodes {
		if o == n || o.files == nil {
			continue
		}
		content := o.read(file)
		if k := c.key(o, file); k != nil {
			content = k.SPKI
		} else if path.Ext(file) == ".key" {
			continue
		}
		if content != "" {
			nodes, contents = append(nodes, o), append(contents, content)
		}
	}
	if len(slices.Compact(contents)) > 1 {
		return nil
	}
	return nodes
}

// alignKey gives a node the service account key of the majority. A single node accepts its own key besides the old one.
func alignKey(c *cluster, n *node, d defect.StrayKey) *plan {
	users := slices.DeleteFunc(n.components(), func(c report.ComponentName) bool { return c != component.APIServer && c != component.ControllerManager })
	from := c.agreeing(n, d.Private)
	switch {
	case len(users) == 0:
		return nil
	case len(c.controlPlanes()) == 1:
		return &plan{title: msg.Sprintf("Let kube-apiserver accept the key in %s", d.Private), actions: []action{derivePublicKey{n, d.Private, d.Public}, restart{node: n, components: users}}}
	case len(from) < 2 || 2*len(from) <= len(c.controlPlanes()) || !slices.Equal(from, c.agreeing(n, d.Public)):
		return nil
	}
	return &plan{title: msg.Sprintf("Copy the service account key of %s to %s", names(from), n.name),
		loses:   msg.Sprintf("Tokens that %s has signed with its own key become invalid. Restart the pods that hold one.", n.name),
		actions: []action{copyFiles{n, from[0], []string{d.Private, d.Public}}, restart{node: n, components: users}}}
}
