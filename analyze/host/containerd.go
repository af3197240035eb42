package host

import (
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/text/lazyregexp"
)

// ContainerdConfig is the part of containerd's configuration that is asked for.
type ContainerdConfig struct {
	// SystemdCgroup is the value in the options of the runtime runc; nil when
	// the file does not set it.
	SystemdCgroup *bool
	Ref           bundle.Ref // of the line, or the file
	Excerpt       string
	Default       bool              // nothing sets it, here or in a file that is taken in: cgroupfs
	Version       string            // of the configuration: "2", "3"
	NoCRI         *analyze.Evidence // where the plugin is switched off that kubelets talk to
}

var (
	tomlTable = lazyregexp.New(`^\s*\[([^\[\]]+)\]`)
	criPlugin = lazyregexp.New(`["'](?:io\.containerd\.grpc\.v1\.)?cri["']`)
	tomlValue = lazyregexp.New(`^\s*"?([A-Za-z_]+)"?\s*=\s*"?([^"#]*)"?`)
)

// Containerd is /etc/containerd/config.toml. The options of runc stand under
// plugins."io.containerd.grpc.v1.cri" (version 2) or
// plugins."io.containerd.cri.v1.runtime" (version 3).
var Containerd = &analyze.Fact[*ContainerdConfig]{
	Name:  "host.containerd",
	Kinds: []bundle.Kind{bundle.KindFiles},
	Compute: func(c *analyze.Ctx) (*ContainerdConfig, error) {
		f, err := c.Node().Stat("/etc/containerd/config.toml")
		if err != nil {
			return nil, err
		}
		lines := linesOf(f)
		if lines == nil {
			return nil, &bundle.MissingError{Evidence: f.Origin, Reason: bundle.Unreadable, Ref: f.Ref()}
		}
		out := &ContainerdConfig{Ref: f.Ref()}
		table, newer, more := "", false, false
		for _, l := range lines {
			if strings.HasPrefix(strings.TrimSpace(l.text), "#") {
				continue
			}
			if m := tomlTable.FindStringSubmatch(l.text); m != nil {
				table = m[1]
				newer = newer || strings.Contains(table, "io.containerd.")
				continue
			}
			m := tomlValue.FindStringSubmatch(l.text)
			if m == nil {
				continue
			}
			switch {
			case table == "" && m[1] == "version":
				out.Version = strings.TrimSpace(m[2])
			case table == "" && m[1] == "imports":
				more = more || takesIn(c.Node(), l.text)
			case table == "" && m[1] == "disabled_plugins" && criPlugin.MatchString(l.text):
				ev := analyze.See(l.ref, strings.TrimSpace(l.text))
				out.NoCRI = &ev
			case m[1] == "SystemdCgroup" && strings.Contains(table, "runtimes") && strings.HasSuffix(strings.TrimSpace(table), ".options"):
				yes := strings.TrimSpace(m[2]) == "true"
				out.SystemdCgroup, out.Ref, out.Excerpt = &yes, l.ref, strings.TrimSpace(l.text)
			}
		}
		if out.Version == "" && newer && out.SystemdCgroup != nil && *out.SystemdCgroup {
			no := false
			out.SystemdCgroup, out.Excerpt = &no, out.Excerpt+" (ignored because the file lacks version = 2)"
		}
		out.Default = out.SystemdCgroup == nil && !more
		return out, nil
	},
}

var quoted = lazyregexp.New(`"([^"]+)"`)

// takesIn reports whether a line of imports leads to files, or may: where their directory
// was not collected.
func takesIn(n *bundle.Node, line string) bool {
	for _, m := range quoted.FindAllStringSubmatch(line, -1) {
		p := m[1]
		if !path.IsAbs(p) {
			p = path.Join("/etc/containerd", p)
		}
		if _, err := n.ReadDir(path.Dir(p)); err != nil && !bundle.IsAbsent(err) || len(n.Glob(p)) > 0 {
			return true
		}
	}
	return false
}
