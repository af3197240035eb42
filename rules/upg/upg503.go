package upg

import (
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "UPG503", Name: "host-not-ready-for-target", Scope: analyze.PerNode, Audit: true,
	Severities: []report.Severity{report.Critical, report.Medium},
	Component:  component.Host,
	Latent:     true,
	Doc: analyze.Doc{
		Title: "The host does not meet the requirements of the target version",
		Why: "From 1.35, the kubelet does not start on a host with cgroup v1 unless failCgroupV1 is false. It does not start with swap enabled unless " +
			"failSwapOn is false. Without the kubelet, the control-plane pods on the node cannot start.",
		Fix: "Boot the host with cgroup v2 before the upgrade (systemd.unified_cgroup_hierarchy=1, or a newer operating system). " +
			"Setting failCgroupV1: false for the kubelet only postpones this. Turn swap off, or set failSwapOn: false on purpose.",
		Links: []string{"https://kubernetes.io/docs/concepts/architecture/cgroups/"},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{host.Machine},
	Wants:    []analyze.Need{kubelet.File},
	Uses:     []analyze.Need{upgraded.KubeletFile},
	Run:      hostReady,
	Fallback: behind(refusedBy("system"), said.Reports()),
})

func hostReady(p *analyze.Pass) error {
	t, ok := target(p)
	if !ok {
		return p.NotApplicable("the target is not a Kubernetes 1.x version")
	}
	m, _ := host.Machine.In(p)
	cfg, _ := upgraded.KubeletFile.Try(p, p.Node()) // nil if it is not in the input
	flags, err := kubelet.CommandLine.Try(p, p.Node())
	if err != nil {
		flags = nil
	}
	ref := func(ptr string) bundle.Ref { return m.Ref.At(0, ptr) }
	switch {
	case t.Minor < 35:
	case m.CgroupV2 == nil:
		p.Unknown(bundle.KindHost, p.Node(), bundle.NotCollected, "the cgroup version of the host is unknown")
	case !*m.CgroupV2 && fails(flags, "fail-cgroupv1", cfg != nil && cfg.FailCgroupV1 != nil && !*cfg.FailCgroupV1):
		p.Report(analyze.Finding{Subject: "cgroups", Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(ref("/cgroupV2"), "cgroupV2: false")},
			Text: msg.Sprintf("The host uses cgroup v1, so kubelet 1.%d will not start unless failCgroupV1 is false.", t.Minor)})
	}
	if len(m.Swaps) > 0 && fails(flags, "fail-swap-on", cfg != nil && cfg.FailSwapOn != nil && !*cfg.FailSwapOn) {
		p.Report(analyze.Finding{Subject: "swap", Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(ref("/swaps/0"), "swap on "+m.Swaps[0].Device)},
			Text: msg.Sprintf("Swap is enabled (%s), so the kubelet will not restart after the upgrade. failSwapOn is not set to false.", m.Swaps[0].Device)})
	}
	if v, ok := releases.Parse(m.Kernel); ok && !supportedKernel(v) && !vendorKernel(m.Kernel, v) {
		p.Report(analyze.Finding{Subject: "kernel", Severity: report.Medium, Evidence: []analyze.Evidence{analyze.See(ref("/kernel"), m.Kernel)},
			Text: msg.Sprintf("Kernel %s is not validated for Kubernetes. The validated long-term series are 5.4, 5.10, 5.15 and 6.x.", m.Kernel)})
	}
	return nil
}

// fails reports whether the kubelet refuses to start on something: its flag
// says so before its configuration does, and the default is yes.
func fails(flags kubelet.Flags, name string, allowed bool) bool {
	if f, ok := flags.Get(name); ok {
		return !strings.EqualFold(f.Value, "false")
	}
	return !allowed
}

// vendorKernel reports a release with a distribution's build number, such as
// 5.14.0-503.el9 or 4.18.0-553.el8: distributions maintain series of their own,
// of which none older than 4.18 has what a kubelet of today needs.
func vendorKernel(release string, v releases.Version) bool {
	_, build, _ := strings.Cut(release, "-")
	return v.AtLeast(4, 18, 0) && build != "" && build[0] >= '0' && build[0] <= '9'
}

// supportedKernel is the list of k8s.io/system-validators (types_unix.go).
func supportedKernel(v releases.Version) bool {
	if v.Major >= 6 {
		return true
	}
	return v.Major == 5 && (v.Minor == 4 || v.Minor == 10 || v.Minor == 15)
}
