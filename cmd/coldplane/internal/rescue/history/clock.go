package history

import (
	"encoding/json"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"

	"coldplane/analyze/objects"
	"coldplane/bundle/decode/kubevalue"
)

// datedRecords is how many of the newest records are read for their times. etcd itself stores none.
const datedRecords = 32

// plain returns the decrypted value of a record, or nil.
func (c *catalog) plain(r *record) []byte {
	value, err := c.value(r, nil)
	if err == nil && c.decrypt != nil {
		value, err = c.decrypt(c.names[r.key], value)
	}
	if err != nil || r.is(tombstone|damaged) {
		return nil
	}
	return value
}

// renewed returns when a record of a Lease was written, or the zero time.
func (c *catalog) renewed(r *record) time.Time {
	var l coordinationv1.Lease
	value := c.plain(r)
	if e, ok := kubevalue.Unwrap(value); ok && l.Unmarshal(e.Object) != nil || !ok && json.Unmarshal(value, &l) != nil || l.Spec.RenewTime == nil {
		return time.Time{}
	}
	return l.Spec.RenewTime.UTC()
}

// newestOf returns the last value by a revision of the keys that were written last, the newest first.
func (h *History) newestOf(rev int64, keyHas string) (last []*record) {
	for key, name := range h.names {
		if r := h.newest(keyID(key), rev); r != nil && !r.is(tombstone|damaged) && strings.Contains(name, keyHas) {
			last = append(last, r)
		}
	}
	slices.SortFunc(last, func(a, b *record) int { return byRevision(b, a) })
	return last[:min(len(last), datedRecords)]
}

// systemLeases is in the keys of the Leases of the control plane and the nodes.
const systemLeases = "/leases/kube-"

// TimeAt returns the time of the last renewal of a control plane's or node's Lease by a revision, or zero.
func (h *History) TimeAt(rev int64) time.Time { return h.exactTimeAt(rev).Truncate(time.Second) }

func (h *History) exactTimeAt(rev int64) time.Time {
	for _, r := range h.newestOf(rev, systemLeases) {
		if t := h.renewed(r); !t.IsZero() {
			return t
		}
	}
	return time.Time{}
}

// byClock is negative if the writes of a history after a revision are older than those that another has
// at higher revisions, positive if they are newer, and 0 if they have no time. It compares each Lease
// with itself, because the clocks of nodes differ. dated is the revision of the write that decides.
func (h *History) byClock(higher *History, after int64) (order int, dated int64) {
	for _, r := range h.newestOf(h.Latest(), systemLeases) {
		later := higher.of(r.key)[len(higher.upTo(r.key, r.main)):]
		if r.main <= after || len(later) == 0 {
			continue
		}
		if mine, theirs := h.renewed(r), h.renewed(&higher.records[later[len(later)-1]]); !mine.IsZero() && !theirs.IsZero() {
			// The newest Lease decides, because the others may be from before a fork.
			if order = mine.Compare(theirs); order != 0 {
				dated = r.main
				break
			}
		}
	}
	var end time.Time
	var endRev int64
	for _, r := range higher.newestOf(higher.Latest(), systemLeases) {
		if t := h.renewed(r); t.After(end) {
			end, endRev = t, max(endRev, r.main)
		}
	}
	for _, r := range h.newestOf(h.Latest(), "") {
		if head, err := objects.ReadHead(h.plain(r)); err == nil && after < r.main && r.main < endRev && head.Created.After(end) {
			return 1, r.main
		}
	}
	return order, dated
}

// lastStart returns a time at which a member that wrote to the logs was running, or the zero time.
func (g *group) lastStart() time.Time {
	var started uint64
	for _, l := range g.logs {
		for _, p := range l.proposals {
			started = max(started, p.started)
		}
	}
	const epoch, plausible = 1 << 40, 1 << 38 // an ID lacks the high bits, which are these from 2004 to 2039
	if started < plausible {
		return time.Time{}
	}
	return time.UnixMilli(int64(epoch + started)).UTC()
}
