package config

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze/kubeconfig"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/evidence/masked"
	"coldplane/internal/evidence/yamlfields"
	"coldplane/internal/text/lazyregexp"
)

const (
	maxFile     = 1 << 20
	maxSettings = 2000
	maxNesting  = 3 // admission configuration, plugin configuration, kubeconfig
)

var configFile = lazyregexp.New(`\.(?:ya?ml|json|conf|kubeconfig|cfg)$|/[^./]*config$`)

// add adds a setting, and those of the file that it names.
func (c *Component) add(s *Setting, namesFile bool) {
	depth := 0
	for p := s; p != nil; p = p.Parent {
		depth++
	}
	if len(c.Settings) < maxSettings {
		c.Settings = append(c.Settings, s)
		if namesFile && depth <= maxNesting && configFile.MatchString(s.Value) {
			c.readFile(c.Mount(s.Value).HostPath, s)
		}
	}
}

func (c *Component) content(name string) (*bundle.File, string) {
	f, err := c.node.Stat(name)
	if err != nil || !f.Mode.IsRegular() || distro.Secret(name) {
		return nil, ""
	}
	b, err := f.Bytes(maxFile)
	if err != nil {
		return nil, ""
	}
	return f, string(b)
}

// kept are the values that can say what a component depends on: paths, addresses and limits.
// Other values may be secrets.
var kept = lazyregexp.New(`^(?:/|(?:https?|unix|tcp)://|-?\d{1,9}$)`)

// readFile adds the fields of a YAML file. Of a kubeconfig only the current context counts.
func (c *Component) readFile(name string, parent *Setting) {
	f, text := c.content(name)
	if f == nil {
		return
	}
	fields, _ := yamlfields.Parse([]byte(text))
	if fields.Value("kind") == "Config" || slices.ContainsFunc(fields, func(at *yamlfields.Field) bool { return at.Path[0] == "clusters" }) {
		if k, err := kubeconfig.Read(f); err == nil {
			c.addKubeconfig(k, parent)
		}
		return
	}
	for _, at := range fields {
		s := &Setting{Source: Field, Name: at.Key(), Value: known(f, at.Value), Ref: f.Line(at.Line), Parent: parent}
		if flag, value, ok := strings.Cut(s.Value, "="); ok && strings.HasSuffix(strings.TrimSuffix(s.Name, "+"), "-arg") { // k3s and RKE2
			s.Source, s.Name, s.Value = Flag, strings.TrimLeft(flag, "-"), value
		}
		if !kept.MatchString(s.Value) {
			continue
		}
		for i := len(at.Path) - 1; i > 0 && s.Label == ""; i-- {
			s.Label = known(f, fields.Value(append(slices.Clone(at.Path[:i]), "name")...))
		}
		c.add(s, at.NamesFile() || s.Source == Flag)
	}
}

func known(f *bundle.File, value string) string {
	if hidden := masked.Value(value); hidden != value && masked.In(f) {
		return hidden
	}
	return value
}

func (c *Component) addKubeconfig(k *kubeconfig.Config, parent *Setting) {
	if k.Server != nil {
		s := &Setting{Source: Field, Name: "server", Value: k.Server.Scheme + "://" + k.Server.Host, Ref: k.ServerRef, Parent: parent}
		if parent != nil {
			s.Label = parent.Label
		}
		c.add(s, false)
	}
	for i, m := range []kubeconfig.Material{k.CA, k.Cert, k.Key} {
		if name := []string{"certificate-authority", "client-certificate", "client-key"}[i]; m.Path != "" && !m.Inline {
			c.add(&Setting{Source: Field, Name: name, Value: m.Path, Ref: m.Line, Parent: parent}, false)
		}
	}
}

var assignment = lazyregexp.New(`^\s*([A-Za-z_][\w.]*)\s*=\s*(.*?)\s*$`)

// assignments calls visit for each NAME=VALUE line of a unit, an environment file or a TOML file,
// with the section that it is in.
func (c *Component) assignments(name string, visit func(section string, s *Setting)) {
	f, text := c.content(name)
	section := ""
	for i, line := range strings.Split(text, "\n") {
		if m := assignment.FindStringSubmatch(line); m != nil {
			visit(section, &Setting{Name: m[1], Value: known(f, strings.Trim(m[2], `"'`)), Ref: f.Line(i + 1)})
		} else if line = strings.TrimSpace(line); strings.HasPrefix(line, "[") {
			section = strings.Trim(line, "[]")
		}
	}
}

// readUnit adds the directives and the environment of a service and its drop-ins.
func (c *Component) readUnit(unit string) {
	for _, name := range []string{".service", ".service.d/*.conf"} {
		var files []*bundle.File
		for _, dir := range []string{"/usr/lib/systemd/system/", "/lib/systemd/system/", "/usr/local/lib/systemd/system/", "/etc/systemd/system/", "/etc/systemd/system.control/"} {
			files = append(files, c.node.Glob(dir+unit+name)...)
		}
		slices.SortStableFunc(files, func(a, b *bundle.File) int { return strings.Compare(a.Name(), b.Name()) })
		for _, f := range files {
			c.assignments(f.Origin, func(_ string, s *Setting) { c.addDirective(f, s) })
		}
	}
}

func (c *Component) addDirective(f *bundle.File, s *Setting) {
	switch s.Name {
	case "Environment":
		for word := range strings.FieldsSeq(s.Value) {
			if name, value, ok := strings.Cut(strings.Trim(word, `"'`), "="); ok && !strings.HasPrefix(name, "-") {
				c.add(&Setting{Source: Variable, Name: name, Value: known(f, value), Ref: s.Ref}, false)
			}
		}
	case "EnvironmentFile":
		c.assignments(strings.TrimPrefix(s.Value, "-"), func(_ string, v *Setting) {
			v.Source = Variable
			c.add(v, false)
		})
	default:
		s.Source = Directive
		c.add(s, false)
	}
}

// readRuntime adds the units and the TOML files of containerd and CRI-O. The name of a key is
// that of its table's last part too, where the key alone says little: "grpc.address".
func (c *Component) readRuntime() {
	c.readUnit("containerd")
	c.readUnit("crio")
	for _, pattern := range []string{"/etc/containerd/config.toml", "/etc/containerd/conf.d/*.toml", "/etc/crio/crio.conf", "/etc/crio/crio.conf.d/*"} {
		for _, f := range c.node.Glob(pattern) {
			c.assignments(f.Origin, func(table string, s *Setting) {
				if s.Source = Field; s.Name == "address" {
					s.Name = strings.TrimPrefix(path.Ext("."+table), ".") + ".address"
				}
				c.add(s, false)
			})
		}
	}
}

// readServer adds the configuration of k3s, RKE2 or k0s.
func (c *Component) readServer(l *distro.Layout) {
	if l.Kubeadm {
		return
	}
	for _, unit := range l.Units[:min(1, len(l.Units))] {
		c.readUnit(unit)
	}
	for _, f := range layout.Glob(c.node, l.ConfigFiles...) {
		c.readFile(f.Origin, nil)
	}
}
