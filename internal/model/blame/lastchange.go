package blame

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/provenance"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/component"
	"coldplane/internal/model/config"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// LastChange names, as a suspect, the manifest, unit, drop-in or configuration file of a component
// that was modified last before its failure began. Of a manifest it names the fields other than
// flags that are not as kubeadm writes them, and of a drop-in all that it sets.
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
	if pod := settings.Pod; pod != nil && pod.File().Origin == last.Origin {
		if fields := editedFields(c, all, name); fields != nil {
			text = msg.Sentences(text, msg.Sprintf("It differs from what kubeadm writes in %s.", msg.List(fields, 4)))
		}
	} else if strings.HasSuffix(path.Dir(last.Origin), ".service.d") {
		var names []string
		for _, s := range settings.Settings {
			if s.Ref.Origin == last.Origin && !slices.Contains(names, s.Key()) {
				names = append(names, s.Key())
			}
		}
		text = msg.Sentences(text, msg.Sprintf("It sets %s.", msg.List(names, 4)))
	}
	return text, seen, true
}

// editedFields names what is not as kubeadm writes it in a manifest, flags aside. Without the
// cluster's configuration that is by its defaults, which do not know the node's addresses and mounts.
func editedFields(c *analyze.Ctx, all config.Node, name report.ComponentName) (out []string) {
	pod := all.Of(name).Pod
	var edits []render.Change
	if d, err := drift.OnNode.Get(c); err == nil && d.Of(string(name)) != nil && d.Of(string(name)).Want != nil {
		edits = d.Of(string(name)).Edits
	} else if want := defaultPod(pod, string(name), render.Host{BindPort: 6443}); want != nil && layout.Of(c.Node()).Kubeadm {
		edits = slices.DeleteFunc(render.Compare(&pod.Pod, pod.Main(), nil, want), func(e render.Change) bool {
			switch e.Kind {
			case render.ProbeChange:
				return probeAddress.ReplaceAllString(e.Have, "") == probeAddress.ReplaceAllString(e.Want, "") || name == component.Etcd && e.Have != ""
			case render.MountChange:
				return e.Have == "" || e.Want == ""
			}
			return e.Kind == render.ImageChange
		})
	}
	for _, e := range edits {
		if e.Kind != render.FlagChange && !slices.Contains(out, e.Item) {
			out = append(out, e.Item)
		}
	}
	// kubeadm gives its three programs one version.
	sameTag := func(o report.ComponentName) bool {
		return o != name && all.Of(o).Pod != nil && all.Of(o).Pod.ImageTag() == pod.ImageTag()
	}
	three := []report.ComponentName{component.APIServer, component.ControllerManager, component.Scheduler}
	if slices.Contains(three, name) && !slices.ContainsFunc(three, func(o report.ComponentName) bool { return all.Of(o).Pod == nil || sameTag(o) }) {
		out = append(out, "image tag")
	}
	return out
}

var probeAddress = lazyregexp.New(`://[^/]*`)
