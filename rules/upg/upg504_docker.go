package upg

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/look"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

// With webSockets, the kubelet proxies exec and attach to the URL that the runtime returns. That of cri-dockerd
// has no scheme, so the kubelet tries HTTPS (Mirantis/cri-dockerd#560 and #569).
const (
	webSockets      = "ExtendWebSocketsToKubelet"
	webSocketsMinor = 36
)

// dockerStreams warns of the nodes on which kubectl exec will fail. A Node does not tell the version of cri-dockerd.
func dockerStreams(p *analyze.Pass, nodes running.Objects, t releases.Version) {
	if t.Minor < webSocketsMinor {
		return
	}
	var names []string
	var ev []analyze.Evidence
	for _, o := range nodes {
		repaired := strings.Contains(o.KubeletText, "+k3s") // k3s has its own cri-dockerd (k3s-io/k3s#14019)
		if strings.HasPrefix(o.Runtime, "docker://") && !repaired && !webSocketsOff(kubeletAfter(p, o.Name)) {
			names, ev = append(names, o.Name), append(ev, analyze.See(o.Ref, "containerRuntimeVersion: "+o.Runtime))
		}
	}
	if len(names) == 0 || offInAPIServers(p) {
		return
	}
	p.Report(analyze.Finding{Subject: "cri-dockerd", Severity: report.Medium, Confidence: report.Probable, Evidence: ev[:min(len(ev), 5)],
		Text: msg.Sprintf("On Kubernetes 1.%d, kubectl exec fails with cri-dockerd, which runs the pods on %s. This is known of cri-dockerd 0.4.4 and older, unless the feature gate %s is off.", t.Minor, msg.List(names, 8), webSockets),
		Fix: steps(
			look.Do(msg.Sprintf("Add %s=false to the API server's feature-gates in kubeadm-config, or wherever its flags are generated from. Do so only as part of the upgrade to 1.36 or later: an older API server does not start with this gate.", webSockets)),
			look.Do(msg.Text("Or install a cri-dockerd whose release notes say that it supports Kubernetes 1.36, or move these nodes to containerd.")))})
}

// offInAPIServers reports that every API server will run without the gate. Those that were not collected get kubeadm-config's.
func offInAPIServers(p *analyze.Pass) bool {
	var all [][]running.Token
	for _, n := range p.Nodes() {
		if m, err := upgraded.Manifests.Try(p, n); err == nil && m.Component(staticpod.APIServer) != nil {
			all = append(all, running.PodTokens(m.Component(staticpod.APIServer)))
		}
	}
	if cfg, err := running.Config.Try(p, nil); err == nil && len(all) == 0 {
		all = append(all, slices.DeleteFunc(running.ConfigTokens(cfg), func(t running.Token) bool { return t.Component != staticpod.APIServer }))
	}
	return len(all) > 0 && !slices.ContainsFunc(all, func(tokens []running.Token) bool { return !webSocketsOff(tokens) })
}

// kubeletAfter returns the settings of a Node's kubelet after the upgrade, those that win last.
// The API server uses WebSockets only towards a kubelet that declares the gate.
func kubeletAfter(p *analyze.Pass, name string) []running.Token {
	n := nodeNamed(p, name)
	if n == nil {
		shared, _ := running.KubeletConfig.Try(p, nil) // nil has no gates
		return running.MapTokens(shared)
	}
	config, _ := upgraded.KubeletFile.Try(p, n) // likewise
	flags, _ := kubelet.CommandLine.Try(p, n)
	return append(running.KubeletTokens(nil, config), running.KubeletTokens(flags, nil)...)
}

// webSocketsOff reports that some settings turn the gate off, by its name or as one of all beta gates.
func webSocketsOff(tokens []running.Token) bool {
	off := map[string]bool{}
	for _, t := range tokens {
		if on, err := strconv.ParseBool(t.Value); t.Kind == running.GateToken && err == nil {
			off[t.Name] = !on
		}
	}
	if named, ok := off[webSockets]; ok {
		return named
	}
	return off["AllBeta"]
}
