package upg

import (
	"maps"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/model/rehearsed"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/internal/upgraded"
)

// newValues judges what kubeadm-config or a patch gives a node's static pods, and no collected node runs with.
// The rule stays open for a value that is not known to work.
func newValues(p *analyze.Pass, n *bundle.Node, minor int) {
	d, err := drift.OnNode.Try(p, n)
	if err != nil {
		return // UPG303 stays open
	}
	after, _ := upgraded.Manifests.Try(p, n) // d has its manifests
	for _, c := range d.Components {
		pod := after.Component(c.Name)
		if pod == nil || pod == c.Pod {
			continue
		}
		if c.Refused != nil {
			p.Report(analyze.Finding{Node: n, Subject: "pod of " + c.Name, Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(d.Config.Ref(upgraded.Sections[c.Name]), c.Refused.Error())},
				Text: msg.Sprintf("The kubelet will refuse the upgraded pod of %s: %s.", c.Name, c.Refused), Fix: steps(look.Do(msg.Sprintf("Correct the extraVolumes of %s in kubeadm-config.", c.Name)))})
		}
		newFlags(p, n, c, pod, minor)
		for _, e := range c.Configured {
			if ofFlags := e.Kind == render.FlagChange || e.Kind == render.ProbeChange; !ofFlags && !drift.HarmlessMount(pod, e) && !renamesDataDir(c, pod, e.Item) && !elsewhere(p, c.Name, e) {
				unproven(p, n, running.InKubeadm, msg.Plain(c.Name+" "+e.Item))
			}
		}
	}
}

// renamesDataDir reports a changed item that only gives etcd's directory of the host another name in the container.
func renamesDataDir(c *drift.Component, after *staticpod.Pod, item string) bool {
	now, _ := etcddir.HostPaths(c.Pod)
	next, _ := etcddir.HostPaths(after)
	inside, _ := after.Setting("data-dir")
	return now != "" && now == next && (item == "--data-dir" || item == "mount "+inside.Value)
}

// elsewhere reports that a component has on another node what an edit gives it.
func elsewhere(p *analyze.Pass, component string, e render.Change) bool {
	return slices.ContainsFunc(p.Nodes(), func(n *bundle.Node) bool {
		d, err := drift.OnNode.Try(p, n)
		if err != nil || d.Of(component) == nil || d.Of(component).Want == nil {
			return false
		}
		return !slices.ContainsFunc(d.Of(component).Edits, func(other render.Change) bool { return other.Item == e.Item })
	})
}

func newFlags(p *analyze.Pass, n *bundle.Node, c *drift.Component, after *staticpod.Pod, minor int) {
	if c.Name == staticpod.Etcd {
		v, _ := releases.Parse(after.ImageTag())
		minor = v.Minor
	}
	live, written := liveTokens(p), running.PodTokens(after)
	for _, t := range written {
		patched := slices.Contains(c.UntriedFlags, t.Name)
		configured := slices.ContainsFunc(c.Configured, func(e render.Change) bool { return e.Item == "--"+t.Name })
		if t.Kind != running.FlagToken || !patched && !configured || inUse(live, t) || hasRefusedPart(written, t, minor) {
			continue
		}
		if renamesDataDir(c, after, "--"+t.Name) {
			continue
		}
		source := msg.Plain(running.InKubeadm)
		if patched {
			source = msg.Sprintf("a patch in %s", drift.PatchDir(n))
		}
		refused := slices.ContainsFunc(forecast(p).New, func(f report.Finding) bool { return f.Node == n.Name && f.Subject == t.Label() })
		switch accepted := rehearsed.In(p).Started(n.Name, c.Name); {
		case refused, drift.HarmlessFlag(c.Pod, after, t.Name, t.Value, minor) && !unprovenPolicy(n, after, t, minor), accepted && drift.HarmlessIfAccepted(c.Pod, t.Name):
		case accepted:
			p.Unknown(bundle.KindManifests, n, bundle.Undecided,
				p.Render(msg.Sprintf("%s sets %s to a value that the program accepts, but that is not known to be harmless; check it and put it into effect on one node before the upgrade", source, t.LabelMessage())))
		default:
			unproven(p, n, source, t.LabelMessage())
		}
	}
}

// unprovenPolicy reports a flag that names an audit policy which the target is not known to accept.
func unprovenPolicy(n *bundle.Node, after *staticpod.Pod, t running.Token, minor int) bool {
	if t.Name != "audit-policy-file" {
		return false
	}
	fault, certain := flagfiles.Read(n, after.Resolve(after.Main(), t.Value).HostPath, t.Name).FaultIn(minor)
	return fault != nil || !certain
}

// hasRefusedPart reports that the target refuses a flag or one of its items, which blocks already.
func hasRefusedPart(all []running.Token, flag running.Token, minor int) bool {
	return slices.ContainsFunc(all, func(part running.Token) bool {
		_, refused, _ := running.Refused(part, minor)
		return refused && part.Text == flag.Text
	})
}

// newKubeletFields is newValues for the kubelet-config ConfigMap.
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
		unproven(p, n, running.InKubeletMap, msg.List(fields, 3))
	}
}

// renewalSettings judges the fields with which the upgrade renews the certificates.
func renewalSettings(p *analyze.Pass, cfg *kubeadm.Config) {
	for field, least := range map[string]time.Duration{"certificateValidityPeriod": 24 * time.Hour, "caCertificateValidityPeriod": 0} {
		text := cfg.Doc.String("/" + field)
		if period, err := time.ParseDuration(text); text != "" && (err != nil || period < least) {
			p.Report(analyze.Finding{Subject: field, Severity: report.Critical, Evidence: []analyze.Evidence{analyze.See(cfg.Ref("/"+field), field+": "+text)},
				Text: msg.Sprintf("%s in kubeadm-config is %s, which is too short or not a valid duration.", field, text), Fix: steps(look.Do(msg.Sprintf("Set %s in kubeadm-config in hours. A year is 8760h.", field)))})
		}
	}
	if !slices.Contains([]string{"", "RSA-2048", "RSA-3072", "RSA-4096", "ECDSA-P256", "ECDSA-P384"}, cfg.Doc.String("/encryptionAlgorithm")) {
		unproven(p, nil, running.InKubeadm, "encryptionAlgorithm")
	}
}

func unproven(p *analyze.Pass, n *bundle.Node, source, setting msg.Text) {
	p.Unknown(bundle.KindManifests, n, bundle.Undecided,
		p.Render(msg.Sprintf("%s sets %s to a value that no collected node runs with and that is not known to work; remove it, or check it and put it into effect on one node before the upgrade", source, setting)))
}
