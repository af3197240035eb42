package pki

import (
	"path"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	creds "coldplane/analyze/pki"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/podfiles"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "PKI304", Name: "static-pod-uses-admin-kubeconfig", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Medium},
	Component:  component.Endpoint, Reason: reason.VIPCredential,
	Doc: analyze.Doc{
		Title: "The VIP provider depends on an administrator's kubeconfig",
		Why: "A static pod that uses admin.conf or super-admin.conf stops working when that certificate expires, and the virtual IP goes down with " +
			"it. super-admin.conf bypasses RBAC and exists only on the first control plane node. It is meant only for kubeadm init, because since " +
			"1.29 admin.conf has no permissions until its ClusterRoleBinding is created.",
		Fix: "Give the pod its own kubeconfig with only the permissions that it needs, such as Leases in kube-system. Renew it with the other certificates. Until " +
			"then, use admin.conf instead of super-admin.conf, and change one node at a time.",
		Links: []string{"https://github.com/kube-vip/kube-vip/issues/684", "https://github.com/kube-vip/kube-vip/issues/938"}, Since: "v0.1",
	},
	Needs: []analyze.Need{staticpod.Manifests},
	Wants: []analyze.Need{kubeconfig.Files, creds.Files},
	Run:   podKubeconfig,
})

func podKubeconfig(p *analyze.Pass) error {
	d, _ := staticpod.Manifests.In(p)
	k, okFiles := kubeconfig.Files.In(p)
	n, _ := creds.Files.In(p)
	pods := 0
	for _, pod := range d.Pods() {
		if pod.Component() != "" {
			continue
		}
		for _, u := range podfiles.Kubeconfigs(pod) {
			pods++
			if !okFiles {
				p.Unknown(bundle.KindKubeconfig, p.Node(), bundle.NotCollected, u.File)
				continue
			}
			onePod(p, pod, u, k, n)
		}
	}
	if pods == 0 {
		return p.NotApplicable("no static pod outside the control plane uses a kubeconfig from /etc/kubernetes")
	}
	return nil
}

func onePod(p *analyze.Pass, pod *staticpod.Pod, u podfiles.Kubeconfig, k *kubeconfig.Node, n *creds.Node) {
	file, see := u.File, u.See
	base := path.Base(file)
	subject := "static pod " + pod.Name
	if _, err := p.Node().Stat(file); bundle.IsAbsent(err) {
		why := msg.Text("")
		if base == "super-admin.conf" {
			why = msg.Text("kubeadm creates this file only on the first control plane node.")
		}
		p.Report(analyze.Finding{Subject: subject, Severity: report.High, Evidence: []analyze.Evidence{see},
			Text: msg.Sentences(msg.Sprintf("Static pod %s mounts %s, which does not exist.", pod.Name, file), why)})
		return
	}
	var cred *creds.Credential
	if n != nil {
		for _, c := range n.Credentials {
			if c.Config != nil && c.Config.File.Origin == file {
				cred = c
			}
		}
	}
	ev := []analyze.Evidence{see}
	if cred != nil && cred.Cert() != nil {
		ev = append(ev, analyze.Expect(cred.Ref(), lifetime(cred.Leaf)))
		now, ok := asOf(p, p.Node())
		if ok && now.After(cred.Cert().NotAfter) {
			p.Report(analyze.Finding{Subject: subject, Severity: report.High, Evidence: ev, ObservedAt: cred.Cert().NotAfter,
				Text: invalid(msg.Sprintf("The certificate of static pod %s in %s", pod.Name, file), cred.Cert(), now)})
			return
		}
	}
	c := k.Get(file)
	if c == nil || c.Role != kubeconfig.Admin && c.Role != kubeconfig.SuperAdmin {
		return
	}
	what := msg.Text("This is a cluster administrator's credential.")
	if c.Role == kubeconfig.SuperAdmin {
		what = msg.Text("This credential bypasses RBAC, and kubeadm creates it only on the first control plane node.")
	}
	p.Report(analyze.Finding{Subject: subject, Severity: report.Medium, Kind: report.Risk, Reason: reason.VIPUsesAdminKubeconfig, Evidence: ev,
		Text: msg.Sentences(msg.Sprintf("Static pod %s permanently uses %s.", pod.Name, base), what)})
}
