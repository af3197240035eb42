package upg

import (
	"errors"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// patches reports the patches of a node that kubeadm cannot apply, and leaves the rule open for those that the input lacks.
func patches(p *analyze.Pass, n *bundle.Node) {
	if dir := drift.UnseenPatchDir(n); dir != "" {
		p.Unknown(bundle.KindFiles, n, bundle.Undecided, p.Render(msg.Sprintf("the patches in %s are not in the input; run the audit on the node", dir)))
	}
	var failed []error
	if k, err := drift.Kubelet.Try(p, n); err == nil && k.BadPatch != nil {
		failed = append(failed, k.BadPatch)
	} else if err == nil {
		untried(p, n, running.Kubelet, k.Untried)
	}
	if d, err := drift.OnNode.Try(p, n); err == nil {
		for _, c := range d.Components {
			failed = append(failed, c.Unpatched)
			untried(p, n, c.Name, c.Untried)
			pinned(p, n, c)
		}
	}
	if errors.Join(failed...) == nil {
		failed = append(failed, drift.UnreadablePatch(n))
	}
	for _, err := range failed {
		if bad, ok := errors.AsType[*drift.PatchError](err); ok {
			p.Report(analyze.Finding{Node: n, Subject: "patch " + bad.File.Name(), Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(bad.File.Ref(), bad.Err.Error())},
				Text: msg.Sprintf("The upgrade fails on the patch %s: %s.", bad.File.Origin, bad.Err), Fix: steps(report.Step{Text: "Correct or remove the patch."})})
		} else if err != nil {
			p.Unknown(bundle.KindFiles, n, bundle.Undecided, p.Render(msg.Sprintf("a patch cannot be applied to this copy; run the audit on the node: %s", err)))
		}
	}
}

// untried leaves the rule open for the fields that a patch will change. A patch can set any field, and the rules know only some.
func untried(p *analyze.Pass, n *bundle.Node, component string, fields []string) {
	if len(fields) > 0 {
		p.Unknown(bundle.KindManifests, n, bundle.Undecided, p.Render(msg.Sprintf("a patch in %s changes %s of %s, and that change is not in effect yet; apply or remove the patch before the upgrade",
			drift.PatchDir(n), msg.List(fields, 3), component)))
	}
}

// pinned reports a patch that keeps a component of Kubernetes from getting the new version.
func pinned(p *analyze.Pass, n *bundle.Node, c *drift.Component) {
	if c.Pinned != "" && c.Name != staticpod.Etcd {
		p.Report(analyze.Finding{Node: n, Subject: "image of " + c.Name, Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(c.Patched[len(c.Patched)-1].Ref(), c.Pinned)},
			Text: msg.Sprintf("A patch holds %s to the image %s, so the upgrade does not give it the new version.", c.Name, c.Pinned), Fix: steps(report.Step{Text: "Correct or remove the patch."})})
	}
}
