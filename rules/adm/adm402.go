package adm

import (
	"fmt"
	"slices"

	certificatesv1 "k8s.io/api/certificates/v1"
	rbacv1 "k8s.io/api/rbac/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/podfiles"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "ADM402", Name: "kubeadm-rbac-missing", Scope: analyze.PerCluster,
	Severities: []report.Severity{report.High, report.Medium, report.Low},
	Component:  component.RBAC, Reason: reason.BindingMissing,
	Latent: true, Kubeadm: true,
	Doc: analyze.Doc{
		Title: "A ClusterRoleBinding that kubeadm creates is missing",
		Why: "Since 1.29, admin.conf belongs to the group kubeadm:cluster-admins, which has no permissions without its ClusterRoleBinding. Only super-admin.conf " +
			"bypasses RBAC. Without the bindings for the bootstrap groups, new nodes cannot join and kubelets cannot renew their client certificates, which then " +
			"expire.",
		Fix: "Create the missing binding again. If admin.conf has lost its permissions, use super-admin.conf.",
		Links: []string{
			"https://kubernetes.io/docs/reference/setup-tools/kubeadm/implementation-details/",
			"https://github.com/kubernetes/kubernetes/blob/master/cmd/kubeadm/app/constants/constants.go",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{objects.Any},
	Wants:    []analyze.Need{kubeconfig.Files, running.Config, staticpod.Manifests},
	Run:      bootstrapRBAC,
	Fallback: &analyze.Fallback{Needs: []analyze.Need{logs.OnNode, staticpod.Manifests}, Run: leadersDenied},
})

// leadersDenied reports the scheduler's and controller manager's denials when the RBAC objects are not known.
func leadersDenied(p *analyze.Pass) error {
	if _, _, off := withoutAuthorizer(p, "RBAC"); off {
		return nil // ADM405
	}
	for _, d := range denials(p) {
		if isLeader(d.user) && d.lasting() {
			f := unresolved(d)
			f.Subject, f.Severity, f.Defect = "roles of the control plane", report.High, defect.DefaultsChanged
			f.Kind, f.Component, f.Reason = report.Fault, component.RBAC, reason.Forbidden
			p.Report(f)
		}
	}
	return nil
}

// Names of cmd/kubeadm/app/constants.
const (
	adminsBinding  = defect.AdminsBinding
	renewBinding   = "kubeadm:node-autoapprove-certificate-rotation"
	approveBinding = "kubeadm:node-autoapprove-bootstrap"
	joinBinding    = "kubeadm:kubelet-bootstrap"
	builtinBinding = "cluster-admin" // the API server makes it at every start
)

func bootstrapRBAC(p *analyze.Pass) error {
	set, _ := objects.Any.In(p)
	cfg, err := running.Config.Try(p, nil)
	if err != nil && set.Exported() {
		p.UnknownErr(bundle.KindKubeadmConfig, nil, err)
		return nil
	}
	if err != nil {
		return p.NotApplicable("no kubeadm-config, so this does not appear to be a kubeadm cluster")
	}
	l := set.ClusterRoleBindings()
	have := func(name string) bool {
		return slices.ContainsFunc(l.Items, func(o objects.Object[rbacv1.ClusterRoleBinding]) bool { return o.Value.Name == name })
	}
	if !l.Complete() || !have(builtinBinding) {
		p.Unknown(bundle.KindStore, nil, bundle.NotCollected, "the input lacks the API server's default role bindings, so missing bindings cannot be identified")
		return nil
	}
	place := analyze.Context(set.Origin().AtKey(set.Prefix()+"/clusterrolebindings/", 0), fmt.Sprintf("%d ClusterRoleBindings", len(l.Items)))
	say := func(name string, sev report.Severity, message msg.Text, ev ...analyze.Evidence) {
		f := analyze.Finding{Subject: "ClusterRoleBinding " + name, Severity: sev, Text: message, Evidence: append(ev, place),
			Component: component.RBAC, Reason: reason.Forbidden, Args: rbacName{kind: clusterRoleBinding, name: name}.args()}
		if _, known := defect.KubeadmBindings[name]; known {
			f.Defect = defect.BindingLost{Name: name}
		}
		if address, holder, ok := virtualIPOnAdmin(p); ok && name == adminsBinding {
			f.Args.Address, f.Evidence = address, append(f.Evidence, holder)
			f.Text = msg.Sentences(f.Text, msg.Text("kube-vip uses that file, and cannot hold the virtual IP without permissions."))
		}
		if sev == report.High { // somebody is locked out now
			f.Kind = report.Fault
		}
		p.Report(f)
	}
	if !have(adminsBinding) {
		if n, ev, ok := adminOf(p); ok {
			say(adminsBinding, report.High, msg.Sprintf("ClusterRoleBinding %s does not exist, so admin.conf has no permissions. admin.conf on %s belongs to the group %s.", adminsBinding, n.Name, adminsBinding), ev)
		}
	}
	config := analyze.Context(cfg.Ref("/kubernetesVersion"), "kubernetesVersion: "+cfg.KubernetesVersion)
	sev, waiting := report.Low, msg.Text("") // nobody needs them yet
	evidence := []analyze.Evidence{config}
	if o := pendingKubelet(set); o != nil {
		sev, waiting = report.High, msg.Sprintf("CertificateSigningRequest %s is waiting for approval.", o.Value.Name)
		evidence = append([]analyze.Evidence{analyze.See(o.Ref, o.Value.Spec.SignerName+", not approved")}, evidence...)
	}
	if !have(renewBinding) {
		say(renewBinding, sev, msg.Sentences(msg.Sprintf("ClusterRoleBinding %s does not exist. Kubelet client certificates will expire because their renewal requests are not approved.", renewBinding), waiting), evidence...)
	}
	if sev == report.High {
		sev = report.Medium
	}
	for _, name := range []string{approveBinding, joinBinding} {
		if !have(name) {
			say(name, sev, msg.Sprintf("ClusterRoleBinding %s does not exist. New nodes cannot join with a bootstrap token.", name), config)
		}
	}
	if v, ok := releases.Parse(cfg.KubernetesVersion); ok && v.Minor >= 37 && !have("kubeadm:apiserver-kubelet-client") {
		say("kubeadm:apiserver-kubelet-client", report.Medium, msg.Text("ClusterRoleBinding kubeadm:apiserver-kubelet-client does not exist. With a client certificate from kubeadm 1.37, kube-apiserver cannot read logs or run commands through the kubelets."), config)
	}
	return nil
}

// pendingKubelet is a kubelet's request for a client certificate that nobody
// approved or denied, or nil.
func pendingKubelet(s *objects.Set) *objects.Object[certificatesv1.CertificateSigningRequest] {
	for _, o := range s.CSRs().Items {
		if o.Value.Spec.SignerName == certificatesv1.KubeAPIServerClientKubeletSignerName && len(o.Value.Status.Conditions) == 0 {
			return &o
		}
	}
	return nil
}

// adminOf is a node whose admin.conf needs the binding.
func adminOf(p *analyze.Pass) (*bundle.Node, analyze.Evidence, bool) {
	for _, n := range p.All() {
		files, err := kubeconfig.Files.Try(p, n)
		if err != nil {
			continue
		}
		c := files.Role(kubeconfig.Admin)
		if c == nil {
			continue
		}
		for _, b := range c.Cert.PEM.Blocks {
			if b.Cert != nil && slices.Contains(b.Cert.Subject.Organization, adminsBinding) {
				return n, analyze.See(c.Cert.Ref, fmt.Sprintf("subject %q", b.Cert.Subject.String())), true
			}
		}
	}
	return nil, analyze.Evidence{}, false
}

// virtualIPOnAdmin returns the control plane endpoint if kube-vip holds it with admin.conf, on every node that runs it.
func virtualIPOnAdmin(p *analyze.Pass) (address string, holder analyze.Evidence, ok bool) {
	for _, n := range p.All() {
		d, err := staticpod.Manifests.Try(p, n)
		files, filesErr := kubeconfig.Files.Try(p, n)
		if err != nil || filesErr != nil {
			continue
		}
		for _, pod := range d.Pods() {
			if pod.Name != "kube-vip" {
				continue
			}
			admin, used := files.Role(kubeconfig.Admin), podfiles.Kubeconfigs(pod)
			if admin == nil || admin.Server == nil || len(used) != 1 || used[0].File != admin.File.Origin {
				return "", holder, false
			}
			address, holder = admin.Server.Host, analyze.Context(used[0].See.Ref, used[0].See.Excerpt)
		}
	}
	return address, holder, address != ""
}
