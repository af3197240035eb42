package sta

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/flagvalue"
	"coldplane/internal/model/health"
	"coldplane/internal/model/podcheck"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// refusedValues reports the values with which the next start of a component will fail. Once it has failed, its own error says more.
func refusedValues(p *analyze.Pass, versions *running.Node, log *logs.Node, view *cri.View) {
	for _, name := range staticpod.Components() {
		c, v := config.Of(p, p.Node(), name), versionOf(versions, name)
		if c == nil || v == nil || len(c.Arguments()) == 0 || log != nil && len(log.Ended(signature.Named(name))) > 0 && isBroken(p, c.Name) {
			continue
		}
		var tokens []running.Token
		for _, f := range c.Flags {
			quoted := strings.ContainsAny(f.Value, `"'\`) // unshelled reports it
			if f.Dynamic || quoted || c.Generated(f) {
				f.Value = masked.Unknown
			}
			tokens = append(tokens, running.FlagTokens(name, f)...)
		}
		for _, r := range flagvalue.Refusals(name, v.Minor, tokens, !c.Partial) {
			if view != nil && accepts(view.Newest(name), r.Token, v) && slices.Contains(view.Newest(name).Command, r.Text) {
				continue
			}
			reportValue(p, r, v)
		}
	}
}

// refusedKubeletValues is refusedValues for the kubelet's command line, of which only the types of numbers are known.
func refusedKubeletValues(p *analyze.Pass, versions *running.Node, log *logs.Node, flags kubelet.Flags) {
	v := cmp.Or(versions.Installed, versions.Of(running.Kubelet))
	if v == nil {
		return
	}
	if log != nil && len(log.Ended(signature.Kubelet)) > 0 && isBroken(p, component.Kubelet) {
		return
	}
	for _, r := range flagvalue.Refusals(running.Kubelet, v.Minor, running.KubeletTokens(flags, nil), false) {
		if !strings.ContainsAny(r.Value, `"'\`) { // systemd may take them away
			reportValue(p, r, v)
		}
	}
}

func reportValue(p *analyze.Pass, r flagvalue.Refusal, v *running.Version) {
	f := analyze.Finding{Subject: r.Label(), Component: runsIn(p, r.Component), Severity: report.High, Reason: reason.InvalidFlagValue, Args: report.Args{Flag: r.Name},
		Text:     msg.Sentences(msg.Sprintf("%s cannot start with %s.", r.Component, r.Text), r.Why),
		Evidence: []analyze.Evidence{analyze.See(r.Ref, r.Text)}, Defect: defect.Misconfigured{At: r.Ref, Edit: msg.Sprintf("Correct %s.", "--"+r.Name)}}
	if r.Text == "--"+r.Name+"="+r.Value { // and not a part of a list
		f.Args.Change = blame.CorrectValue(p.Node(), staticpod.Flag{Name: r.Name, Value: r.Value, Ref: r.Ref})
	}
	if !r.Certain || v.Vendor {
		f.Confidence = report.Probable
	}
	p.Report(f)
}

func isBroken(p *analyze.Pass, c report.ComponentName) bool {
	h, _ := health.OnNode.Try(p, p.Node()) // always there
	return h.Of(c).Broken()
}

// refusedPod reports a manifest that the kubelet can decode and cannot run, unless a container has shown what became of it.
func refusedPod(p *analyze.Pass, c *config.Component, versions *running.Node) {
	if isBroken(p, c.Name) || c.Pod.MirrorStatus() != nil || len(c.Pod.Spec.Containers) == 0 {
		return
	}
	refuse := func(what string, text msg.Text, at bundle.Ref, excerpt string) {
		p.Report(analyze.Finding{Subject: what + " of " + string(c.Name), Component: c.Name, Severity: report.High, Confidence: report.Probable, Reason: reason.InvalidConfigFile,
			Text: text, Evidence: []analyze.Evidence{analyze.See(at, excerpt)}, Defect: defect.Misconfigured{At: at, Edit: msg.Sprintf("Correct %s.", c.Pod.File().Name())}})
	}
	view, unseen := cri.OnNode.Try(p, p.Node())
	times, _ := change.FileTimes.Try(p, p.Node()) // always there
	v, tried := versionOf(versions, string(c.Name)), unseen == nil && view.Newest(string(c.Name)) != nil
	if err := podcheck.Refusal(&c.Pod.Pod); err != nil {
		refuse("pod", msg.Sprintf("The kubelet refuses the pod of %s: %s.", c.Name, err), c.Pod.Ref("/spec"), err.Error())
	} else if why, at := podcheck.Obstacle(p.Node(), c.Pod, v != nil && !v.Vendor, times.Known); why != "" && !tried {
		refuse("container", msg.Sentences(msg.Sprintf("%s cannot start.", c.Name), why), at, why.String())
	}
}
