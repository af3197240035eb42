package rescue

import (
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

// A LaterWrite is how a key has changed since the revision of the snapshot.
type LaterWrite struct {
	Key      string `json:"key"`
	Change   string `json:"change"` // created, modified or deleted
	Revision int64  `json:"revision"`
}

// laterWrites returns what a rollback takes back. A key that came and went in between is no loss.
func (p *planner) laterWrites() []LaterWrite {
	out := []LaterWrite{}
	if p.Revision == p.h.Latest() {
		return out
	}
	for key := range p.h.Keys() {
		then, existed := p.h.KeyAt(key, p.Revision)
		now, exists := p.h.KeyAt(key, p.h.Latest())
		existed, exists = existed && then.Reason != history.Outdated, exists && now.Reason != history.Outdated
		w := LaterWrite{kubevalue.PrintableKey([]byte(key)), "modified", now.Revision}
		switch {
		case existed && !exists:
			versions := p.h.Versions(key)
			w.Change, w.Revision = "deleted", versions[len(versions)-1].Revision
		case !exists || now.Revision <= p.Revision:
			continue
		case !existed && now.Created > p.Revision:
			w.Change = "created"
		}
		out = append(out, w)
	}
	return out
}

// timeAt returns the time of the last renewal of a control plane's or node's Lease by a revision, or zero.
func (p *planner) timeAt(rev int64) time.Time {
	var last history.Key
	for key := range p.h.Keys() {
		if strings.HasPrefix(key, p.prefix+"/leases/kube-") {
			if k, ok := p.h.KeyAt(key, rev); ok && !k.Lost && k.Revision > last.Revision {
				last = k
			}
		}
	}
	value, _ := p.h.Value(last.Version) // the time is only for display
	var l coordinationv1.Lease
	if e, ok := kubevalue.Unwrap(value); !ok || l.Unmarshal(e.Object) != nil || l.Spec.RenewTime == nil {
		return time.Time{}
	}
	return l.Spec.RenewTime.UTC().Truncate(time.Second)
}

// checkRevision refuses a revision that the sources do not show, or at which a deletion would go on.
func (p *planner) checkRevision() error {
	reachable := p.h.Reachable()
	if !slices.ContainsFunc(reachable, func(s history.Span) bool { return s.From <= p.Revision && p.Revision <= s.To }) {
		hint := "these revisions can be reached: " + p.describe(reachable)
		if p.Revision < p.h.Proven() {
			hint += ". For others, add an older snapshot or the logs of the other members"
		}
		return &RefusalError{fmt.Sprintf("the inputs do not show the state at revision %d", p.Revision), hint}
	}
	what, before := p.deletionAt(p.Revision)
	if what == "" {
		return nil
	}
	for other, earlier := p.deletionAt(before); other != "" && earlier < before; other, earlier = p.deletionAt(before) {
		before = earlier
	}
	return &RefusalError{fmt.Sprintf("at revision %d, %s is already being deleted, and the restored cluster would finish that", p.Revision, what),
		fmt.Sprintf("use --rev %d, the last revision before the deletion began", before)}
}

// describe lists the newest of some ranges with their times.
func (p *planner) describe(all []history.Span) string {
	const shown = 5
	var parts []string
	for _, s := range all[max(0, len(all)-shown):] {
		text := s.String()
		switch from, to := p.timeAt(s.From), p.timeAt(s.To); {
		case to.IsZero():
		case from.IsZero() || from.Equal(to):
			text += fmt.Sprintf(" (until %s)", bundle.FormatTime(to))
		default:
			text += fmt.Sprintf(" (%s to %s)", bundle.FormatTime(from), bundle.FormatTime(to))
		}
		parts = append(parts, text)
	}
	if len(all) > shown {
		parts = append(parts, fmt.Sprintf("and %d older ranges", len(all)-shown))
	}
	return strings.Join(parts, ", ")
}

// takesContentAlong names the types whose deletion deletes other objects.
var takesContentAlong = map[string]string{"namespaces": "namespace", "apiextensions.k8s.io/customresourcedefinitions": "CRD"}

// deletionAt returns the namespace or CRD that is terminating at a revision and gone later, and the
// revision before its deletion began. Of several it returns the first to begin.
func (p *planner) deletionAt(rev int64) (what string, before int64) {
	if rev == p.h.Latest() {
		return "", 0
	}
	for key := range p.h.Keys() {
		n := p.name(key)
		if takesContentAlong[n.Type] == "" {
			continue
		}
		versions := p.h.Versions(key)
		next := slices.IndexFunc(versions, func(v history.Version) bool { return v.Revision > rev })
		if next <= 0 || !slices.ContainsFunc(versions[next:], func(v history.Version) bool { return v.Deleted }) {
			continue
		}
		if began := p.terminatingSince(versions[:next]); began > 0 && (what == "" || began <= before) {
			what, before = takesContentAlong[n.Type]+" "+n.Object, began-1
		}
	}
	return what, before
}

// terminatingSince returns the first revision of those at the end that have a deletionTimestamp, or 0.
func (p *planner) terminatingSince(versions []history.Version) (rev int64) {
	for _, v := range slices.Backward(versions) {
		value, _ := p.h.Value(v)
		if head, err := objects.ReadHead(value); err != nil || head.Deleted == nil {
			break
		}
		rev = v.Revision
	}
	return rev
}

// BeforeDeletion returns the last revision before a namespace last began to terminate. It fails with a *RefusalError.
func BeforeDeletion(h *history.History, namespace string) (int64, error) {
	p := newPlanner(h, Options{})
	versions := h.Versions(p.prefix + "/namespaces/" + namespace)
	if len(versions) == 0 {
		return 0, &RefusalError{fmt.Sprintf("the inputs hold nothing of a namespace %q", namespace), "coldplane get namespaces INPUT --deleted lists the deleted ones"}
	}
	for n := len(versions); n > 0; n-- {
		if began := p.terminatingSince(versions[:n]); began > 0 {
			return began - 1, nil
		}
	}
	if versions[len(versions)-1].Deleted {
		return 0, &RefusalError{fmt.Sprintf("the inputs do not show when the deletion of namespace %s began", namespace),
			"add a snapshot from before the deletion and use --rev, or get its objects back with coldplane undelete"}
	}
	return 0, &RefusalError{fmt.Sprintf("namespace %s was not deleted", namespace), "use --at or --rev to choose another point"}
}
