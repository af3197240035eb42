package upg

import (
	"cmp"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/event"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG504", Name: "container-runtime-too-old", Scope: analyze.PerCluster, Audit: true,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Component:  component.Runtime,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The container runtime is too old for the target version",
		Why: "Since 1.26 the kubelet requires CRI v1, which containerd supports from 1.6. From 1.38 the kubelet reads the cgroup driver from the runtime " +
			"(RuntimeConfig), which containerd 1.x does not support. Until then, kubeadm prints a warning. dockershim was removed in 1.24. " +
			"Each minor version of CRI-O is made for the same one of Kubernetes. From 1.36, kubectl exec fails with cri-dockerd 0.4.4 and older while the feature gate ExtendWebSocketsToKubelet is on.",
		Fix:   "Drain these nodes one at a time and upgrade the runtime first: containerd to 2.x, or CRI-O to the minor version of Kubernetes.",
		Links: []string{"https://kubernetes.io/docs/setup/production-environment/container-runtimes/"},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{running.Nodes, logs.OnNode},
	Uses:     []analyze.Need{running.Config, running.KubeletConfig, upgraded.Manifests, upgraded.KubeletFile, kubelet.CommandLine},
	Run:      oldRuntime,
	Fallback: said.Doubted(),
})

func oldRuntime(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	nodes, err := running.Nodes.Try(p, nil)
	if err != nil {
		if !withoutConfig(p, t) {
			p.UnknownErr(bundle.KindStore, nil, err)
		}
		return nil
	}
	dockerStreams(p, nodes, t)
	type group struct {
		sev   report.Severity
		why   msg.Text
		names []string
		ev    []analyze.Evidence
	}
	groups := map[string]*group{}
	for _, o := range nodes {
		name, text, _ := strings.Cut(o.Runtime, "://")
		v, ok := releases.Parse(text)
		// Runtimes without RuntimeConfig.
		silent := ok && (name == "containerd" && !v.AtLeast(2, 0, 0) || name == "cri-o" && !v.AtLeast(1, 28, 0))
		sev, why := report.Severity(""), msg.Text("")
		switch {
		case name == "docker" && o.Kubelet.AtLeast(1, 24, 0):
			// This kubelet has no dockershim: cri-dockerd stands between. The Node does
			// not tell its version, and only newer ones answer RuntimeConfig
			// (Mirantis/cri-dockerd#425).
			if t.Minor >= 38 {
				p.Unknown(bundle.KindStore, nil, bundle.Undecided, p.Render(msg.Sprintf("it is unknown whether cri-dockerd on %s supports RuntimeConfig, which the kubelet requires from 1.38", o.Name)))
			}
			continue
		case name == "docker" && t.Minor >= 24:
			sev, why = report.Critical, msg.Text("dockershim was removed from the kubelet in 1.24.")
		case name == "containerd" && ok && !v.AtLeast(1, 6, 0) && t.Minor >= 26:
			sev, why = report.Critical, msg.Text("It does not support CRI v1, which the kubelet requires since 1.26.")
		case silent && t.Minor >= 38:
			sev, why = report.High, msg.Text("It does not support RuntimeConfig, which the kubelet requires from 1.38.")
		case silent && t.Minor >= 35:
			sev, why = report.Medium, msg.Text("It does not support RuntimeConfig, and 1.37 is the last release that works without it.")
		}
		if least := leastContainerd(t.Minor); name == "containerd" && ok && v.Less(least) {
			sev, why = cmp.Or(sev, report.Medium), msg.Sentences(why, msg.Sprintf("The containerd project lists %s as the oldest version for Kubernetes 1.%d.", least, min(t.Minor, 36)))
		}
		// One minor version is the usual distance, which the checklist closes.
		if name == "cri-o" && ok && v.Minor < t.Minor-1 {
			sev, why = cmp.Or(sev, report.Medium), msg.Sentences(why, msg.Sprintf("Kubernetes 1.%d goes with CRI-O 1.%d.", t.Minor, t.Minor))
		}
		if sev == "" {
			continue
		}
		g := groups[o.Runtime]
		if g == nil {
			g = &group{sev: sev, why: why}
			groups[o.Runtime] = g
		}
		g.names = append(g.names, o.Name)
		if len(g.ev) < 5 {
			g.ev = append(g.ev, analyze.See(o.Ref, "containerRuntimeVersion: "+o.Runtime))
		}
	}
	for _, r := range sortedKeys(groups) {
		g := groups[r]
		p.Report(analyze.Finding{Subject: r, Severity: g.sev, Evidence: g.ev, Text: msg.Sentences(msg.Sprintf("The container runtime %s on %s is outdated.", r, msg.List(g.names, 8)), g.why)})
	}
	return nil
}

// leastContainerd is from the table in RELEASES.md of containerd 2.3.9. It is zero for a minor version before 1.35.
func leastContainerd(minor int) (least releases.Version) {
	switch {
	case minor >= 36:
		least = releases.Version{Major: 2, Minor: 2}
	case minor == 35:
		least = releases.Version{Major: 1, Minor: 7, Patch: 28}
	}
	return least
}

// withoutConfig reports runtimes of which the kubelet itself says that they do not
// answer RuntimeConfig, where no Node object names their versions.
func withoutConfig(p *analyze.Pass, t releases.Version) (found bool) {
	sev := report.Medium
	if t.Minor >= 38 {
		sev = report.High
	}
	for _, n := range p.Nodes() {
		l, err := logs.OnNode.Try(p, n)
		if err != nil || t.Minor < 35 {
			continue
		}
		if at, ok := l.LastEvent(signature.Kubelet, event.DriverNotOffered); ok {
			found = true
			p.Report(analyze.Finding{Node: n, Subject: "container runtime", Severity: sev, Confidence: report.Probable, ObservedAt: at.Time,
				Text:     "The container runtime does not support RuntimeConfig, which the kubelet requires from 1.38.",
				Evidence: []analyze.Evidence{at.See()}})
		}
	}
	return found
}
