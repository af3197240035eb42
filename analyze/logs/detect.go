package logs

import (
	"slices"
	"time"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/event"
	"coldplane/internal/model/reason"
)

// A Period is a stretch in which something was wrong, with the lines that show
// where it begins and ends.
type Period struct {
	From, To time.Time
	// Open says that nothing shows its end: it may still go on.
	Open  bool
	Count int // lines that belong to it
	Begin At
	End   At // the line that ends it; its Stat is nil when Open
}

// electionPatience is ten election timeouts of etcd's default (1 s): an
// election that is not won in that time finds no majority.
const electionPatience = 10 * time.Second

// NoQuorum returns the periods in which a member found no majority: elections
// that start again and again (three times and more, longer than
// electionPatience) without a leader, or "no leader" answers for longer than 30
// seconds. An election of a second is no such period.
func (n *Node) NoQuorum() []Period {
	hits := append(n.Reporting(0, reason.NoLeader), n.Events(0, event.LeaderElected, event.Published)...)
	SortHits(hits)
	var out []Period
	var cur *Period
	attempts := 0
	end := func(at At) {
		if cur == nil {
			return
		}
		cur.End, cur.To, cur.Open = at, at.Time, at.Stat == nil
		if cur.Open {
			cur.To = cur.From
			for _, h := range hits {
				if h.Time.After(cur.To) {
					cur.To = h.Time
				}
			}
		}
		if long := cur.To.Sub(cur.From); attempts >= 3 && long > electionPatience || attempts == 0 && cur.Count > 1 && long > 30*time.Second {
			out = append(out, *cur)
		}
		cur, attempts = nil, 0
	}
	for _, h := range hits {
		if h.Time.IsZero() {
			continue
		}
		if h.Stat.Sig.Reason != reason.NoLeader {
			end(h)
			continue
		}
		if h.Says(event.ElectionStarted) {
			attempts++
		}
		if cur == nil {
			cur = &Period{From: h.Time, Begin: h}
		}
		cur.Count++
	}
	end(At{})
	return out
}

// QuotaIncident returns when writes were first refused for lack of database
// space and what followed: the alarm of etcd, or without etcd's log the first
// refusal another program saw. ok is false if nothing says so.
func (n *Node) QuotaIncident() (p Period, ok bool) {
	first, raised := n.FirstEvent(signature.Etcd, event.QuotaReached)
	refused := n.Events(0, event.RefusedForSpace)
	switch {
	case raised:
	case len(refused) > 0:
		first = refused[0]
	default:
		return Period{}, false
	}
	p = Period{From: first.Time, Begin: first, Open: true, To: first.Time, Count: n.CountEvents(0, event.QuotaReached, event.RefusedForSpace)}
	for _, h := range slices.Concat(refused, n.Events(signature.Etcd, event.QuotaReached, event.UnhealthyWithAlarm)) {
		if h.Time.After(p.To) {
			p.To, p.End = h.Time, h
		}
	}
	return p, true
}

// Disarmed is where etcd last logged that an alarm, NOSPACE or CORRUPT, was
// taken back.
func (n *Node) Disarmed(alarm string) (last At, ok bool) {
	for _, h := range n.Events(signature.Etcd, event.AlarmDisarmed) {
		if a := h.Value("alarm"); a == alarm || a == "" {
			last, ok = h, true
		}
	}
	return last, ok
}

// LastWrite is the last line that proves a write to etcd: the controller manager or the scheduler has acquired its Lease.
func (n *Node) LastWrite() (At, bool) {
	return n.LastEvent(signature.ControllerManager|signature.Scheduler, event.LeaseAcquired)
}

// StoreOutage returns the periods in which the API server of the node could not
// use its store: its watches end, its hooks fail, and controllers cannot read
// their leases, several of these within a minute.
func (n *Node) StoreOutage() []Period {
	hits := slices.Concat(n.Events(signature.APIServer, event.StorageFailed, event.EtcdTimedOut, event.RefusedWithoutLeader, event.TransportFailed), n.Events(signature.ControllerManager|signature.Scheduler, event.LeaseReadFailed, event.LeaseNotRenewed))
	SortHits(hits)
	var out []Period
	var cur *Period
	kinds := map[string]bool{}
	flush := func() {
		if cur != nil && cur.Count >= 3 && len(kinds) >= 2 {
			out = append(out, *cur)
		}
		cur = nil
		clear(kinds)
	}
	for _, h := range hits {
		if h.Time.IsZero() {
			continue
		}
		if cur != nil && h.Time.Sub(cur.To) > time.Minute {
			flush()
		}
		if cur == nil {
			cur = &Period{From: h.Time, Begin: h}
		}
		cur.To, cur.End = h.Time, h
		cur.Count++
		kinds[h.Stat.Sig.Name] = true
	}
	flush()
	if len(out) > 0 {
		last := &out[len(out)-1]
		if end, _ := n.End(); end.Sub(last.To) < time.Minute && !last.End.Stream.Open {
			last.Open = true
		}
	}
	return out
}

// Upgrade is the start of another version of etcd than before on the same node.
type Upgrade struct {
	From, To string
	At       At
}

// Upgrades returns the changes of etcd's version between its starts.
func (n *Node) Upgrades() []Upgrade {
	var out []Upgrade
	last := ""
	for _, h := range n.Events(signature.Etcd, event.Starting) {
		v := h.Value("etcd-version")
		if v == "" {
			v = h.Value("etcdversion")
		}
		if v == "" {
			continue
		}
		if last != "" && v != last {
			out = append(out, Upgrade{last, v, h})
		}
		last = v
	}
	return out
}

// LeadsAt reports whether the log of a component says that it holds or waits
// for its lease within d before the end of the node's logs. A silent scheduler
// beside an API server that writes is one that does not work.
func (n *Node) LeadsAt(by signature.Emitter, d time.Duration) bool {
	end, _ := n.End()
	at, ok := n.LastEvent(by, event.LeaseAcquired, event.LeaseAwaited, event.LeaderObserved)
	return ok && end.Sub(at.Time) <= d
}
