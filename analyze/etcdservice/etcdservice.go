// Package etcdservice holds the settings of an etcd that a node runs as a
// service instead of a static pod: its unit, drop-ins and environment files.
package etcdservice

import (
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
)

// A Service is an etcd service as its files configure it.
type Service struct {
	Unit  *bundle.File // nil when only environment files are there
	flags []staticpod.Flag
	env   []staticpod.Flag
}

// Setting returns a setting by its flag's name: flags count before the
// environment, the last of a name before earlier ones.
func (s *Service) Setting(name string) (staticpod.Flag, bool) {
	for _, list := range [][]staticpod.Flag{s.flags, s.env} {
		for i := len(list) - 1; i >= 0; i-- {
			if list[i].Name == name {
				return list[i], true
			}
		}
	}
	return staticpod.Flag{}, false
}

// Settings are all flags and variables, in the order of their files.
func (s *Service) Settings() []staticpod.Flag { return slices.Concat(s.env, s.flags) }

// Value is the value of a setting, "" when it is not set or holds a variable.
func (s *Service) Value(name string) string {
	if v, ok := s.Setting(name); ok && !v.Dynamic {
		return v.Value
	}
	return ""
}

// Client is an address at which the service answers clients on its own machine.
func (s *Service) Client() string {
	f, _ := s.Setting("listen-client-urls")
	urls := f.List()
	if i := slices.IndexFunc(urls, func(u string) bool { return strings.Contains(u, "//127.") || strings.Contains(u, "//localhost") }); i >= 0 {
		return urls[i]
	}
	if len(urls) == 0 || f.Dynamic {
		return "https://127.0.0.1:2379"
	}
	return strings.NewReplacer("//0.0.0.0", "//127.0.0.1", "//[::]", "//[::1]").Replace(urls[0])
}

// OnNode is the etcd service of a node, nil when no file speaks of one: most
// nodes have none.
var OnNode = &analyze.Fact[*Service]{
	Name:  "etcdservice.service",
	Kinds: []bundle.Kind{bundle.KindHost},
	Compute: func(c *analyze.Ctx) (*Service, error) {
		n := c.Node()
		s := &Service{}
		found := false
		for _, f := range layout.Glob(n, distro.EtcdService...) {
			if f, _ = n.Stat(f.Origin); f == nil || !f.Mode.IsRegular() {
				continue
			}
			b, err := f.Within(bundle.MaxFile)
			if err != nil {
				return nil, err
			}
			found = true
			if strings.HasSuffix(f.Origin, ".service") {
				s.Unit = f
			}
			s.read(f, string(b))
		}
		if !found {
			return nil, nil
		}
		return s, nil
	},
}

// read takes NAME=value lines, Environment= and ExecStart= of a file.
func (s *Service) read(f *bundle.File, text string) {
	command := false
	for i, line := range strings.Split(text, "\n") {
		line = strings.TrimSpace(line)
		if line == "" || line[0] == '#' || line[0] == ';' {
			command = false
			continue
		}
		key, value, _ := strings.Cut(line, "=")
		key = strings.TrimSpace(strings.TrimPrefix(key, "export "))
		switch {
		case command:
			s.words(f, i+1, line)
		case key == "ExecStart":
			s.words(f, i+1, value)
			command = true
		case key == "Environment":
			for _, w := range strings.Fields(strings.NewReplacer(`"`, " ", `'`, " ").Replace(value)) {
				name, v, _ := strings.Cut(w, "=")
				s.variable(f, i+1, name, v)
			}
		default:
			s.variable(f, i+1, key, strings.Trim(strings.TrimSpace(value), `"'`))
		}
		command = command && strings.HasSuffix(line, `\`)
	}
}

func (s *Service) variable(f *bundle.File, line int, name, value string) {
	if short, ok := strings.CutPrefix(name, "ETCD_"); ok {
		flag := strings.ToLower(strings.ReplaceAll(short, "_", "-"))
		s.env = append(s.env, staticpod.EnvFlag(flag, name, value, f.Line(line)))
	}
}

// words reads flags of one line of a command.
func (s *Service) words(f *bundle.File, line int, text string) {
	ws := strings.Fields(strings.TrimSuffix(text, `\`))
	for i := 0; i < len(ws); i++ {
		name, ok := strings.CutPrefix(ws[i], "-")
		if !ok {
			continue
		}
		name, value, has := strings.Cut(strings.TrimPrefix(name, "-"), "=")
		if !has && i+1 < len(ws) && !strings.HasPrefix(ws[i+1], "-") {
			i++
			value, has = ws[i], true
		}
		s.flags = append(s.flags, staticpod.Flag{Name: name, Value: strings.Trim(value, `"'`), Bare: !has, Dynamic: strings.Contains(value, "$"), Ref: f.Line(line)})
	}
}
