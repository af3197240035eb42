package change

import (
	"cmp"
	"fmt"
	"path"
	"strings"

	"coldplane/analyze/kubeadm/render"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// How many names and fields a text spells out.
const (
	maxNames  = 4
	maxFields = 6
)

// Text says the change in one line.
func (c *Change) Text() string {
	text := cmp.Or(c.request, c.what())
	if c.Estimated {
		text += " (time estimated)"
	}
	for _, b := range []struct{ baseline, lead string }{
		{"", ": "}, {lastRun, ". Since its last good run: "}, {backup, ". Compared with its backup copy: "}, {revision, ". Since its previous revision: "},
		{byKubeadm, ". Compared with what kubeadm writes: "},
	} {
		var fields []string
		for _, f := range c.Fields {
			if f.Baseline == b.baseline {
				fields = append(fields, fieldText(f))
			}
		}
		if len(fields) > maxFields {
			fields = append(fields[:maxFields], fmt.Sprintf("%d more", len(fields)-maxFields))
		}
		if len(fields) > 0 {
			text += b.lead + strings.Join(fields, "; ")
		}
	}
	return text
}

func (c *Change) what() string {
	switch c.Type {
	case Installation:
		if c.Source == sourceStore {
			return "cluster created"
		}
		return "Kubernetes installed on this node"
	case Restore:
		return "etcd restored from a snapshot" + c.detail
	case Boot:
		return "machine booted"
	case Version:
		return string(c.Component) + " started"
	case Manifest:
		return "manifest " + path.Base(c.Names[0]) + " " + c.Action
	}
	text := strings.TrimSpace(c.Kind + " " + msg.List(c.Names, maxNames).String() + " " + c.Action)
	if c.Client != "" {
		text += " by " + c.Client
	}
	return text
}

func fieldText(f report.ChangedField) string {
	from, to := render.Contrast(f.From, f.To)
	switch value := cmp.Or(to, from); {
	case value == "":
		return f.Name + " " + f.Op
	case f.Op == changed:
		return f.Name + " changed from " + cmp.Or(from, `""`) + " to " + cmp.Or(to, `""`)
	case f.Op == set:
		return f.Name + "=" + value
	case strings.HasPrefix(f.Name, "--"):
		return f.Name + "=" + value + " " + f.Op
	default:
		return f.Name + " (" + value + ") " + f.Op
	}
}
