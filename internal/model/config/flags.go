package config

import (
	"slices"
	"strings"

	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
)

// FlagAll returns every flag of a name. Where the input does not show whether there is one, that is a Dynamic flag.
func (c *Component) FlagAll(name string) (out []staticpod.Flag) {
	unseen, at := c.Partial, c.At
	for _, f := range c.Flags {
		if f.Name == name {
			out = append(out, f)
		} else if f.Name == "config-file" && f.Value != "" && c.Name == component.Etcd {
			unseen, at = true, f.Ref
		}
	}
	if out == nil && unseen {
		return []staticpod.Flag{{Name: name, Dynamic: true, Ref: at}}
	}
	return out
}

// Flag returns the flag that counts among those of FlagAll. A nil component has none.
func (c *Component) Flag(name string) (staticpod.Flag, bool) {
	if c != nil {
		if all := c.FlagAll(name); len(all) > 1 && c.Pod != nil && len(c.generated) == 0 { // some add up
			return c.Pod.Setting(name)
		} else if all != nil {
			return all[len(all)-1], true
		}
	}
	return staticpod.Flag{}, false
}

// Generated reports whether a flag is only known from a log, a process or a file that every start writes again.
func (c *Component) Generated(f staticpod.Flag) bool { return c.generated[f.Ref] }

// setGenerated makes such flags the command line.
func (c *Component) setGenerated(flags []staticpod.Flag) {
	c.Flags = slices.Clone(flags)
	for _, f := range flags {
		c.generated[f.Ref] = true
	}
}

// Editable reports whether a flag's place is a file that the administrator maintains,
// and not a stored object or a file that the distribution generates.
func Editable(n *bundle.Node, at bundle.Ref) bool {
	if n == nil || at.Key != "" {
		return false
	}
	if f, err := n.Stat(at.Origin); err != nil || f.Ref().Path != at.Path {
		return false
	}
	return layout.Of(n).Kubeadm || layout.Of(n).Configures(at.Origin)
}

// ParseFlags reads the --name=value words of a command line.
func ParseFlags(words []string, ref bundle.Ref) []staticpod.Flag {
	var out []staticpod.Flag
	for i, w := range words {
		w, ok := strings.CutPrefix(w, "--")
		if !ok {
			continue
		}
		name, value, has := strings.Cut(w, "=")
		if !has && i+1 < len(words) && !strings.HasPrefix(words[i+1], "-") {
			value, has = words[i+1], true
		}
		out = append(out, staticpod.Flag{Name: name, Value: value, Bare: !has, Ref: ref})
	}
	return out
}

// Node is the node that it is on.
func (c *Component) Node() *bundle.Node { return c.node }

// Arguments returns the flags that a person has put on the command line. An unknown one ends the program.
func (c *Component) Arguments() []staticpod.Flag {
	if c.Name == component.Etcd && layout.Of(c.node).EtcdConfig != "" {
		return nil // they go into its configuration file, where etcd ignores unknown keys
	}
	return slices.DeleteFunc(slices.Clone(c.Flags), func(f staticpod.Flag) bool {
		isVariable := !strings.HasPrefix(f.Text(), "-")
		return isVariable || c.Generated(f)
	})
}
