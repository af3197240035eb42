// Package change lists what was changed on the nodes and in the cluster: manifests, units,
// configuration files, certificates, boots, versions, restores, and the objects that the control plane
// depends on. Routine writes are left out, and an installation is one change.
//
// The timeline shows these changes, and package propose makes leads of them.
package change

import (
	"cmp"
	"slices"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/drift"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/model/config"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// The values of report.Changed.Type.
const (
	Manifest     = "manifest"
	Unit         = "unit"
	File         = "file"
	Certificate  = "certificate"
	Boot         = "boot"
	Version      = "version"
	Object       = "object"
	Installation = "installation"
	Restore      = "restore"
)

// The values of report.Changed.Action.
const (
	created = "created"
	written = "written"
	deleted = "deleted"
	started = "started"
	stopped = "stopped"
)

// The values of report.ChangedField.Op.
const (
	added   = "added"
	removed = "removed"
	changed = "changed"
	set     = "set"
)

// The values of report.ChangedField.Baseline.
const (
	lastRun   = "run"
	backup    = "backup"
	revision  = "revision"
	byKubeadm = "kubeadm"
)

// A Change is something that was changed at a known time.
type Change struct {
	report.Changed
	Time      time.Time            // by the clock of Ref's node, unless Ref is a stored object
	Until     time.Time            // set if it happened at some time from Time to Until
	Component report.ComponentName // empty if it concerns none or several
	Source    string               // as in report.Event
	Ref       bundle.Ref

	text      msg.Text      // says all of it, if set
	request   msg.Text      // the audit log's account of it
	after     report.Reason // of a boot: the event that shows how the machine went down
	startedAt int64         // the revision after a restore, if it is known
}

// HasEarlierVersion reports whether a field differs from what the file is known to have had before.
func (c *Change) HasEarlierVersion() bool {
	return slices.ContainsFunc(c.Fields, func(f report.ChangedField) bool { return f.Baseline == lastRun || f.Baseline == backup })
}

// OnNode are the changes of a node, the oldest first. It is always there.
var OnNode = &analyze.Fact[[]Change]{
	Name: "change.node", Ambient: true,
	Needs: []analyze.Need{FileTimes, config.OnNode, health.OnNode, logs.OnNode, drift.OnNode, drift.Kubelet, objects.Cluster},
	Compute: func(c *analyze.Ctx) ([]Change, error) {
		times, _ := FileTimes.Get(c) // always there
		return sorted(slices.Concat(times.installation(), manifests(c, times), files(c, times), issued(c, times), boots(c, times), versions(c), restores(c))), nil
	},
}

func sorted(list []Change) []Change {
	list = slices.DeleteFunc(list, func(c Change) bool { return c.Time.IsZero() })
	slices.SortStableFunc(list, func(a, b Change) int {
		return cmp.Or(a.Time.Compare(b.Time), cmp.Compare(a.Kind, b.Kind), slices.Compare(a.Names, b.Names), cmp.Compare(a.Component, b.Component))
	})
	return list
}

// oneCommand is how long a command may take to write several files or objects.
const oneCommand = 10 * time.Second

// Grouped joins the like changes that one command made, such as a renewal of all certificates.
// The list is sorted by time.
func Grouped(list []Change) (out []Change) {
	type likeness struct{ typ, action, kind, client string }
	latest := map[likeness]int{}
	for _, c := range list {
		if len(c.Names) > 0 && len(c.Fields) == 0 && c.Type != Manifest && c.request == "" && c.text == "" {
			like := likeness{c.Type, c.Action, c.Kind, c.Client}
			if i, ok := latest[like]; ok && c.Time.Sub(out[i].Time) <= oneCommand {
				out[i].Names = append(out[i].Names, c.Names...)
				if out[i].Component != c.Component {
					out[i].Component = ""
				}
				continue
			}
			latest[like], c.Names = len(out), slices.Clone(c.Names)
		}
		out = append(out, c)
	}
	return out
}

// Gaps says which changes the input cannot show.
func Gaps(c *analyze.Ctx) (out []report.Gap) {
	add := func(kind bundle.Kind, node string, why bundle.Reason, detail string) {
		out = append(out, report.Gap{Evidence: string(kind), Node: node, Reason: string(why), Detail: detail})
	}
	for _, n := range c.Set().Nodes {
		if times, _ := FileTimes.Of(c, n); !times.Known {
			add(bundle.KindFiles, n.Name, bundle.NotCollected, msg.Const("Changes of files may be missing, because the input lacks the files or their modification times."))
		}
	}
	if _, err := objects.Cluster.Get(c); err != nil {
		add(bundle.KindStore, "", bundle.ReasonOf(err), msg.Const("Changes of objects may be missing, because the input has no readable etcd database."))
	}
	return out
}

// Precedes reports that a change came shortly before a failure began. A later one is usually an attempt at repair.
func Precedes(at, onset time.Time) bool { return JustBefore(at, onset) && at.Sub(onset) <= OnsetError }

// OnsetError is how much too early an onset can be. Some are the last renewal of a Lease.
const OnsetError = 10 * time.Second
