package objects

import (
	"cmp"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
)

// A Holding is one stretch in which a leader held its lease. Holder is "" from
// when a leader gave the lease up.
type Holding struct {
	Lease, Holder string
	Since         time.Time
	Ref           bundle.Ref
}

// Holdings are those that the retained revisions of the leases in kube-system
// tell of, by lease and time. The first of each may have begun before them.
func (s *Set) Holdings() []Holding {
	if s.source != nil {
		return nil
	}
	prefix := s.Store.Prefix + "/leases/kube-system/"
	byKey := map[string][]etcdstore.Version{}
	for _, v := range s.Store.Tracked() {
		if !v.Tombstone && strings.HasPrefix(v.Key, prefix) {
			byKey[v.Key] = append(byKey[v.Key], v)
		}
	}
	var out []Holding
	for _, list := range byKey {
		list = list[max(0, len(list)-maxLeasePoints):]
		first, last := s.holding(list[0]), s.holding(list[len(list)-1])
		out = append(out, first)
		s.takeovers(list, first, last, func(h Holding) { out = append(out, h) })
	}
	// Leases that nobody is elected by, as those of API servers, have no such time.
	out = slices.DeleteFunc(out, func(h Holding) bool { return h.Since.IsZero() })
	slices.SortFunc(out, func(a, b Holding) int {
		return cmp.Or(cmp.Compare(a.Lease, b.Lease), a.Since.Compare(b.Since), cmp.Compare(a.Holder, b.Holder))
	})
	return out
}

// takeovers finds where the holder changes between the first and the last of a
// lease's revisions. A lease never gets an earlier holding back, so a stretch with
// equal ends holds no change.
func (s *Set) takeovers(list []etcdstore.Version, first, last Holding, found func(Holding)) {
	switch {
	case first.Holder == last.Holder && first.Since.Equal(last.Since):
	case len(list) <= 2:
		found(last)
	default:
		mid := len(list) / 2
		h := s.holding(list[mid])
		s.takeovers(list[:mid+1], first, h, found)
		s.takeovers(list[mid:], h, last, found)
	}
}

func (s *Set) holding(v etcdstore.Version) Holding {
	h := Holding{Lease: v.Key[strings.LastIndexByte(v.Key, '/')+1:], Ref: s.Ref(v)}
	r, err := s.Store.Load(v, 64<<10)
	if err != nil {
		return h
	}
	var l coordinationv1.Lease
	if decode(r.Value, &l) != nil || l.Spec.AcquireTime == nil {
		return h
	}
	h.Since = l.Spec.AcquireTime.UTC()
	if l.Spec.HolderIdentity != nil {
		h.Holder = *l.Spec.HolderIdentity
	}
	return h
}
