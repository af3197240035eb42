package blame

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/change"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

// A setting is a flag of a component, with what is known about it.
type setting struct {
	staticpod.Flag
	*subject
	files   []*file
	change  *difference // nil when no baseline differs
	removed bool        // only the baseline has it; Ref is where it belongs
	logged  bool        // Ref is a log line or a generated file, not a place to edit

	repeated bool // the flag is given more than once

	// fresh and stale say that the file with the flag was, or was not, modified
	// just before the onset. Neither is set when that is not known.
	fresh, stale bool
}

func (s *setting) directory() bool { return strings.HasSuffix(s.Name, "-dir") }

// A subject is the component on one node whose flags are examined.
type subject struct {
	pass    *analyze.Pass
	node    *bundle.Node
	program string
	onset   time.Time // zero when it, or the times of files, are not known
	times   change.Times
	config  *config.Component
	pod     *staticpod.Pod
}

// minor is the program's minor release, the newest of Kubernetes when that is not known.
func (l *subject) minor() int {
	if l.pod != nil {
		if v, ok := releases.Parse(l.pod.ImageTag()); ok {
			return v.Minor
		}
	}
	return releases.NewestMinor()
}

func (l *subject) justModified(f *bundle.File) bool { return l.times.JustEdited(f, l.onset) }

// examine returns the flags of a component, each with its files and with how it differs from a baseline.
func examine(p *analyze.Pass, n *bundle.Node, program string, onset time.Time) []*setting {
	all, _ := config.OnNode.Try(p, n) // always there
	c := all.Of(report.ComponentName(program))
	l := &subject{pass: p, node: n, program: program, config: c, pod: c.Pod}
	if l.times, _ = change.FileTimes.Try(p, n); l.times.Known {
		l.onset = onset
	}
	var out []*setting
	for _, f := range c.Flags {
		s := &setting{Flag: f, subject: l, logged: c.Generated(f)}
		if in, err := n.Stat(f.Ref.Origin); err == nil && !s.logged && !l.onset.IsZero() {
			s.fresh = l.justModified(in)
			s.stale = !s.fresh
		}
		if layout.Of(n).Configures(f.Ref.Origin) {
			s.change = &difference{weight: custom}
		}
		out = append(out, s)
	}
	given := func(name string) bool {
		return slices.ContainsFunc(out, func(s *setting) bool { return s.Name == name })
	}
	configured := program == staticpod.Etcd && given("config-file") && !layout.Of(n).HasServer() // etcd then ignores its other flags
	out = slices.DeleteFunc(out, func(s *setting) bool { return configured && s.Name != "config-file" })
	for _, s := range out {
		s.repeated = len(c.FlagAll(s.Name)) > 1
		for _, name := range s.List() {
			if path.IsAbs(name) && !s.Dynamic && s.Name != "etcd-prefix" && !strings.ContainsAny(name, "=#") {
				s.files = append(s.files, l.open(name, nil, 0)...)
			}
		}
		if change.WritesTo(s.Name) {
			for _, f := range s.files {
				f.fresh = false
			}
		}
	}
	if len(out) == 0 || c.Name == component.Kubelet && !layout.Of(n).HasServer() { // its unit has no baseline
		return out
	}
	for _, b := range l.baselines(onset) {
		for _, name := range b.compare(out) {
			if configured || c.Partial && !out[0].logged || name == "authorization-mode" && given("authorization-config") { // the file takes its place
				continue
			}
			if known, _ := releases.Flag(program, name, l.minor()); known != releases.Present && known != releases.NoTable { // no run was good with it
				continue
			}
			where := out[len(out)-1]
			out = append(out, &setting{Flag: staticpod.Flag{Name: name, Bare: true, Ref: where.Ref}, subject: l,
				change: b.change(name), removed: true, logged: where.logged, fresh: where.fresh, stale: where.stale})
		}
	}
	return out
}

var configPath = lazyregexp.New(`/[\w./-]+\.(?:ya?ml|json|conf|kubeconfig)\b`)

// unclaimed returns, as settings without a flag, the configuration files in a message
// that are in the input and that no known flag names.
func unclaimed(n *bundle.Node, program string, known []*setting, m *message) (out []*setting) {
	l := &subject{node: n, program: program}
	for _, name := range configPath.FindAllString(m.text, 4) {
		claims := func(s *setting) bool {
			return slices.ContainsFunc(s.files, func(f *file) bool { return f.path == name })
		}
		if slices.ContainsFunc(known, claims) || unreadable.MatchString(m.text) {
			continue
		}
		if files := l.open(name, nil, maxNesting); files[0].config {
			out = append(out, &setting{subject: l, files: files})
		}
	}
	return out
}
