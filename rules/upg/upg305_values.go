package upg

import (
	"fmt"
	"maps"
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/running"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

// newFlags judges the flags that kubeadm-config or a patch gives a node, and with which no collected node runs.
// The rule stays open for a value that is not known to work.
func newFlags(p *analyze.Pass, n *bundle.Node, minor int) {
	d, err := drift.OnNode.Try(p, n)
	if err != nil {
		return // UPG303 stays open
	}
	after, _ := upgraded.Manifests.Try(p, n) // d has its manifests
	live, configured := liveTokens(p), running.ConfigTokens(d.Config)
	for _, c := range d.Components {
		pod := after.Component(c.Name)
		if pod == nil || pod == c.Pod {
			continue
		}
		written := running.PodTokens(pod)
		for _, t := range written {
			patched := slices.Contains(c.UntriedFlags, t.Name)
			refused := slices.ContainsFunc(written, func(part running.Token) bool { // which blocks already
				_, refused, _ := running.Refused(part, minor)
				return refused && part.Text == t.Text
			})
			if t.Kind != running.FlagToken || refused || inUse(live, t) || !patched && !among(configured, t) {
				continue
			}
			source := running.InKubeadm
			if patched {
				source = "a patch in " + drift.PatchDir(n)
			}
			switch why := invalidValue(t, written); {
			case why != "" && patched: // UPG301 has those of kubeadm-config
				p.Report(analyze.Finding{Node: n, Subject: t.Label() + " in a patch", Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(t.Ref, t.Text)},
					Text: msg.Sentences(msg.Sprintf("%s will not start with --%s=%s from a patch.", t.Component, t.Name, t.Value), why), Fix: steps(report.Step{Text: "Correct or remove the patch."})})
			case why == "" && !drift.HarmlessFlag(c.Pod, pod, t.Name, t.Value, minor):
				unproven(p, n, source, t.Label())
			}
		}
	}
}

// newKubeletFields is newFlags for the kubelet-config ConfigMap.
func newKubeletFields(p *analyze.Pass, n *bundle.Node) {
	k, err := drift.Kubelet.Try(p, n)
	if err != nil {
		return // UPG304 stays open
	}
	fields := slices.DeleteFunc(slices.Sorted(maps.Keys(k.Unproven)), func(field string) bool {
		return slices.ContainsFunc(p.Nodes(), func(other *bundle.Node) bool {
			o, err := drift.Kubelet.Try(p, other)
			return err == nil && o.Has(field, k.Unproven[field])
		})
	})
	if len(fields) > 0 {
		unproven(p, n, "the kubelet-config ConfigMap", msg.List(fields, 3).String())
	}
}

func unproven(p *analyze.Pass, n *bundle.Node, source, setting string) {
	p.Unknown(bundle.KindManifests, n, bundle.Undecided,
		fmt.Sprintf("%s sets %s to a value that no collected node runs with and that is not known to work; remove it, or check it and put it into effect on one node before the upgrade", source, setting))
}
