package upg

import (
	"errors"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// patches reports the patches of a node that kubeadm cannot apply, and leaves the rule open for those that the input lacks.
func patches(p *analyze.Pass, n *bundle.Node) {
	if dir := drift.UnseenPatchDir(n); dir != "" {
		p.Unknown(bundle.KindFiles, n, bundle.Undecided, "the patches in "+dir+" are not in the input; run the audit on the node")
	}
	var failed []error
	if k, err := drift.Kubelet.Try(p, n); err == nil && k.BadPatch != nil {
		failed = append(failed, k.BadPatch)
	}
	if d, err := drift.OnNode.Try(p, n); err == nil {
		for _, c := range d.Components {
			failed = append(failed, c.Unpatched)
		}
	}
	for _, err := range failed {
		if bad, ok := errors.AsType[*drift.PatchError](err); ok {
			p.Report(analyze.Finding{Node: n, Subject: "patch " + bad.File.Name(), Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(bad.File.Ref(), bad.Err.Error())},
				Text: msg.Sprintf("kubeadm cannot apply the patch %s: %s.", bad.File.Origin, bad.Err), Fix: steps(report.Step{Text: "Correct or remove the patch."})})
		} else if err != nil {
			p.Unknown(bundle.KindFiles, n, bundle.Undecided, "a patch cannot be applied to this copy; run the audit on the node: "+err.Error())
		}
	}
}
