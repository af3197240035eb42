package userrules

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcdservice"
	"coldplane/analyze/kubelet"
	"coldplane/analyze/running"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/health"
	"coldplane/report"
)

func componentList() collection {
	return collection{
		typ: "Component", wants: staticpod.Manifests, uses: []analyze.Need{etcdservice.OnNode, kubelet.CommandLine, running.OnNode, health.OnNode},
		items: func(v *view) (all []*item, _ gap) {
			for _, n := range v.machines() {
				for _, name := range append(staticpod.Components(), running.Kubelet) {
					if it := v.component(n, name); it != nil {
						all = append(all, it)
					}
				}
			}
			if len(all) == 0 {
				return nil, missing(bundle.KindManifests, nil, bundle.NotCollected, "no components in the input")
			}
			return all, nil
		},
	}
}

// machines are the nodes that are more than a database file.
func (v *view) machines() []*bundle.Node {
	return slices.DeleteFunc(slices.Clone(v.pass.Nodes()), func(n *bundle.Node) bool { return n.StoreOnly })
}

// A commandLine is what the files of a node say about how a component is started.
type commandLine struct {
	ref   bundle.Ref // zero if no file shows that the component exists
	flags []staticpod.Flag
	more  gap // why it may have other flags
}

// component returns nil if the node is known not to run it.
func (v *view) component(n *bundle.Node, name string) *item {
	c := v.commandLine(n, name)
	it := &item{node: n, subject: name, component: report.ComponentName(name), evidence: analyze.See(c.ref, name)}
	values := map[string]any{
		"name": name, "node": n.Name,
		"version": missing(bundle.KindManifests, n, bundle.NotCollected, "its version is unknown"),
		"health":  missing(bundle.KindCRI, n, bundle.NotCollected, "its health is unknown"),
	}
	if r, err := running.OnNode.Try(v.pass, n); err == nil && r.Of(name) != nil && r.Of(name).Certain() {
		values["version"], it.evidence = r.Of(name).Version.String(), analyze.See(r.Of(name).Ref, name+" "+r.Of(name).Text)
	}
	if h, err := health.OnNode.Try(v.pass, n); err == nil {
		if s := h.Of(it.component); s.Expected && s.Now().State != health.Unknown {
			values["health"] = string(s.Now().State)
			if it.evidence.Ref.Path == "" {
				it.evidence = analyze.See(s.Now().Ref, s.Now().Text.String())
			}
		}
	}
	switch seen := it.evidence.Ref.Path != ""; {
	case !seen && c.more == nil:
		return nil
	case !seen:
		it.unseen = c.more
	case c.ref.IsZero() && c.more == nil:
		c.more = missing(bundle.KindManifests, n, bundle.Absent, "no file gives its flags")
	}
	values["flags"] = v.flagsOf(it, c)
	it.value = v.record(values, nil)
	return it
}

func (v *view) commandLine(n *bundle.Node, name string) (c commandLine) {
	if l := layout.Of(n); l.Recognised && !l.Kubeadm {
		c.more = missing(bundle.KindManifests, n, bundle.Unsupported, "its flags are not read on "+l.Title)
	}
	if name == running.Kubelet {
		flags, err := kubelet.CommandLine.Try(v.pass, n)
		if err != nil && !bundle.IsAbsent(err) {
			c.more = gapOf(bundle.KindKubelet, n, err)
		}
		for _, f := range flags {
			c.ref = f.Ref
			c.flags = append(c.flags, staticpod.Flag{Name: f.Name, Value: f.Value, Bare: f.Value == "", Dynamic: strings.Contains(f.Value, "$"), Ref: f.Ref})
		}
		if err == nil && c.more == nil {
			c.more = otherKubeletFlags(n, flags)
		}
		return c
	}
	dir, err := staticpod.Manifests.Try(v.pass, n)
	if err == nil && dir.Component(name) != nil {
		return podCommandLine(n, dir.Component(name))
	}
	if s, _ := etcdservice.OnNode.Try(v.pass, n); s != nil && name == staticpod.Etcd && len(s.Settings()) > 0 {
		return withConfigFile(n, commandLine{ref: s.Settings()[0].Ref, flags: s.Settings()})
	}
	switch {
	case err != nil:
	case dir.Broken(name) != nil:
		c.ref, err = dir.Broken(name).File.Ref(), dir.Broken(name).Err
	default:
		err = n.Whole(dir.Path)
	}
	if err != nil && !bundle.IsAbsent(err) {
		c.more = gapOf(bundle.KindManifests, n, err)
	}
	return c
}

// otherKubeletFlags says why the kubelet may have more flags than those that were read, or returns nil.
func otherKubeletFlags(n *bundle.Node, flags kubelet.Flags) gap {
	if !slices.ContainsFunc(flags, func(f kubelet.Flag) bool { return strings.Contains(f.Ref.Origin, "/kubelet.service") }) {
		return missing(bundle.KindKubelet, n, bundle.NotCollected, "the systemd unit that sets its flags is not in the input")
	}
	defaults := []string{"/etc/default/kubelet", "/etc/sysconfig/kubelet"} // a node has one of them
	if i := slices.IndexFunc(defaults, func(path string) bool { _, err := n.Stat(path); return err == nil }); i >= 0 {
		defaults = defaults[i : i+1]
	}
	for _, path := range append(defaults, kubelet.FlagsEnvPath) {
		f, err := n.Stat(path)
		if err == nil {
			_, err = f.Within(bundle.MaxFile)
		}
		if err != nil && !bundle.IsAbsent(err) {
			return missing(bundle.KindKubelet, n, bundle.ReasonOf(err), path+" was not read, and may set any flag")
		}
	}
	return nil
}

func podCommandLine(n *bundle.Node, pod *staticpod.Pod) commandLine {
	c := commandLine{ref: pod.ImageRef()}
	for _, e := range pod.Env {
		if name, ok := strings.CutPrefix(e.Name, "ETCD_"); ok && e.Container == pod.Main() && pod.Component() == staticpod.Etcd {
			f, _ := pod.Setting(strings.ToLower(strings.ReplaceAll(name, "_", "-")))
			c.flags = append(c.flags, f)
		}
	}
	for _, f := range pod.Flags {
		if f.Container == pod.Main() {
			f, _ = pod.Flag(f.Name)
			c.flags = append(c.flags, f)
		}
	}
	main := pod.Spec.Containers[pod.Main()]
	expands := func(word string) bool { return !strings.HasPrefix(word, "-") && strings.Contains(word, "$") }
	if pod.Scripted() || slices.ContainsFunc(slices.Concat(main.Command, main.Args), expands) {
		c.more = missing(bundle.KindManifests, n, bundle.Undecided, "a script starts it, and may set any flag")
	}
	return withConfigFile(n, c)
}

// withConfigFile opens the flags of an etcd that reads its settings from a file.
func withConfigFile(n *bundle.Node, c commandLine) commandLine {
	if slices.ContainsFunc(c.flags, func(f staticpod.Flag) bool { return f.Name == "config-file" }) {
		c.more = missing(bundle.KindManifests, n, bundle.Undecided, "its --config-file may set any flag")
	}
	return c
}

// flagsOf returns the flags by name. The last of a name counts.
func (v *view) flagsOf(it *item, c commandLine) *mapping {
	m := &mapping{view: v, more: c.more}
	byName := map[string]staticpod.Flag{}
	for _, f := range c.flags {
		if _, again := byName[f.Name]; !again && f.Name != "" {
			m.keys = append(m.keys, f.Name)
		}
		byName[f.Name] = f
	}
	m.find = func(name string) (any, bool) {
		f, ok := byName[name]
		if !ok {
			return c.more, c.more != nil
		}
		var value any = f.Value
		switch {
		case f.Bare:
			value = "true"
		case f.Dynamic:
			value = missing(bundle.KindManifests, it.node, bundle.Undecided, "the value of --"+name+" is not in the input")
		case redact.Withheld("--" + name + "=" + f.Value):
			value = missing(bundle.KindManifests, it.node, bundle.Redacted, "the value of --"+name+" is redacted")
			f = staticpod.Flag{Name: name, Bare: true, Ref: f.Ref}
		}
		if !slices.ContainsFunc(v.flags, func(r readFlag) bool { return r.Name == name && r.of == it }) {
			v.flags = append(v.flags, readFlag{it, f})
		}
		return value, true
	}
	return m
}
