package nod

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/component"
	"coldplane/internal/reason"
	"coldplane/report"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "NOD104", Name: "swap-conflicts-with-kubelet", Scope: analyze.PerNode,
	Severities: []report.Severity{report.High, report.Low},
	Component:  component.Kubelet, Reason: reason.SwapEnabled,
	Doc: analyze.Doc{
		Title: "Swap is on and the kubelet does not accept that",
		Why:   "With failSwapOn, the default, the kubelet ends at its next start when any swap is active. The node works until then: swap often comes back with a reboot through /etc/fstab.",
		Fix:   "Turn swap off (swapoff) and remove it from /etc/fstab. To use swap on purpose, set failSwapOn: false and memorySwap.swapBehavior for the kubelet. Keep etcd out of swap.",
		Links: []string{"https://kubernetes.io/docs/concepts/architecture/nodes/#swap-memory"},
		Since: "v0.1",
	},
	Wants: []analyze.Need{host.Swaps, host.Units, kubelet.File, kubelet.CommandLine, logs.OnNode, staticpod.Manifests},
	Run:   swapOn,
})

func swapOn(p *analyze.Pass) error {
	looked := false
	if n, err := logs.OnNode.Try(p, p.Node()); err == nil && n.Heard(p, signature.Kubelet|signature.Kubeadm) {
		looked = true
		if at, ok := n.Last(0, "swap-not-supported"); ok && !worksSince(n, at) {
			who := "the kubelet ended because swap is on"
			if at.Stat.Program == signature.Kubeadm {
				who = "kubeadm refuses to go on because swap is on"
			}
			p.Report(analyze.Finding{Subject: "swap", Severity: report.High, Message: who + when(at.Time),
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
	for i, s := range swaps.Items {
		if strings.HasPrefix(s.Device, "/dev/zram") {
			continue
		}
		area := strings.TrimSpace("swap " + s.Device)
		shown := area
		if s.Size > 0 {
			shown += " " + bundle.FormatBytes(s.Size)
		}
		ev := []analyze.Evidence{analyze.See(swaps.Refs[i], shown)}
		if fl, err := kubelet.CommandLine.Try(p, p.Node()); err == nil {
			if f, ok := fl.Get("fail-swap-on"); ok && f.Value == "false" { // wins over the file
				return nil
			}
		}
		cfg, ok := kubelet.File.In(p)
		if !ok {
			if failing(p) {
				p.Report(analyze.Finding{Subject: "swap", Severity: report.High, Confidence: report.Possible,
					Message: area + " is active and the kubelet does not stay up: it ends where swap is on, unless its configuration, which is not here, says failSwapOn: false", Evidence: ev})
				return nil
			}
			p.Unknown(bundle.KindKubelet, p.Node(), bundle.NotCollected, "whether the kubelet accepts swap")
			return nil
		}
		if cfg.FailSwapOn != nil && !*cfg.FailSwapOn {
			ev = append(ev, analyze.Context(cfg.Ref("/failSwapOn"), "failSwapOn: false"))
			if !controlPlaneSwap(cfg) || !controlPlane(p) {
				return nil
			}
			p.Report(analyze.Finding{Subject: "swap", Severity: report.Low, Message: "swap is on and allowed on a control-plane node: " + s.Device, Evidence: ev})
			return nil
		}
		p.Report(analyze.Finding{Subject: "swap", Severity: report.High,
			Message:  area + " is active and failSwapOn is not false: the kubelet will not start again",
			Evidence: append(ev, analyze.Context(cfg.Ref("/failSwapOn"), "failSwapOn is true by default"))})
		return nil
	}
	return nil
}

// failing reports whether the kubelet's unit is known to fail.
func failing(p *analyze.Pass) bool {
	l, err := host.Units.Try(p, p.Node())
	return err == nil && slices.ContainsFunc(l.Items, func(u hostfacts.Unit) bool {
		return u.Name == "kubelet.service" && u.ActiveState != "active" && u.Result != "" && u.Result != "success"
	})
}

// controlPlaneSwap reports whether pods may use swap.
func controlPlaneSwap(c *kubelet.Config) bool {
	return c.MemorySwap.SwapBehavior != "" && c.MemorySwap.SwapBehavior != "NoSwap"
}
