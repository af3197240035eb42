package blame

import (
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/provenance"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// LastChange names, as a suspect, the manifest, unit, drop-in or configuration file of a component
// that was modified last before its failure began. Of a manifest it names the fields other than
// flags that are not as kubeadm writes them.
func LastChange(c *analyze.Ctx, name report.ComponentName, onset time.Time) (text msg.Text, seen analyze.Evidence, ok bool) {
	if a, err := provenance.OfNode.Get(c); err != nil || a.Times != "" {
		return "", seen, false
	}
	all, _ := config.OnNode.Get(c) // always there
	settings, l := all.Of(name), loader{node: c.Node(), onset: onset}
	var last *bundle.File
	for _, s := range settings.Settings {
		if f, err := c.Node().Stat(s.Ref.Origin); err == nil && l.justModified(f) && (last == nil || f.ModTime.After(last.ModTime)) {
			last = f
		}
	}
	if last == nil {
		return "", seen, false
	}
	at := bundle.FormatTime(last.ModTime)
	text, seen = msg.Sprintf("A suspect is %s, which was modified at %s.", last.Origin, at), analyze.Context(last.Ref(), "modified "+at)
	if d, err := drift.OnNode.Get(c); err == nil && d.Of(string(name)) != nil && d.Of(string(name)).Pod.File().Origin == last.Origin {
		var fields []string
		for _, e := range d.Of(string(name)).Edits {
			if e.Kind != render.FlagChange {
				fields = append(fields, e.Item)
			}
		}
		if fields != nil {
			text = msg.Sentences(text, msg.Sprintf("It differs from what kubeadm writes in %s.", msg.List(slices.Compact(fields), 4)))
		}
	}
	return text, seen, true
}
