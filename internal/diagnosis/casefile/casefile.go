// Package casefile copies observations into a report for its digest. It selects, and concludes nothing.
package casefile

import (
	"cmp"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/kubeadm/render"
	"coldplane/analyze/objects"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/model/change"
	"coldplane/internal/model/nodestate"
	"coldplane/internal/text/gist"
	"coldplane/report"
)

// maxItems bounds each list. A digest has room for fewer.
const maxItems = 200

// Of returns the observations of a finished analysis. They may hold whatever its evidence does.
func Of(e *analyze.Engine, r *report.Report) (file report.CaseFile) {
	nodes := e.Set().All()
	if root := r.HeadlineFinding(); root != nil { // its node comes first
		slices.SortStableFunc(nodes, func(a, b *bundle.Node) int {
			return slices.Index([]string{root.Node}, b.Name) - slices.Index([]string{root.Node}, a.Name)
		})
	}
	for _, n := range nodes {
		c := e.Ctx(n)
		var compared []string
		if dir, err := staticpod.Manifests.Get(c); err == nil && layout.Of(n).Kubeadm {
			for _, name := range staticpod.Components() {
				if pod := dir.Component(name); pod != nil && pod.Main() >= 0 {
					compared = append(compared, pod.File().Origin)
					add(&file.Settings, customized(pod))
					add(&file.Running, nodestate.Unapplied(c, pod))
				}
			}
		}
		add(&file.Settings, nodestate.Settings(c, compared))
		add(&file.Host, nodestate.Host(c))
		file.Passages = append(file.Passages, passages(c)...)
	}
	if set, err := objects.Any.Get(e.Ctx(nil)); err == nil {
		add(&file.Objects, slices.Concat(nodeObjects(set), leaders(set), unreadyPods(set), warnings(set)))
	}
	return file
}

func add(list *[]report.Evidence, seen []analyze.Evidence) {
	for _, x := range seen[:min(len(seen), maxItems-len(*list))] {
		item := analyze.ToEvidence(x.Ref, "", report.RoleContext)
		item.Excerpt = gist.Elide(strings.TrimSpace(x.Excerpt), maxLine)
		*list = append(*list, item)
	}
}

// customized returns what a manifest has that kubeadm would not write without a configuration, and what it lacks.
func customized(pod *staticpod.Pod) (out []analyze.Evidence) {
	const perItem = 4
	var flags []render.Flag
	for _, f := range pod.Flags {
		if f.Container == pod.Main() {
			flags = append(flags, render.Flag{Name: f.Name, Value: f.Value})
		}
	}
	address, _ := pod.Flag("advertise-address")
	var settings []string
	for _, d := range render.Compare(&pod.Pod, pod.Main(), flags, change.DefaultPod(pod, pod.Component())) {
		ownAddress := d.Kind == render.ProbeChange && strings.Replace(d.Have, address.Value, "", 1) == d.Want
		if d.Kind != render.ImageChange && !ownAddress { // the versions have the image
			settings = append(settings, d.Item+"="+cmp.Or(d.Have, "<unset>"))
		}
	}
	for some := range slices.Chunk(settings, perItem) {
		out = append(out, analyze.Context(pod.File().Ref(), strings.Join(some, "; ")))
	}
	return out
}
