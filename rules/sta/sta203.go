package sta

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/flagfiles"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/signature"
	"coldplane/analyze/releases"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/blame"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/event"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/runtimes"
	"coldplane/internal/text/msg"
	"coldplane/report"
	"coldplane/rules/said"
)

var _ = Rules.Add(&analyze.Rule{
	ID: "STA203", Name: "flag-unknown-to-version", Scope: analyze.PerNode,
	Severities: []report.Severity{report.Critical, report.High, report.Medium},
	Reason:     reason.UnknownFlag,
	Doc: analyze.Doc{
		Title: "A component has a flag, feature gate or admission plugin that its version rejects",
		Why: "A component exits at startup if it is configured with an unknown flag, feature gate or admission plugin, or with a different value for a " +
			"locked feature gate. This is the usual reason why a kubelet or a control plane container no longer starts after an upgrade. The old process " +
			"keeps working, so the failure appears only at the next restart.",
		Fix: "Correct or remove the argument that the error names. Change it in the configuration that the component's arguments are generated from too, or the " +
			"next upgrade brings it back.",
		Links: []string{
			"https://kubernetes.io/docs/reference/command-line-tools-reference/feature-gates-removed/",
			"https://github.com/kubernetes/kubeadm/issues/3281",
		},
		Since: "v0.1",
	},
	Needs:    []analyze.Need{running.OnNode},
	Wants:    []analyze.Need{config.ControlPlane, kubelet.CommandLine, kubelet.File, cri.OnNode, logs.OnNode, flagfiles.OnNode},
	Uses:     append([]analyze.Need{change.FileTimes, health.OnNode, runtimes.OnNode}, blame.Needs...),
	Run:      unknownFlags,
	Fallback: said.Doubted(),
})

func unknownFlags(p *analyze.Pass) error {
	versions, _ := running.OnNode.In(p)
	var tokens []running.Token
	for _, name := range append(staticpod.Components(), running.Kubelet) {
		if c := config.Of(p, p.Node(), name); c != nil {
			for _, f := range c.Arguments() {
				tokens = append(tokens, running.FlagTokens(name, f)...)
			}
			if c.Pod != nil {
				mistyped(p, c.Pod, name)
				refusedPod(p, c, versions)
			}
		}
	}
	flags, flagErr := kubelet.CommandLine.Try(p, p.Node())
	cfg, cfgErr := kubelet.File.Try(p, p.Node())
	if cfgErr != nil {
		cfg = nil
	}
	tokens = append(tokens, running.KubeletTokens(flags, cfg)...)
	if flagErr != nil && cfgErr != nil && len(tokens) == 0 {
		p.UnknownErr(bundle.KindKubelet, p.Node(), flagErr)
		return nil
	}
	log, err := logs.OnNode.Try(p, p.Node())
	if err != nil {
		log = nil
	}
	view, err := cri.OnNode.Try(p, p.Node())
	if err != nil {
		view = nil
	}
	requiredFlags(p, versions)
	refusedValues(p, versions, log, view)
	refusedKubeletValues(p, versions, log, flags)
	conflictingFlags(p)
	shadowedVariables(p)
	badServices(p)
	named := badConfigs(p, versions)
	unknown := map[string]bool{}
	for _, t := range tokens {
		v := versionOf(versions, t.Component)
		if t.Component == running.Kubelet && versions.Installed != nil {
			v = versions.Installed // its next start decides
		}
		if v == nil {
			continue
		}
		r, refused, known := running.Refused(t, v.Minor)
		if !known && refusal(log, t) != nil {
			r, refused, known = running.Refused(t, releases.NearestMinor(t.Component, v.Minor))
		}
		if v.Major != 1 && t.Component != staticpod.Etcd || v.Major != 3 && t.Component == staticpod.Etcd || !known {
			if !unknown[t.Component] {
				unknown[t.Component] = true
				p.Unknown(bundle.KindManifests, p.Node(), bundle.Undecided, fmt.Sprintf("coldplane has no flag list for %s %s", t.Component, v.Text))
			}
			continue
		}
		if refused {
			named = append(named, t.Component)
			reportUnknownFlag(p, t, v, r, refusal(log, t), view, versions)
		}
	}
	if log != nil {
		toldAtStart(p, log, named)
	}
	return nil
}

// versionOf returns a component's version, or nil. A server brings all of Kubernetes in the version of its kubelet.
func versionOf(versions *running.Node, name string) *running.Version {
	if name != staticpod.Etcd && layout.Of(versions.Node).HasServer() {
		return cmp.Or(versions.Of(name), versions.Of(running.Kubelet))
	}
	return versions.Of(name)
}

// runsIn is the component that exits when a program refuses to start. k3s is one process.
func runsIn(p *analyze.Pass, program string) report.ComponentName {
	if layout.Of(p.Node()).Name == distro.K3s.Name {
		return component.Server
	}
	return report.ComponentName(program)
}

// mistyped reports a command that is almost the component's name.
func mistyped(p *analyze.Pass, pod *staticpod.Pod, component string) {
	i := pod.Main()
	if i >= len(pod.Spec.Containers) || len(pod.Spec.Containers[i].Command) == 0 {
		return
	}
	cmd := pod.Spec.Containers[i].Command[0]
	unshelled(p, pod, component)
	if cmd == component || strings.ContainsAny(cmd, "/ ") || !strings.HasPrefix(cmd, component[:len(component)/2+1]) {
		return
	}
	p.Report(analyze.Finding{Subject: component + " command", Severity: report.Critical, Confidence: report.Probable,
		Text:     msg.Sprintf("%s cannot start because its image has no command %q.", component, cmd),
		Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/containers/%d/command/0", i)), cmd)}})
}

// unshelled reports what was copied out of a shell script or a unit file: no
// shell takes the words apart or the backslash away.
func unshelled(p *analyze.Pass, pod *staticpod.Pod, component string) {
	c := pod.Spec.Containers[pod.Main()]
	name, _, several := strings.Cut(c.Command[0], " ")
	if several && (name == component || strings.HasSuffix(name, "/"+component)) {
		p.Report(analyze.Finding{Subject: component + " command", Severity: report.Critical,
			Text:     msg.Sprintf("%s cannot start because its command is one string with spaces. There is no shell to split it into arguments.", component),
			Evidence: []analyze.Evidence{analyze.See(pod.Ref(fmt.Sprintf("/spec/containers/%d/command/0", pod.Main())), c.Command[0])},
			Defect:   defect.Misconfigured{At: pod.File().Ref(), Edit: msg.Text("Split the command into one list item for the program and one for each flag. Remove backslashes, and write $(NAME) instead of ${NAME}.")}})
		return
	}
	if strings.Contains(c.Command[0], "sh") { // a shell's script is its own affair
		return
	}
	for _, f := range pod.Flags {
		what, meant := msg.Text(""), ""
		switch v := f.Value; {
		case f.Container != pod.Main():
		case strings.HasSuffix(v, " \\"):
			what, meant = msg.Sprintf("The --%s value of %s ends in a backslash.", f.Name, component), strings.TrimRight(v, " \\")
		case len(v) > 1 && (v[0] == '"' || v[0] == '\'') && v[len(v)-1] == v[0]:
			what, meant = msg.Sprintf("The --%s value of %s includes literal quotes.", f.Name, component), v[1:len(v)-1]
		}
		if what == "" {
			continue
		}
		p.Report(analyze.Finding{Subject: component + " --" + f.Name, Severity: report.High,
			Text:     msg.Sentences(what, msg.Sprintf("No shell processes the command, so %s receives %s unchanged.", component, f.Text())),
			Evidence: []analyze.Evidence{analyze.See(f.Ref, f.Text())},
			Args:     report.Args{Change: setFlag(p, config.Of(p, p.Node(), component), f, meant)},
			Defect:   defect.Misconfigured{At: f.Ref, Edit: msg.Sprintf("Remove the quotes or the backslash from the value of %s.", "--"+f.Name)}})
	}
}

// refusal finds the component's own words about a token.
func refusal(log *logs.Node, t running.Token) *logs.At {
	if log == nil {
		return nil
	}
	option := map[string]string{running.FlagToken: "flag", running.GateToken: "gate", running.PluginToken: "plugin"}[t.Kind]
	var found *logs.At
	for _, at := range log.Events(signature.Named(t.Component), event.OptionRejected) {
		if at.Value("option") != option {
			continue
		}
		if strings.Contains(at.Value("flag"), "--"+t.Name) && strings.TrimPrefix(at.Value("flag"), "--") == t.Name || t.Kind != running.FlagToken && strings.Contains(at.Excerpt(), t.Name) {
			found = &at
		}
	}
	return found
}

func reportUnknownFlag(p *analyze.Pass, t running.Token, v *running.Version, r running.Refusal, said *logs.At, view *cri.View, versions *running.Node) {
	sev, conf := report.High, report.Certain
	var state *cri.Container
	if view != nil {
		state = view.Newest(t.Component)
	}
	if said == nil && accepts(state, t, v) {
		return // it runs with this very argument: the build knows it
	}
	// Somebody else's build may have flags of its own.
	if v.Vendor && r.Presence != releases.Removed && !r.Locked {
		sev = report.Medium
	}
	who, note := t.Component+" v"+v.Version.String(), msg.Text("")
	if v.How == running.ByAssumed {
		who, note = t.Component, msg.Sprintf("The kubelet is assumed to be v%s, like the API server.", v.Version)
		if said == nil {
			sev, conf = report.Medium, report.Possible
		}
	}
	if now := versions.Of(t.Component); now != nil && now != v && now.Minor != v.Minor && said == nil {
		note = msg.Sprintf("v%s is still running, but the next start will fail.", now.Version)
	}
	token, why := describeToken(t, r)
	what := msg.Sprintf("%s does not accept %s.", who, token)
	evidence := []analyze.Evidence{analyze.See(t.Ref, t.Text)}
	if said != nil {
		sev, conf = report.High, report.Certain
		evidence = append(evidence, analyze.Context(said.Ref(), said.Excerpt()))
		if state == nil || state.State != cri.Running {
			sev = report.Critical
			what = exitsWith(who, token, t, *said)
		}
	} else if state != nil && state.State == cri.Running && sev != report.Medium {
		note = cmp.Or(note, msg.Text("The running process was started without it or with another version, so the next start will fail."))
	}
	if v.Ref != t.Ref && v.How != running.ByAssumed {
		evidence = append(evidence, analyze.Expect(v.Ref, v.Component+" "+v.Text))
	}
	f := analyze.Finding{Subject: t.Label(), Component: runsIn(p, t.Component), Severity: sev, Confidence: conf, Text: msg.Sentences(what, why, note), Evidence: evidence}
	if flag, _, _ := strings.Cut(t.Text, "="); t.Kind != running.FlagToken && strings.HasPrefix(flag, "--") {
		f.Args.Flag, f.Text = flag[2:], msg.Sentences(f.Text, msg.Sprintf("See --%s.", flag[2:]))
	}
	minor := releases.NearestMinor(t.Component, v.Minor)
	if sev != report.Medium {
		f.Args.Change = without(p, t, minor, minor == v.Minor)
	}
	if f.Args.Change.Op == report.RenameFlag {
		r.Hint = f.Args.Change.Value
	}
	d := unwanted(p.Node(), t, cmp.Or(meantItem(t, r, minor), r.Hint))
	if f.Args.Change.Op == "" && !r.Locked && r.Presence != releases.Removed {
		d.State = defect.Unknown
	}
	f.Defect = d
	p.Report(f)
}

// describeToken returns a noun phrase for a rejected token, and a sentence about the reason.
func describeToken(t running.Token, r running.Refusal) (token, why msg.Text) {
	switch {
	case r.Locked:
		return msg.Sprintf("the feature gate %s", t.Name+"="+t.Value), msg.Sprintf("The feature gate %s.", r.Message)
	case t.Kind == running.GateToken:
		return msg.Sprintf("the feature gate %s", t.Name), msg.Sprintf("The feature gate %s.", r.Message)
	case t.Kind == running.PluginToken:
		return msg.Sprintf("the admission plugin %s", t.Name), msg.Sprintf("The plugin %s.", r.Message)
	case r.Hint != "":
		return msg.Sprintf("the flag --%s", t.Name), msg.Sprintf("Did you mean --%s?", r.Hint)
	}
	return msg.Sprintf("the flag --%s", t.Name), msg.Sprintf("The flag %s.", r.Message)
}

// exitsWith quotes the component's own error if that is short and names the token.
func exitsWith(who string, token msg.Text, t running.Token, at logs.At) msg.Text {
	if words := said.Words(at); brief(words) && strings.Contains(words, t.Name) {
		return msg.Sprintf("%s exits with \"%s\".", who, words)
	}
	return msg.Sprintf("%s exits at startup because of %s.", who, token)
}

// accepts reports whether the running container was started with the token by
// the version the manifest names.
func accepts(c *cri.Container, t running.Token, v *running.Version) bool {
	if c == nil || c.State != cri.Running || !c.Inspected || !strings.HasSuffix(c.Image, v.Text) {
		return false
	}
	return slices.ContainsFunc(c.Command, func(a string) bool {
		name, val, _ := strings.Cut(strings.TrimLeft(a, "-"), "=")
		return t.Kind == running.FlagToken && name == t.Name || t.Kind != running.FlagToken && strings.Contains(val, t.Name)
	})
}

// without is the edit after which a component no longer has a token that its release refuses. A misspelled one is corrected.
// Unless the minor is the component's own, the other items of a list stay: they may be new.
func without(p *analyze.Pass, t running.Token, minor int, own bool) (none report.Change) {
	c := config.Of(p, p.Node(), t.Component)
	if c == nil || t.Source != running.InManifest {
		return none
	}
	i := slices.IndexFunc(c.Flags, func(f staticpod.Flag) bool { return f.Ref == t.Ref && f.Text() == t.Text })
	if i < 0 || !single(c, c.Flags[i]) {
		return none
	}
	flag := c.Flags[i]
	if t.Kind == running.FlagToken {
		return blame.UnknownFlag(p, p.Node(), t.Component, minor, flag)
	}
	rest := flag.List()
	for _, item := range running.FlagTokens(t.Component, flag) {
		r, refused, _ := running.Refused(item, minor)
		if !refused || item.Kind != t.Kind || item.Text != t.Text || !own && item.Name != t.Name {
			continue
		}
		if meant := meantItem(item, r, minor); meant != "" {
			for i, entry := range rest {
				if name, _, _ := strings.Cut(entry, "="); name[strings.LastIndexByte(name, ':')+1:] == item.Name {
					rest[i] = strings.Replace(entry, item.Name, meant, 1)
				}
			}
			continue
		}
		if flag.Name == "enable-admission-plugins" && r.Presence != releases.Removed && !slices.Contains(rest, "NodeRestriction") {
			return none // it may be that plugin, misspelled
		}
		rest = slices.DeleteFunc(rest, func(entry string) bool {
			name, _, _ := strings.Cut(entry, "=")
			return name[strings.LastIndexByte(name, ':')+1:] == item.Name
		})
	}
	return setFlag(p, c, flag, rest...)
}

// meantItem is the admission plugin or feature gate of which one that never existed is a misspelling, or "".
func meantItem(t running.Token, r running.Refusal, minor int) string {
	switch {
	case r.Locked || r.Presence == releases.Removed || r.Presence == releases.NotYet:
	case t.Kind == running.PluginToken:
		plugins := strings.Fields(strings.ReplaceAll(t.Name, ";", " ")) // several, with the wrong separator
		for i, name := range plugins {
			t.Name = name
			if _, refused, _ := running.Refused(t, minor); refused {
				if plugins[i] = releases.MeantPlugin(name, minor); plugins[i] == "" {
					return ""
				}
			}
		}
		return strings.Join(plugins, ",")
	case t.Kind == running.GateToken:
		return releases.MeantGateOf(t.Component, t.Name, minor)
	}
	return ""
}

// unwanted is a token to remove, or to change to the name that was meant, if that is not "".
func unwanted(n *bundle.Node, t running.Token, meant string) defect.Flag {
	d := defect.Flag{Of: t.Component, Name: t.Name, At: blame.EditableAt(n, t.Ref), State: defect.Unwanted, Right: meant}
	if t.Kind == running.FlagToken {
		if d.Name = "--" + t.Name; meant != "" {
			d.Right = "--" + meant
		}
	}
	return d
}
