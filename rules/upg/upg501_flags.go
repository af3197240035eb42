package upg

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// emptyFlagsFiles finds the nodes on which kubeadm 1.35.0 fails in its last phase, because its file of kubelet
// flags has none (cmd/kubeadm/app/phases/kubelet/flags.go; fixed by kubernetes/kubernetes#136131).
func emptyFlagsFiles(p *analyze.Pass, t releases.Version) {
	if t.Compare(releases.Version{Major: 1, Minor: 35}) != 0 || p.LatestPatch() {
		return
	}
	for _, n := range p.Nodes() {
		file, missing := n.Stat(kubelet.FlagsEnvPath)
		flags, err := kubelet.CommandLine.Try(p, n)
		if missing == nil && err == nil && !slices.ContainsFunc(flags, func(f kubelet.Flag) bool { return f.Ref.Origin == kubelet.FlagsEnvPath }) {
			p.Report(analyze.Finding{Node: n, Subject: "kubeadm-flags.env", Severity: report.High, Evidence: []analyze.Evidence{analyze.See(file.Line(1), "no flags")},
				Text: msg.Sprintf("kubeadm 1.35.0 will fail in its last phase, because %s has no flags.", kubelet.FlagsEnvPath),
				Fix:  steps(report.Step{Text: "Upgrade to 1.35.1 or a later patch instead."})})
		}
	}
}
