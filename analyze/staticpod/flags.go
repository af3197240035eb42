package staticpod

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/text/userinfo"
)

// A Flag is one command-line flag of a container.
type Flag struct {
	Container int    // index of the container
	Name      string // without dashes
	Value     string
	Bare      bool       // given without a value
	Dynamic   bool       // holds a $(VARIABLE) whose value is not in the manifest, or $(MASKED)
	Ref       bundle.Ref // the line it stands on

	env     string // the environment variable it was taken from, if any
	written string // the name as it stands there, where that is another spelling
}

// Text is the flag as it stands in the manifest.
func (f Flag) Text() string {
	if f.env != "" {
		return f.env + "=" + f.Value
	}
	name := "--" + cmp.Or(f.written, f.Name)
	if f.Bare {
		return name
	}
	return name + "=" + f.Value
}

// EnvFlag is the setting that an environment variable gives.
func EnvFlag(name, env, value string, ref bundle.Ref) Flag {
	value = masked.Value(value)
	return Flag{Name: name, Value: value, Dynamic: strings.Contains(value, "$("), Ref: ref, env: env}
}

// List splits a comma-separated value. The credentials of a URL stay whole, so that they can be masked.
func (f Flag) List() []string {
	var out []string
	for _, s := range userinfo.Split(f.Value) {
		if s = strings.TrimSpace(s); s != "" {
			out = append(out, s)
		}
	}
	return out
}

// An Env is one environment variable of a container.
type Env struct {
	Container   int
	Name, Value string
	Dynamic     bool // the value comes from elsewhere (valueFrom) or holds such a variable
	Ref         bundle.Ref
}

// parse fills Flags and Env.
func (p *Pod) parse() {
	room, variables := maxExpanded, 0
	for _, c := range p.Spec.Containers {
		variables += len(c.Env)
	}
	p.Env = slices.Grow(p.Env, variables)
	for i, c := range p.Spec.Containers {
		base := fmt.Sprintf("/spec/containers/%d", i)
		vars := map[string]Env{}
		for j, e := range c.Env {
			v := Env{Container: i, Name: e.Name, Dynamic: e.ValueFrom != nil, Ref: p.Ref(fmt.Sprintf("%s/env/%d", base, j))}
			if !v.Dynamic {
				v.Value, v.Dynamic = expand(e.Value, vars, len(c.EnvFrom) > 0, &room)
				v.Dynamic = v.Dynamic || p.masked(e.Value)
			}
			p.Env = append(p.Env, v)
			vars[e.Name] = v
		}
		var words []word
		add := func(s, pointer string) {
			if s == "--"+masked.Unknown { // any flag may have stood here
				p.script = p.script || i == p.Main()
				return
			}
			text, dynamic := expand(s, vars, len(c.EnvFrom) > 0, &room)
			words = append(words, word{text, dynamic || p.masked(s), pointer})
		}
		for j, s := range c.Command {
			add(s, fmt.Sprintf("%s/command/%d", base, j))
		}
		for j, s := range c.Args {
			add(s, fmt.Sprintf("%s/args/%d", base, j))
		}
		own, known := unwrap(words, p.Component())
		for j := range own {
			if w := masked.ValueIn(p.File(), own[j].text); w != own[j].text { // a word of a script
				own[j].text, own[j].dynamic = w, true
			}
		}
		// Operators wrap the component in a script that sets variables and names configuration files.
		wrapped := p.mirror && slices.Contains(shells, program(c))
		if (!known || wrapped) && i == p.Main() {
			p.script = true
		}
		p.Flags = append(p.Flags, p.flags(i, own)...)
	}
}

// maxExpanded bounds the bytes that variables put into one pod: with more arguments and
// environment Linux starts no process (ARG_MAX with the default stack).
const maxExpanded = 2 << 20

// maxReference bounds the search for the end of $(NAME).
const maxReference = 256

type word struct {
	text    string
	dynamic bool
	pointer string
}

// expand replaces $(NAME) as the kubelet does: "$$" is a dollar sign, and a
// name that is not defined stays as written. dynamic is true when a variable's
// value is not in the manifest; more says that there are variables not named here.
// A value that room has no bytes left for counts as dynamic.
func expand(s string, vars map[string]Env, more bool, room *int) (text string, dynamic bool) {
	if !strings.Contains(s, "$") {
		return s, false
	}
	var b strings.Builder
	for i := 0; i < len(s); i++ {
		if s[i] != '$' || i+1 == len(s) {
			b.WriteByte(s[i])
			continue
		}
		switch end := strings.IndexByte(s[i:min(len(s), i+maxReference)], ')'); {
		case s[i+1] == '$':
			b.WriteByte('$')
			i++
		case s[i+1] == '(' && end > 0:
			v, ok := vars[s[i+2:i+end]]
			switch {
			case ok && !v.Dynamic && len(v.Value) <= *room:
				*room -= len(v.Value)
				b.WriteString(v.Value)
			default:
				b.WriteString(s[i : i+end+1])
				dynamic = dynamic || ok || more
			}
			i += end
		default:
			b.WriteByte('$')
		}
	}
	return b.String(), dynamic
}

// flags reads --name=value, --name value and the single-dash forms that Go's
// own flag package (etcd) accepts. Kubernetes' components take --a_b for --a-b
// (WordSepNormalizeFunc in k8s.io/component-base/cli/flag); etcd does not.
func (p *Pod) flags(container int, words []word) []Flag {
	var out []Flag
	underscores := strings.HasPrefix(p.Component(), "kube-")
	for i := 0; i < len(words); i++ {
		w := words[i].text
		name, ok := strings.CutPrefix(w, "--")
		if !ok {
			if name, ok = strings.CutPrefix(w, "-"); !ok || len(name) < 2 || name[0] < 'a' || name[0] > 'z' {
				continue
			}
		}
		if name == "" {
			break // everything after "--" is not a flag
		}
		name, value, has := strings.Cut(name, "=")
		f := Flag{Container: container, Name: name, Value: value, Bare: !has, Dynamic: words[i].dynamic, Ref: p.Ref(words[i].pointer)}
		if !has && i+1 < len(words) && !strings.HasPrefix(words[i+1].text, "-") {
			i++
			f.Value, f.Bare, f.Dynamic = words[i].text, false, words[i].dynamic
		}
		if underscores && strings.Contains(name, "_") {
			f.Name, f.written = strings.ReplaceAll(name, "_", "-"), name
		}
		out = append(out, f)
	}
	return out
}

// Flag returns the last flag of a name in the component's container: the one
// that counts for a flag given twice. Where a script starts the component, every
// flag may be given and is Dynamic.
func (p *Pod) Flag(name string) (Flag, bool) {
	m := p.Main()
	for i := len(p.Flags) - 1; i >= 0; i-- {
		if f := p.Flags[i]; f.Name == name && f.Container == m {
			if lists[name] && p.Component() == APIServer {
				return p.joined(f), true
			}
			return f, true
		}
	}
	return p.unseen(name)
}

// unseen is a flag that a script may give.
func (p *Pod) unseen(name string) (Flag, bool) {
	if !p.script {
		return Flag{}, false
	}
	return Flag{Container: p.Main(), Name: name, Dynamic: true, Ref: p.Ref(fmt.Sprintf("/spec/containers/%d/command", p.Main()))}, true
}

// Scripted reports whether a script starts the component, so that its flags are
// not in the manifest.
func (p *Pod) Scripted() bool { return p.script }

// lists are flags of kube-apiserver that add up when they are repeated
// (pflag.StringSliceVar in k8s.io/apiserver's EtcdOptions).
var lists = map[string]bool{"etcd-servers": true}

// joined is the last of repeated flags with the values of all.
func (p *Pod) joined(last Flag) Flag {
	all := p.FlagAll(last.Name)
	if len(all) < 2 {
		return last
	}
	var values []string
	for _, f := range all {
		values = append(values, f.List()...)
		last.Dynamic = last.Dynamic || f.Dynamic
	}
	last.Value = strings.Join(values, ",")
	return last
}

// FlagAll returns every flag of a name in the component's container.
func (p *Pod) FlagAll(name string) []Flag {
	var out []Flag
	for _, f := range p.Flags {
		if f.Name == name && f.Container == p.Main() {
			out = append(out, f)
		}
	}
	if f, ok := p.unseen(name); ok && len(out) == 0 {
		out = append(out, f)
	}
	return out
}

// Setting is Flag for etcd, whose ETCD_* environment counts where the flag is
// not given.
func (p *Pod) Setting(name string) (Flag, bool) {
	if f, ok := p.Flag(name); ok {
		return f, true
	}
	if p.Component() != Etcd {
		return Flag{}, false
	}
	env := "ETCD_" + strings.ToUpper(strings.ReplaceAll(name, "-", "_"))
	for i := len(p.Env) - 1; i >= 0; i-- {
		if e := p.Env[i]; e.Name == env && e.Container == p.Main() {
			return Flag{Container: e.Container, Name: name, Value: e.Value, Dynamic: e.Dynamic, Ref: e.Ref, env: e.Name}, true
		}
	}
	if f, ok := p.Flag("config-file"); ok && f.Value != "" { // as on RKE2: any setting may be in the file
		return Flag{Container: f.Container, Name: name, Dynamic: true, Ref: f.Ref}, true
	}
	return Flag{}, false
}

// False reports whether a boolean flag is set to off, in any spelling.
func (f Flag) False() bool {
	v, err := strconv.ParseBool(f.Value)
	return !f.Bare && err == nil && !v
}

// True reports whether a boolean flag is on.
func (f Flag) True() bool {
	if f.Bare {
		return true
	}
	v, err := strconv.ParseBool(f.Value)
	return err == nil && v
}
