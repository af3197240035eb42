package running

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/kubeadm"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/analyze/yamlfile"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// Kinds of tokens.
const (
	FlagToken   = "flag"
	GateToken   = "feature gate"
	PluginToken = "admission plugin"
	APIToken    = "API version" // in --runtime-config
)

// Sources of tokens.
const (
	InManifest      = "manifest"
	InKubeletFlags  = "kubelet flags"
	InKubeletConfig = "kubelet configuration"
	InKubeadm       = "kubeadm-config"
	InKubeletMap    = "kubelet-config ConfigMap"
)

// A Token is a flag, feature gate or admission plugin somebody gives a
// component, and where.
type Token struct {
	Component string
	Kind      string
	Name      string // without dashes
	Value     string // of a flag; "true" or "false" of a gate
	Source    string
	Text      string // as it stands there
	Ref       bundle.Ref
}

// Label is the token as a message names it.
func (t Token) Label() string { return t.LabelMessage().String() }

// LabelMessage is Label as a translatable message.
func (t Token) LabelMessage() msg.Text {
	switch t.Kind {
	case FlagToken:
		return msg.Plain(t.Component + " --" + t.Name)
	case GateToken:
		return msg.Sprintf("%s feature gate %s", t.Component, t.Name)
	case APIToken:
		return msg.Plain(t.Component + " --runtime-config=" + t.Name)
	}
	return msg.Sprintf("%s admission plugin %s", t.Component, t.Name)
}

// Part is what to take away so that the token is gone: of a flag with several
// gates or plugins only the one.
func (t Token) Part() string { return t.PartMessage().String() }

// PartMessage is Part as a translatable message.
func (t Token) PartMessage() msg.Text {
	flag, _, ok := strings.Cut(t.Text, "=")
	if t.Kind == FlagToken || !ok || !strings.HasPrefix(flag, "--") {
		return msg.Plain(t.Text)
	}
	return msg.Sprintf("%s from %s", t.Name, flag)
}

// expand adds the gates and plugins that a flag's value names.
func expand(t Token) []Token {
	out := []Token{t}
	etcd := t.Component == staticpod.Etcd
	if etcd && t.Name != "feature-gates" {
		return out
	}
	switch t.Name {
	case "feature-gates":
		for p := range strings.SplitSeq(t.Value, ",") {
			name, val, ok := strings.Cut(strings.TrimSpace(p), "=")
			if !ok || name == "" || strings.Contains(name, "$(") {
				continue
			}
			// Since 1.31 a gate may be given for one component: kube:Name=true.
			if i := strings.LastIndexByte(name, ':'); i >= 0 && !etcd {
				name = name[i+1:]
			}
			g := t
			g.Kind, g.Name, g.Value = GateToken, strings.TrimSpace(name), strings.TrimSpace(val)
			out = append(out, g)
		}
	case "runtime-config":
		for p := range strings.SplitSeq(t.Value, ",") {
			key, _, _ := strings.Cut(strings.TrimSpace(p), "=")
			if parts := strings.Split(key, "/"); len(parts) > 1 {
				g := t
				g.Kind, g.Name, g.Value = APIToken, parts[0]+"/"+parts[1], ""
				out = append(out, g)
			}
		}
	case "enable-admission-plugins", "disable-admission-plugins", "admission-control":
		for p := range strings.SplitSeq(t.Value, ",") {
			if p = strings.TrimSpace(p); p != "" && !strings.Contains(p, "$(") {
				g := t
				g.Kind, g.Name, g.Value = PluginToken, p, ""
				out = append(out, g)
			}
		}
	}
	return out
}

// PodTokens are the tokens of a component's manifest.
func PodTokens(p *staticpod.Pod) []Token {
	var out []Token
	for _, f := range p.Flags {
		if f.Container != p.Main() {
			continue
		}
		out = append(out, FlagTokens(p.Component(), f)...)
	}
	return out
}

// KubeletTokens are the tokens of the kubelet's command line and configuration.
func KubeletTokens(flags kubelet.Flags, cfg *kubelet.Config) []Token {
	var out []Token
	for _, f := range flags {
		text := "--" + f.Name
		if f.Value != "" {
			text += "=" + f.Value
		}
		out = append(out, expand(Token{Component: Kubelet, Kind: FlagToken, Name: f.Name, Value: f.Value, Source: InKubeletFlags, Text: text, Ref: f.Ref})...)
	}
	if cfg != nil {
		out = append(out, gates(Kubelet, InKubeletConfig, cfg.FeatureGates, cfg.Ref)...)
	}
	return out
}

// MapTokens are the feature gates of the kubelet-config ConfigMap.
func MapTokens(d *yamlfile.Doc) []Token {
	var c kubelet.KubeletConfiguration
	if d == nil || d.DecodeMasked(&c) != nil {
		return nil
	}
	return gates(Kubelet, InKubeletMap, c.FeatureGates, d.Ref)
}

func gates(component, source string, m map[string]bool, ref func(pointer string) bundle.Ref) []Token {
	var out []Token
	for name, on := range m {
		out = append(out, Token{Component: component, Kind: GateToken, Name: name, Value: strconv.FormatBool(on), Source: source,
			Text: fmt.Sprintf("featureGates: %s: %t", name, on), Ref: ref("/featureGates/" + name)})
	}
	slices.SortFunc(out, func(a, b Token) int { return strings.Compare(a.Name, b.Name) })
	return out
}

// ConfigTokens are the extraArgs of a ClusterConfiguration.
func ConfigTokens(c *kubeadm.Config) []Token {
	var out []Token
	add := func(component, base string, args kubeadm.Args) {
		for _, a := range args {
			out = append(out, expand(Token{Component: component, Kind: FlagToken, Name: a.Name, Value: a.Value, Source: InKubeadm,
				Text: fmt.Sprintf("%s extraArgs %s: %s", component, a.Name, a.Value), Ref: c.Ref(base + "/extraArgs" + a.Pointer)})...)
		}
	}
	add(staticpod.APIServer, "/apiServer", c.APIServer.ExtraArgs)
	add(staticpod.ControllerManager, "/controllerManager", c.ControllerManager.ExtraArgs)
	add(staticpod.Scheduler, "/scheduler", c.Scheduler.ExtraArgs)
	if l := c.Etcd.Local; l != nil {
		add(staticpod.Etcd, "/etcd/local", l.ExtraArgs)
	}
	return out
}

// A Refusal says why a release does not accept a token.
type Refusal struct {
	releases.Presence
	RemovedIn int      // first minor without it, 0 when not removed
	Locked    bool     // the gate is there, its value may not be changed
	Why       string   // "was removed in 1.27", "does not exist in 1.37", ...
	Message   msg.Text // Why, translatable
	Hint      string   // a flag it may have been meant to be
}

// Refused reports whether a component of a minor (1.N; etcd 3.N) refuses the
// token. known is false when the release is not in the tables.
func Refused(t Token, minor int) (r Refusal, refused, known bool) {
	defer func() { r.Why = r.Message.String() }()
	series := "1."
	if t.Component == staticpod.Etcd {
		series = "3."
	}
	last := -1
	switch t.Kind {
	case FlagToken:
		r.Presence, last = releases.Flag(t.Component, t.Name, minor)
	case GateToken:
		if flag, _ := releases.Flag(t.Component, "feature-gates", minor); flag == releases.NotYet { // etcd 3.5 refuses the flag itself
			r.Presence = releases.Present
			break
		}
		var g releases.Gate
		r.Presence, g, last = releases.GateOf(t.Component, t.Name, minor)
		if r.Presence == releases.Present && g.Locked {
			if on, err := strconv.ParseBool(t.Value); err == nil && on != g.Default {
				r.Locked = true
				r.Message = msg.Sprintf("is locked to %t in %s%d", g.Default, series, minor)
				return r, true, true
			}
		}
	case PluginToken:
		r.Presence, last = releases.AdmissionPlugin(t.Name, minor)
	case APIToken:
		if r.Presence, last = releases.GroupVersion(t.Name, minor); r.Presence == releases.Never { // such as api/all
			r.Presence = releases.Present
		}
	}
	switch r.Presence {
	case releases.NoTable:
		return r, false, false
	case releases.Present:
		return r, false, true
	case releases.Removed:
		r.RemovedIn = last + 1
		for r.RemovedIn > minor { // it was gone and came back later
			r.RemovedIn = minor
		}
		r.Message = msg.Sprintf("was removed in %s%d", series, r.RemovedIn)
	case releases.NotYet:
		r.Message = msg.Sprintf("does not exist in %s%d yet", series, minor)
	default:
		r.Message = msg.Sprintf("does not exist in %s%d", series, minor)
		if t.Kind == FlagToken {
			r.Hint = releases.Nearest(t.Component, t.Name, minor)
		}
	}
	return r, true, true
}

// FlagTokens are those of one flag on a component's command line.
func FlagTokens(component string, f staticpod.Flag) []Token {
	return expand(Token{Component: component, Kind: FlagToken, Name: f.Name, Value: f.Value, Source: InManifest, Text: f.Text(), Ref: f.Ref})
}
