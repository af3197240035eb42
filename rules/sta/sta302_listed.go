package sta

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// podRow is a static pod of the control plane without a ready container in
// "kubectl get pods".
var podRow = lazyregexp.New(`^(kube-system +)?((?:etcd|kube-apiserver|kube-controller-manager|kube-scheduler)-\S+) +0/\d +([A-Z]\w+) +(\d+)`)

// listedPods reports control-plane pods that a saved list shows down, and whether
// there were any.
func listedPods(p *analyze.Pass) bool {
	found := false
	for f, lines := range p.Node().Saved() {
		text := strings.Join(lines, "\n")
		// Others call pods of their own etcd-something: without a column of namespaces the text must be about kube-system.
		system := !strings.Contains(text, "NAMESPACE ") && (strings.Contains(text, "kube-system") || strings.Contains(text, "kube-apiserver-"))
		seen := map[string]bool{}
		for i, line := range lines {
			m := podRow.FindStringSubmatch(line)
			if m == nil || seen[m[2]] || m[1] == "" && !system {
				continue
			}
			n, _ := strconv.Atoi(m[4])
			if n < 2 && (m[3] == "Running" || m[3] == "Pending") { // it may be starting
				continue
			}
			component := ""
			for _, c := range []string{"kube-controller-manager", "kube-apiserver", "kube-scheduler", "etcd"} {
				if strings.HasPrefix(m[2], c+"-") {
					component = c
				}
			}
			s := health.Of(p, p.Node(), report.ComponentName(component))
			readyLater := slices.ContainsFunc(lines[i:], func(l string) bool { return strings.Contains(l, m[2]+" ") && strings.Contains(l, " 1/1 ") })
			ownPod := component + "-" + p.Node().Machine()
			elsewhere := m[2] != ownPod && strings.Contains(text, ownPod+" ")
			if readyLater || s.Observed() && m[2] == ownPod || s.Broken() && len(s.Runs) > 0 && !elsewhere { // its container or its log says more
				continue
			}
			seen[m[2]], found = true, true
			p.Report(analyze.Finding{Subject: "pod " + m[2], Severity: report.High, Confidence: report.Probable,
				Text:     msg.Sprintf("Pod %s is not ready, with status %s. kubectl shows %s.", m[2], m[3], restartCount(n)),
				Evidence: []analyze.Evidence{analyze.See(f.Line(i+1), line)},
				Defect:   defect.PodNotReady{Of: report.ComponentName(component)}})
		}
	}
	return found
}
