package pki

import (
	"errors"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/kubeconfig"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/objects"
	creds "coldplane/analyze/pki"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// verifies reports whether a CA file accepts a node's certificate of a role. known is false unless both can be read.
func verifies(ca *creds.CA, n *creds.Node, role creds.Role) (c *creds.Credential, accepts, known bool) {
	all := n.ByRole(role)
	if ca == nil || len(ca.Certs()) == 0 || len(all) == 0 || all[0].Cert() == nil {
		return nil, false, false
	}
	return all[0], creds.Verify(all[0].Cert(), creds.Certs(all[0].Rest), ca.Certs()).OK, true
}

// rejectedByWorker reports a worker whose kubelet trusts an API server as a server, and rejects it as a client.
// A certificate that the API server's own kubelet rejects too is the fault itself.
func rejectedByWorker(p *analyze.Pass, cl *creds.Cluster, worker *creds.Node) {
	ca := worker.CA(creds.KubeletsCA)
	if ca == nil || ca.Use.Ref.IsZero() {
		return
	}
	for _, server := range cl.Nodes {
		client, accepted, known := verifies(ca, server, creds.APIServerKubelet)
		_, acceptedAtHome, _ := verifies(server.CA(creds.KubeletsCA), server, creds.APIServerKubelet)
		if !known || accepted || !acceptedAtHome || !isWorkerOf(worker, server) {
			continue
		}
		f := analyze.Finding{Node: worker.Node, Subject: "client CA", Severity: harmOfWorker(p), Args: report.Args{Path: ca.Source.Path},
			Text: msg.Sentences(msg.Sprintf("The kubelet rejects kube-apiserver, whose client certificate is not signed by the CA in its clientCAFile %s.", ca.Source.Path),
				msg.Text("kubectl logs, exec and port-forward fail for this node.")),
			Evidence: []analyze.Evidence{analyze.See(ca.Use.Ref, ca.Use.Flag), analyze.Expect(client.Ref(), "issuer "+client.Cert().Issuer.String())},
			Defect:   defect.Misconfigured{Edit: msg.Sprintf("Set clientCAFile in %s to a file with the cluster's CA, and restart the kubelet.", ca.Use.Ref.Origin)}}
		if hits := rejections(p, worker, client); len(hits) > 0 {
			f.Grounds, f.ObservedAt, f.Evidence = report.GroundsNamed, hits[0].Time, append(f.Evidence, hits[len(hits)-1].See())
		}
		p.Report(f)
		return
	}
}

// rejections are the lines in which a node's kubelet rejects a certificate, which it names by its serial number.
func rejections(p *analyze.Pass, n *creds.Node, c *creds.Credential) []logs.At {
	l, err := logs.OnNode.Try(p, n.Node)
	if err != nil {
		return nil
	}
	return slices.DeleteFunc(l.Events(signature.Kubelet, reason.CertificateUntrusted), func(at logs.At) bool {
		return !strings.Contains(at.Excerpt(), "SN="+c.Cert().SerialNumber.String()+",")
	})
}

// harmOfWorker is high only for a cluster's one worker. The trouble of one among several is its own.
func harmOfWorker(p *analyze.Pass) report.Severity {
	set, err := objects.Any.Try(p, nil)
	if err == nil && len(slices.DeleteFunc(slices.Clone(set.Nodes().Items), func(o objects.Object[corev1.Node]) bool { return objects.IsControlPlane(o.Value) })) == 1 {
		return report.High
	}
	return report.Medium
}

// kubeletRejected reports a kubelet whose serving certificate fails an API server's --kubelet-certificate-authority.
// The cluster's checks cover a certificate in the files of the API server's own node.
func kubeletRejected(p *analyze.Pass, cl *creds.Cluster, n *creds.Node) {
	i := slices.IndexFunc(cl.Nodes, func(o *creds.Node) bool {
		return o.CA(creds.KubeletCA) != nil && !o.CA(creds.KubeletCA).Use.Ref.IsZero() && (o == n || isWorkerOf(n, o))
	})
	cfg, err := kubelet.File.Try(p, n.Node)
	if i < 0 {
		return
	} else if err != nil {
		if !bundle.IsAbsent(err) {
			p.UnknownErr(bundle.KindPKI, n.Node, err)
		}
		return
	}
	ca, setting := cl.Nodes[i].CA(creds.KubeletCA), cfg.Ref("/serverTLSBootstrap")
	f := analyze.Finding{Node: n.Node, Subject: "serving certificate", Severity: report.High, Reason: reason.TLSHandshakeFailed}
	switch c, accepted, known := verifies(ca, n, creds.KubeletServing); {
	case known && !accepted && cl.Nodes[i] != n:
		f.Text = msg.Sprintf("kube-apiserver rejects the kubelet's serving certificate %s, which is not signed by the CA in --kubelet-certificate-authority.", c.Name())
		f.Evidence = []analyze.Evidence{analyze.See(c.Ref(), "issuer "+c.Cert().Issuer.String())}
		f.Defect = defect.Misconfigured{Edit: msg.Sprintf("Set serverTLSBootstrap: true in %s and in the ConfigMap kubelet-config. Restart the kubelet, and approve its certificate signing request.", setting.Origin)}
	case cfg.ServerTLSBootstrap && stillSelfSigned(p, n, setting.Origin):
		f.Text = msg.Text("kube-apiserver rejects the kubelet's self-signed certificate, because the kubelet has not been restarted since serverTLSBootstrap was set.")
		f.Args.Flag, f.Confidence, f.Evidence = "serverTLSBootstrap", report.Probable, []analyze.Evidence{analyze.See(setting, "serverTLSBootstrap: true")}
		f.Defect = defect.Misconfigured{Edit: msg.Text("Restart the kubelet, and approve its certificate signing request.")}
	default:
		return
	}
	if cl.Nodes[i] != n {
		f.Severity = harmOfWorker(p)
	}
	f.Text, f.Evidence = msg.Sentences(f.Text, msg.Text("kubectl logs, exec and port-forward fail for this node.")), append(f.Evidence, analyze.Expect(ca.Use.Ref, ca.Use.Flag))
	p.Report(f)
}

// stillSelfSigned reports a kubelet that has only the certificate that it made itself, and is older than its configuration.
func stillSelfSigned(p *analyze.Pass, n *creds.Node, config string) bool {
	h, noHealth := health.OnNode.Try(p, n.Node)
	written, noConfig := n.Node.Stat(config)
	_, noOwn := n.Node.Stat(creds.SelfSigned)
	_, issued := n.Node.Stat(creds.CurrentServing) // one that was only not collected may be in use
	if errors.Join(noHealth, noConfig, noOwn) != nil || !bundle.IsAbsent(issued) || len(n.ByRole(creds.KubeletServing)) > 0 || !ownTimes(p, n.Node) || lacksCertificate(p, n.Node.Name) {
		return false
	}
	running := h.Of(component.Kubelet)
	return running.Now().State == health.Up && !running.Started().IsZero() && written.ModTime.After(running.Started())
}

// isWorkerOf reports a node without an API server whose kubelet trusts that of another node.
func isWorkerOf(worker, server *creds.Node) bool {
	return len(worker.ByRole(creds.APIServer)) == 0 && slices.ContainsFunc(worker.CAs, func(a *creds.CA) bool {
		_, accepts, _ := verifies(a, server, creds.APIServer)
		return accepts && a.Config != nil && a.Config.Role == kubeconfig.Kubelet
	})
}

// rejectedByPods reports a --root-ca-file that has nothing of the CA which signed the API server's only serving certificate.
func rejectedByPods(p *analyze.Pass, cl *creds.Cluster, n *creds.Node) {
	ca := n.CA(creds.RootCA)
	serving, accepted, known := verifies(ca, n, creds.APIServer)
	if _, ofCluster, _ := verifies(n.ServingCA(), n, creds.APIServer); !known || accepted || !ofCluster || n.ServingCA().Shares(ca) || ca.Use.Ref.IsZero() || len(n.ByRole(creds.APIServerSNI)) > 0 {
		return
	}
	f := analyze.Finding{Node: n.Node, Subject: "root CA of pods", Severity: report.High, Args: report.Args{Path: ca.Source.Path},
		Text:     msg.Sprintf("Pods cannot verify the API server, because %s is not signed by the CA in --root-ca-file, %s.", serving.Name(), ca.Name()),
		Evidence: []analyze.Evidence{analyze.See(ca.Use.Ref, ca.Use.Flag), analyze.Expect(serving.Ref(), "issuer "+serving.Cert().Issuer.String())}}
	f.Defect, _ = otherFile(cl, &creds.Check{Cred: serving, CA: ca}) // no plan: running pods keep the CA that they have read
	p.Report(f)
}
