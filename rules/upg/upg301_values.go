package upg

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/look"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/flagvalue"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// refusedValues returns the values in kubeadm-config with which the target's components do not start, and none runs today.
func refusedValues(p *analyze.Pass) (out []flagvalue.Refusal) {
	cfg, err := running.Config.Try(p, nil)
	if err != nil {
		return nil
	}
	t, _ := target(p)
	for _, name := range staticpod.Components() {
		v := t
		if k, _ := releases.KubeadmOf(min(t.Minor, releases.NewestMinor())); name == staticpod.Etcd {
			v, _ = releases.Parse(k.Etcd)
		}
		out = append(out, flagvalue.Refusals(name, v.Minor, running.ConfigTokens(cfg), true)...)
	}
	live := liveTokens(p)
	return slices.DeleteFunc(out, func(r flagvalue.Refusal) bool { return inUse(live, r.Token) })
}

func untriedValues(p *analyze.Pass) {
	for _, r := range refusedValues(p) {
		p.Report(analyze.Finding{Subject: r.Label() + " in " + r.Source, Severity: report.High, Evidence: []analyze.Evidence{analyze.See(r.Ref, r.Text)},
			Text: msg.Sentences(msg.Sprintf("%s will not start with --%s=%s from kubeadm-config.", r.Component, r.Name, r.Value), r.Why),
			Fix:  steps(look.Do(msg.Sprintf("Correct %s in the extraArgs of %s in kubeadm-config.", r.Name, r.Component)))})
	}
}

// inUse reports that a component runs with a flag's value. A masked value may be it.
func inUse(live []running.Token, t running.Token) bool {
	return slices.ContainsFunc(live, func(l running.Token) bool {
		same := l.Value == t.Value || l.Value == "" && t.Value == "true" || strings.Contains(l.Value+t.Value, masked.Unknown)
		return l.Component == t.Component && l.Name == t.Name && same
	})
}
