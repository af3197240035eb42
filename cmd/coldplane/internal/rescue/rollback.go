package rescue

import (
	"errors"
	"fmt"
	"iter"
	"slices"
	"strings"

	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/kubevalue"
	"coldplane/cmd/coldplane/internal/rescue/history"
	"coldplane/cmd/coldplane/internal/undelete/atrest"
	"coldplane/internal/text/msg"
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

// checkRevision refuses a revision that the sources do not show, or at which a deletion would go on.
func (p *planner) checkRevision() error {
	reachable := p.h.Reachable()
	reaches := func(rev int64) bool {
		return slices.ContainsFunc(reachable, func(s history.Span) bool { return s.From <= rev && rev <= s.To })
	}
	if !reaches(p.Revision) {
		hint := "these revisions can be reached: " + p.describe(reachable)
		if p.Revision < p.h.Proven() {
			hint += ". For others, add an older snapshot or the logs of the other members"
		}
		return &RefusalError{fmt.Sprintf("the inputs do not show the state at revision %d", p.Revision), hint}
	}
	what, before := p.deletionAt(p.Revision)
	if what == "" || p.AllowTerminating {
		return nil
	}
	for other, earlier := p.deletionAt(before); other != "" && earlier < before; other, earlier = p.deletionAt(before) {
		before = earlier
	}
	hint := fmt.Sprintf("use --rev %d, the last revision before the deletion began", before)
	if !reaches(before) {
		hint = "to get before that deletion, add an older snapshot or the logs of the members"
	}
	return &RefusalError{fmt.Sprintf("at revision %d, %s is already being deleted, and the restored cluster would finish that", p.Revision, what),
		fmt.Sprintf("%s. If %s may go, add --allow-terminating to take revision %d", hint, what, p.Revision)}
}

// describe lists the newest of some ranges with their times.
func (p *planner) describe(all []history.Span) string {
	const shown = 5
	var parts []string
	for _, s := range all[max(0, len(all)-shown):] {
		text := s.String()
		switch from, to := p.h.TimeAt(s.From), p.h.TimeAt(s.To); {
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

// goneLater yields each namespace and CRD that is deleted after a revision, with its versions up to that.
func (p *planner) goneLater(rev int64) iter.Seq2[string, []history.Version] {
	return func(yield func(string, []history.Version) bool) {
		if rev == p.h.Latest() {
			return
		}
		for key := range p.h.Keys() {
			n := p.name(key)
			if takesContentAlong[n.Type] == "" {
				continue
			}
			versions := p.h.Versions(key)
			next := slices.IndexFunc(versions, func(v history.Version) bool { return v.Revision > rev })
			if next > 0 && slices.ContainsFunc(versions[next:], func(v history.Version) bool { return v.Deleted }) && !yield(takesContentAlong[n.Type]+" "+n.Object, versions[:next]) {
				return
			}
		}
	}
}

// deletionAt returns the namespace or CRD that is terminating at a revision and gone later, and the
// revision before its deletion began. Of several it returns the first to begin.
func (p *planner) deletionAt(rev int64) (what string, before int64) {
	for name, versions := range p.goneLater(rev) {
		if began := p.terminatingSince(versions); began > 0 && (what == "" || began <= before) {
			what, before = name, began-1
		}
	}
	return what, before
}

var keysHint = msg.Const("give the file of kube-apiserver's --encryption-provider-config with --encryption-config")

// mayBeTerminating names what was allowed to be, and what deletionAt cannot check because it stays encrypted.
// No object is created as terminating.
func (p *planner) mayBeTerminating() (all []string) {
	for name, versions := range p.goneLater(p.Revision) {
		v := versions[len(versions)-1]
		if e := p.encrypted(v); e != nil && v.Revision != v.Created {
			all = append(all, fmt.Sprintf("%s is deleted later, and is %v. To check it, %s", name, e, keysHint))
		} else if p.terminatingSince(versions) > 0 {
			all = append(all, name)
		}
	}
	return all
}

// encrypted says why a version cannot be decrypted, or returns nil.
func (p *planner) encrypted(v history.Version) *atrest.Error {
	_, err := p.value(v)
	e, _ := errors.AsType[*atrest.Error](err)
	return e
}

// CheckClock fails with a *RefusalError if the Leases that date revisions stay encrypted.
func CheckClock(h *history.History, keys *atrest.Keys) error {
	p := newPlanner(h, Options{Keys: keys})
	if !h.TimeAt(h.Latest()).IsZero() {
		return nil
	}
	for k := range h.At(h.Latest()) {
		if p.name(k.Key).Type != "leases" {
			continue
		}
		if e := p.encrypted(k.Version); e != nil {
			return &RefusalError{fmt.Sprintf("the Leases that date revisions are %v", e), keysHint + ", or use --rev"}
		}
	}
	return nil
}

// terminatingSince returns the first revision of those at the end that have a deletionTimestamp, or 0.
func (p *planner) terminatingSince(versions []history.Version) (rev int64) {
	for _, v := range slices.Backward(versions) {
		value, _ := p.value(v)
		if head, err := objects.ReadHead(value); err != nil || head.Deleted == nil {
			break
		}
		rev = v.Revision
	}
	return rev
}

// BeforeDeletion returns the last revision before a namespace last began to terminate. It fails with a *RefusalError.
func BeforeDeletion(h *history.History, namespace string, keys *atrest.Keys) (int64, error) {
	p := newPlanner(h, Options{Keys: keys})
	versions := h.Versions(p.prefix + "/namespaces/" + namespace)
	if len(versions) == 0 {
		return 0, &RefusalError{fmt.Sprintf("the inputs hold nothing of a namespace %q", namespace), "coldplane get namespaces INPUT --deleted lists the deleted ones"}
	}
	for n := len(versions); n > 0; n-- {
		if e := p.encrypted(versions[n-1]); e != nil {
			return 0, &RefusalError{fmt.Sprintf("namespace %s is %v", namespace, e), "to find when its deletion began, " + keysHint}
		}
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
