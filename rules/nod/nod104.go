package nod

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/episode"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD104", Name: "swap-conflicts-with-kubelet", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Low},
	Component:  component.Kubelet, Reason: reason.SwapEnabled,
	Doc: analyze.Doc{
		Title: "Swap is enabled, but the kubelet does not allow it",
		Why:   "With failSwapOn: true, the default, the kubelet exits at its next start if any swap is active, including zram. The node works until then. A reboot often enables swap again through /etc/fstab or a zram service.",
		Fix: "Turn swap off (swapoff -a) and remove it from /etc/fstab. For zram, mask its unit (systemctl mask dev-zram0.swap), and disable zramswap or zram-config if the host has that service. " +
			"To use swap on purpose, set failSwapOn: false and memorySwap.swapBehavior for the kubelet. Keep etcd out of swap.",
		Links: []string{"https://kubernetes.io/docs/concepts/architecture/nodes/#swap-memory"},
		Since: "v0.1",
	},
	Wants:    []analyze.Need{host.Swaps, host.Units, kubelet.File, kubelet.CommandLine, logs.OnNode, config.ControlPlane},
	Run:      swapOn,
	Fallback: said.OrPasted(nil),
})

func swapOn(p *analyze.Pass) error {
	looked := false
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil && n.Heard(p, signature.Kubelet|signature.Kubeadm) {
		looked = true
		if at, ok := n.LastEvent(0, reason.SwapEnabled); ok && !episode.KubeletWorkedAfter(p, at.Time) && !endsOtherwise(n, at) {
			who := msg.Text("The kubelet exited because swap is enabled.")
			if at.Stat.Program == signature.Kubeadm {
				who = msg.Text("kubeadm fails because swap is enabled.")
			}
			p.Report(analyze.Finding{Subject: "swap", Severity: report.High, Text: msg.Sentences(who, when(at.Time)),
				Evidence: []analyze.Evidence{at.See()}, ObservedAt: n.Since(at)})
			return nil
		}
	}
	swaps, err := host.Swaps.Try(p, p.Node())
	if err != nil {
		if !looked {
			p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "the active swap areas")
		}
		return nil
	}
	if len(swaps.Items) == 0 {
		return nil
	}
	s := swaps.Items[0] // the kubelet counts every line of /proc/swaps
	area := msg.Text("Swap")
	if s.Device != "" {
		area = msg.Sprintf("Swap on %s", s.Device)
	}
	shown := strings.TrimSpace("swap " + s.Device)
	if s.Size > 0 {
		shown += " " + bundle.FormatBytes(s.Size)
	}
	ev := []analyze.Evidence{analyze.See(swaps.Refs[0], shown)}
	if fl, err := kubelet.CommandLine.Try(p, p.Node()); err == nil {
		if f, ok := fl.Get("fail-swap-on"); ok && strings.EqualFold(f.Value, "false") { // wins over the file
			return nil
		}
	}
	cfg, ok := kubelet.File.In(p)
	if !ok {
		if failing(p) {
			p.Report(analyze.Finding{Subject: "swap", Severity: report.High, Confidence: report.Possible,
				Text: msg.Sprintf("%s is enabled, and the kubelet keeps failing. The kubelet exits when swap is enabled, unless failSwapOn: false is set. Its configuration is not in the input.", area), Evidence: ev})
			return nil
		}
		p.Unknown(bundle.KindKubelet, p.Node(), bundle.NotCollected, "the kubelet's failSwapOn setting")
		return nil
	}
	if cfg.FailSwapOn != nil && !*cfg.FailSwapOn {
		ev = append(ev, analyze.Context(cfg.Ref("/failSwapOn"), "failSwapOn: false"))
		if !controlPlaneSwap(cfg) || !controlPlane(p) {
			return nil
		}
		p.Report(analyze.Finding{Subject: "swap", Severity: report.Low, Text: msg.Sprintf("%s is enabled, and pods on this control-plane node may use it.", area), Evidence: ev})
		return nil
	}
	p.Report(analyze.Finding{Subject: "swap", Severity: report.High,
		Text:     msg.Sprintf("%s is enabled and failSwapOn is not false, so the kubelet will fail at its next start.", area),
		Evidence: append(ev, analyze.Context(cfg.Ref("/failSwapOn"), "failSwapOn is true by default"))})
	return nil
}

// endsOtherwise reports that a later run of the kubelet has failed with another error.
func endsOtherwise(n *logs.Node, at logs.At) bool {
	return slices.ContainsFunc(n.Ended(signature.Kubelet), func(e logs.Ended) bool {
		return !e.Orderly && e.Line.Time.After(at.Time.Add(time.Second)) && e.Reason != at.Stat.Sig.Reason
	})
}

// failing reports whether the kubelet's unit is known to fail.
func failing(p *analyze.Pass) bool {
	u := health.Of(p, p.Node(), component.Kubelet).Service
	return u != nil && u.Failed()
}

// controlPlaneSwap reports whether pods may use swap.
func controlPlaneSwap(c *kubelet.Config) bool {
	return c.MemorySwap.SwapBehavior != "" && c.MemorySwap.SwapBehavior != "NoSwap"
}
