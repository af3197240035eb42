package sta

import (
	"errors"
	"fmt"
	"path"

	"coldplane/analyze"
	"coldplane/analyze/kubelet"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/systemd"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/flagvalue"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/runtimes"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// badServices reports files with which the next start of the kubelet or the runtime will fail. Once one has
// failed, its own error says more.
func badServices(p *analyze.Pass) {
	h, _ := health.OnNode.Try(p, p.Node()) // always there
	if h.NotJoined || h.Of(component.Kubelet).Broken() || h.Of(component.Runtime).Broken() {
		return
	}
	badKubeletConfig(p)
	secondStart(p, component.Kubelet, "kubelet", systemd.Load(layout.FS(p.Node()), "kubelet", distro.KubeletEnvFiles...))
	if r, _ := runtimes.OnNode.Try(p, p.Node()); r != nil && r.Dialed {
		badRuntimeConfig(p, r)
		secondStart(p, component.Runtime, r.Program, r.Service)
	}
}

func willNotStart(p *analyze.Pass, c report.ComponentName, at analyze.Evidence, text, edit msg.Text) {
	p.Report(analyze.Finding{Subject: fmt.Sprintf("%s %s", c, at.Ref.Origin), Component: c, Severity: report.High, Reason: reason.InvalidConfigFile,
		Text: text, Evidence: []analyze.Evidence{at}, Args: report.Args{Path: at.Ref.Origin}, Defect: defect.Misconfigured{At: at.Ref, Edit: edit}})
}

func badKubeletConfig(p *analyze.Pass) {
	flags, _ := kubelet.CommandLine.Try(p, p.Node())
	// A machine gets the usual file only when it joins.
	if flag, ok := flags.Get("config"); ok && path.IsAbs(flag.Value) && flag.Value != kubelet.ConfigPath {
		if _, err := p.Node().Stat(flag.Value); bundle.IsAbsent(err) {
			willNotStart(p, component.Kubelet, analyze.See(flag.Ref, "--config="+flag.Value),
				msg.Sprintf("The kubelet cannot start, because its --config %s does not exist.", flag.Value), msg.Text("Correct the path of --config."))
		}
	}
	config, err := kubelet.File.Try(p, p.Node())
	if err == nil {
		if field, why := flagvalue.KubeletRefusal(config); field != "" {
			willNotStart(p, component.Kubelet, analyze.See(config.Ref("/"+field), field),
				msg.Sentences(msg.Sprintf("The kubelet cannot start with the value of %s in its configuration.", field), why), msg.Sprintf("Correct %s.", field))
		}
	}
	if gap, ok := errors.AsType[*bundle.MissingError](err); ok && gap.Reason == bundle.Damaged && gap.Ref.Line > 0 {
		willNotStart(p, component.Kubelet, analyze.See(gap.Ref, gap.Detail),
			msg.Sprintf("The kubelet cannot start, because %s is not valid at line %d.", gap.Ref.Origin, gap.Ref.Line), msg.Text("Correct the YAML."))
	}
}

func badRuntimeConfig(p *analyze.Pass, r *runtimes.Runtime) {
	if e := r.Invalid; e != nil {
		willNotStart(p, component.Runtime, analyze.See(layout.Ref(p.Node(), e.Place), e.Message),
			msg.Sprintf("%s cannot start, because %s is not valid at line %d.", r.Program, e.File, e.Line), msg.Text("Correct the TOML."))
	} else if e := r.NoCRI; e != nil && !r.Partial {
		willNotStart(p, component.Runtime, analyze.See(layout.Ref(p.Node(), e.Place), fmt.Sprintf("disabled_plugins = [%q]", e.Value)),
			msg.Sprintf("%s cannot serve the kubelet, because %s disables its CRI plugin.", r.Program, e.File), msg.Text("Remove the CRI plugin from disabled_plugins."))
	}
}

func secondStart(p *analyze.Pass, c report.ComponentName, program string, unit *systemd.Service) {
	if second, ok := unit.SecondStart(); ok {
		willNotStart(p, c, analyze.See(layout.Ref(p.Node(), second.Place), "ExecStart"),
			msg.Sprintf("systemd cannot start %s, because its unit has a second ExecStart.", program), msg.Text("Put an empty ExecStart= before this one."))
	}
}
