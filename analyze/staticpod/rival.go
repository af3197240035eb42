package staticpod

import (
	"coldplane/analyze"
	"coldplane/bundle"
)

// Rival returns the pod that the kubelet keeps in place of Component's, because
// its file gives the same pod and comes later by name; nil when there is none.
func (d *Dir) Rival(component string) *Pod {
	pod := d.Component(component)
	if pod == nil {
		return nil
	}
	var last *Pod
	for _, e := range d.Entries { // sorted by name
		if q := e.Pod; q != nil && q.Name == pod.Name && q.Namespace == pod.Namespace {
			last = q
		}
	}
	if last == pod {
		return nil
	}
	return last
}

// JudgesOne records that a question about a component was asked of one of two
// files that give its pod, and not of the one the kubelet keeps: it is no pass.
func (d *Dir) JudgesOne(p *analyze.Pass, component string) {
	if r := d.Rival(component); r != nil {
		p.Unknown(bundle.KindManifests, p.Node(), bundle.Undecided, r.File().Name()+" defines the same pod and takes precedence, but only "+d.Component(component).File().Name()+" was checked")
	}
}
