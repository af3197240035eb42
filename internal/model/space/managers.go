package space

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/internal/text/lazyregexp"
)

// A revision is the metadata of one record. Only the names, subresources and times of its field
// managers are used, which a scrubbed database has too.
type revision struct {
	objects.Head
	key, kind               string
	rev, createRev, version int64
}

// load returns a revision without managers for a record that cannot be read or decoded.
func load(s *etcdstore.Store, v etcdstore.Version) revision {
	record, err := s.Load(v, objects.MaxObject.Get())
	if err != nil {
		return revision{}
	}
	r := revision{key: v.Key, kind: etcdstore.FormatOf(record.Value).Kind, rev: v.Rev.Main, createRev: record.CreateRev, version: record.Version}
	if head, err := objects.ReadHead(record.Value); err == nil {
		r.Head = head
	}
	return r
}

type managers []objects.Manager

func (ms managers) where(ok func(objects.Manager) bool) managers {
	return slices.DeleteFunc(slices.Clone(ms), func(m objects.Manager) bool { return !ok(m) })
}

// newest are those with the latest time. Times are whole seconds, so there may be several.
func (ms managers) newest() managers {
	if len(ms) == 0 {
		return nil
	}
	last := slices.MaxFunc(ms, func(a, b objects.Manager) int { return a.Time.Compare(b.Time) })
	return ms.where(func(m objects.Manager) bool { return m.Time.Equal(last.Time) })
}

// names has "" for a name that is overwritten, or that the API server has made up.
func (ms managers) names() (out []string) {
	for _, m := range ms {
		if strings.Trim(m.Name, "x") == "" || slices.Contains([]string{"unknown", "before-first-apply", "ancient-changes"}, m.Name) {
			m.Name = ""
		}
		out = append(out, m.Name)
	}
	slices.Sort(out)
	return slices.Compact(out)
}

// LastWriters returns the field managers of which one wrote an object last.
func LastWriters(h objects.Head) []string {
	return slices.DeleteFunc(managers(h.Managers).newest().names(), func(name string) bool { return name == "" })
}

// authors wrote the object itself, and not its status or another subresource.
func (r revision) authors() managers {
	return managers(r.Managers).where(func(m objects.Manager) bool { return m.Subresource == "" })
}

// creators may have created the object. A manager's time moves on when it writes again.
func (r revision) creators() []string {
	all := r.authors()
	if early := all.where(func(m objects.Manager) bool { return m.Time.Sub(r.Created).Abs() <= time.Second }); len(early) > 0 {
		return early.names()
	}
	return all.names()
}

// updaters may have made this revision of the one before.
func (r revision) updaters(before revision) managers {
	all := managers(r.Managers)
	if changed := all.where(func(m objects.Manager) bool { return !slices.Contains(before.Managers, m) }); len(changed) > 0 {
		return changed
	}
	return all.newest()
}

// reactions is how many writes it usually takes controllers to act on a new or changed object.
const reactions = 10

// reacts reports a write that may be the answer to somebody else's.
func reacts(m objects.Manager) bool { return m.Subresource != "" || ofControlPlane(m.Name) }

// settles reports whether an update is part of the ordinary life of a new object, which its creator
// has caused. newest is the last revision at which such an object was created.
func (r revision) settles(before revision, newest int64) bool {
	by := r.updaters(before)
	byKubernetes := slices.ContainsFunc(by, func(m objects.Manager) bool { return ofControlPlane(m.Name) })
	return r.Deleted != nil && before.Deleted == nil || r.version <= reactions && slices.ContainsFunc(by, reacts) && (byKubernetes || r.rev < newest)
}

// causers may have caused this revision of the one before. A status that follows a spec which
// keeps changing is due to who changes the spec.
func (r revision) causers(before revision) []string {
	by := r.updaters(before)
	const fewChanges = 3
	if r.Generation > fewChanges && r.version <= reactions*r.Generation && slices.ContainsFunc(by, reacts) {
		by = managers(r.Managers).where(func(m objects.Manager) bool {
			return m.Subresource != "status" && (m.Time.IsZero() || by[0].Time.Sub(m.Time) < time.Minute) // scaling leaves no time
		}).newest()
		if len(by) == 0 {
			by = r.updaters(before)
		}
	}
	return by.names()
}

// controlPlane matches the field managers and users of Kubernetes' own components, and of the programs that embed them.
var controlPlane = lazyregexp.New(`^(?:(?:system:)?(?:kube-(?:apiserver|controller-manager|scheduler|proxy)|apiserver)|kubelet|system:node:.*|.*cloud-controller-manager|` +
	`hyperkube|kubelite|k0s|(?:k3s|rke2)(?:-.*)?|(?:deploy|helm-controller)@.*|(?:openshift|oauth)-(?:apiserver|controller-manager)|` +
	`clusterrole-aggregation-controller|api-priority-and-fairness-.*|validatingadmissionpolicy-status|service-cidr-controller|ResourceClaimController|PodGC|TaintManager)$`)

func ofControlPlane(name string) bool { return controlPlane.MatchString(name) }
