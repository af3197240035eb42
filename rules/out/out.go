// Package out holds the rules about what fails while every process is up (family OUT). Each reports
// the failures that package outcome has found for some components.
package out

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/outcome"
	"coldplane/internal/model/reason"
	"coldplane/report"
)

// Rules is the family.
var Rules analyze.Catalogue

var _ = add("OUT101", "pods-fail", reason.PodsNotCreated, analyze.Doc{
	Title: "Pods are not created, scheduled or started",
	Why: "Admission can refuse the pods of kube-proxy, CoreDNS or the network plugin, and every Node can be cordoned. The control plane stays healthy meanwhile. " +
		"This rule reports what stops a system component, or the pods of several namespaces while no other pod succeeds. The trouble of one workload does not count.",
	Fix:   "Change the label, policy, quota or Node that the finding names.",
	Links: []string{"https://kubernetes.io/docs/concepts/security/pod-security-admission/"},
}, component.Pods)

var _ = add("OUT102", "nodes-fail", reason.NodesNotReady, analyze.Doc{
	Title: "Nodes are not Ready or have no pod range",
	Why: "A Node takes pods only with a pod network, and many network plugins need the range that kube-controller-manager assigns. " +
		"This rule reports a control plane node that has lost its pod network, Nodes without a range, and the loss of all workers. A plugin that was never installed does not count.",
	Fix:   "Restore the network configuration or correct the flag that the finding names.",
	Links: []string{"https://kubernetes.io/docs/concepts/extend-kubernetes/compute-storage-net/network-plugins/"},
}, component.Nodes)

var _ = add("OUT103", "credentials-fail", reason.RequestsNotSigned, analyze.Doc{
	Title: "Certificates are not issued, or the cluster's own tokens are refused",
	Why: "Kubelets join and renew their certificates through requests that kube-controller-manager signs. Pods use tokens that kube-apiserver has issued. " +
		"This rule reports approved requests that stay without a certificate, and the refusal of the tokens of kube-proxy or CoreDNS.",
	Fix:   "Correct the flag that the finding names.",
	Links: []string{"https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/"},
}, component.Credentials)

var _ = add("OUT104", "add-ons-fail", reason.DNSDown, analyze.Doc{
	Title: "Cluster DNS or kube-proxy does not work",
	Why: "No name of a Service resolves unless the kubelet's clusterDNS, the DNS Service, its pods and their Corefile all fit together. " +
		"Without kube-proxy, the existing Services go on working, but no change reaches the nodes.",
	Fix:   "Read the events and the logs of the pods, and check what was changed in kube-system.",
	Links: []string{"https://kubernetes.io/docs/tasks/administer-cluster/dns-debugging-resolution/"},
}, component.DNS, component.Services)

func add(id, name string, why report.Reason, doc analyze.Doc, about ...report.ComponentName) *analyze.Rule {
	doc.Since = "v0.4"
	severities := []report.Severity{report.High}
	if slices.Contains(about, component.DNS) {
		severities = append(severities, report.Low) // it has never run
	}
	return Rules.Add(&analyze.Rule{
		ID: id, Name: name, Scope: analyze.PerCluster, Doc: doc, Reason: why, Component: about[0], Severities: severities,
		Needs: []analyze.Need{outcome.OfCluster}, Uses: []analyze.Need{objects.Any},
		Run: func(p *analyze.Pass) error {
			set, _ := outcome.OfCluster.In(p)
			failures := slices.DeleteFunc(slices.Clone(set.Failures), func(f analyze.Finding) bool { return !slices.Contains(about, f.Component) })
			for _, f := range failures {
				p.Report(f)
			}
			if _, err := objects.Any.Try(p, nil); err != nil && len(failures) == 0 {
				p.UnknownErr(bundle.KindStore, nil, err)
			} else if !set.Judged && len(failures) == 0 {
				p.Unknown(bundle.KindStore, nil, bundle.Undecided, "the control plane is not seen to keep the stored objects up to date")
			} else if slices.Contains(about, component.DNS) && !set.DNSJudged && len(failures) == 0 {
				p.Unknown(bundle.KindStore, nil, bundle.Undecided, "no DNS Deployment is seen that should be ready by now")
			}
			return nil
		},
	})
}
