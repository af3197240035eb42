package history

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/etcdserver/apply"
	"go.etcd.io/etcd/server/v3/lease/leasepb"
	"go.etcd.io/etcd/server/v3/storage/schema"
	"google.golang.org/protobuf/proto"
)

// A replay applies a run with etcd's own code.
//
// Where the state that an entry depends on is lost, it guesses that the entry succeeded. The count of
// revisions is then an upper bound. If it reaches the next pin exactly, every guess was right. If not,
// the entries since the last pin are doubtful, and so is every key that they may have written.
type replay struct {
	*History
	server
	run *run
	*survey

	rev, compacted int64
	stretch        stretch

	// What of the state besides the keys is known. The rest is assumed to refuse nothing.
	authKnown, alarmsKnown, leasesKnown bool
	granted, assumed                    map[int64]bool    // leases: in this run, or before it by a guess
	leased                              map[int64][]keyID // the keys that may ever have had a lease

	entry      *entry
	data       []byte // of the entry
	withValues bool   // the entry compares or keeps a value
	against    map[*member]*agreement
	err        error // from reading a value
}

// replayAll replays the runs, and reports whether it is known which revision their last entry made.
func (h *History) replayAll(ctx context.Context, runs []*run, progress Progress) (connected bool, err error) {
	for _, t := range h.trees {
		for _, v := range t.admin[schema.Lease.String()] {
			if l := (&leasepb.Lease{}); proto.Unmarshal(v, l) == nil {
				h.ttls[l.ID] = l.TTL
			}
		}
	}
	passed := map[*tree]bool{}
	var total, done int64
	for _, r := range runs {
		total += 2 * int64(len(r.entries))
	}
	connected, end := true, int64(1)
	for i, r := range runs {
		tell := func(n int) { progress("replaying the log", done+int64(n), total) }
		s, err := h.survey(ctx, r, tell)
		if err != nil {
			return false, err
		}
		done += int64(len(r.entries))
		checkpoints, err := h.checkpoints(r, s)
		if err != nil {
			return false, err
		}
		p := &replay{History: h, run: r, survey: s}
		from, placed := p.start(checkpoints)
		if !placed { // unless a tree has applied it, it is all that is known of the end
			beyond := slices.DeleteFunc(slices.Clone(h.trees), func(t *tree) bool { return t.applied < r.last() })
			connected = slices.ContainsFunc(beyond, func(t *tree) bool { return s.shares(r, t) })
			// An unrelated tree may be the newer one, unless the log begins with a restore.
			if connected || i < len(runs)-1 || len(beyond) > 0 && !r.restored() {
				continue
			}
			h.findLatest()
			from = max(h.guessed, h.latest) + 1
		}
		if err := p.play(ctx, max(from, end), i == len(runs)-1, checkpoints, tell); err != nil {
			return false, err
		}
		for _, c := range checkpoints {
			passed[c.tree] = true
		}
		done, end, connected = done+int64(len(r.entries)), max(end, h.proven), placed
		h.guessed = max(h.guessed, p.rev)
	}
	var others journal
	for _, t := range slices.Backward(h.trees) {
		if !passed[t] && t.adminWhole {
			others.reset(t.revision(), t.admin, append(authBuckets, schema.Lease)...)
		}
	}
	h.journal = append(others, h.journal...)
	return connected, nil
}

// start returns the lowest revision that the run can begin at, if anything ties it to one.
func (p *replay) start(checkpoints []checkpoint) (rev int64, ok bool) {
	at := len(p.run.entries) + 1
	if len(p.pins) > 0 {
		at, rev = p.pins[0].at+1, p.pins[0].rev
	}
	for _, c := range checkpoints {
		if c.numbered && c.after <= at {
			at, rev = c.after, c.revision()
		}
	}
	if p.run.fromEmpty || at > len(p.run.entries) {
		return 1, p.run.fromEmpty
	}
	return rev - p.mayWrite[at], true
}

func (p *replay) play(ctx context.Context, from int64, last bool, checkpoints []checkpoint, progress func(int)) (err error) {
	defer func() {
		if r := recover(); r != nil { // etcd's way to refuse what no server would have logged
			err = fmt.Errorf("entry %d of the log cannot be applied: %v", p.entry.index, r)
		}
	}()
	defer p.stop()
	p.rev, p.entry, p.kv, p.backend.content = from, &p.run.entries[0], store{replay: p}, buckets{}
	p.granted, p.assumed, p.leased, p.against = map[int64]bool{}, map[int64]bool{}, map[int64][]keyID{}, map[*member]*agreement{}
	for i := range p.records {
		p.noteLease(p.records[i].key, p.records[i].lease)
	}
	if err := p.load(nil); err != nil {
		return err
	}
	p.stretch = stretch{from: from, pending: map[keyID]int{}}
	if p.run.fromEmpty {
		p.stretch.numbered, p.stretch.exact, p.authKnown, p.alarmsKnown, p.leasesKnown = true, true, true, true, true
		p.journal.reset(from, nil, append(authBuckets, schema.Lease)...)
	} else {
		p.journal = append(p.journal, change{rev: from, op: doubt, bucket: schema.Auth.String()})
	}
	pins := p.pins
	for i := 0; ; i++ {
		for _, c := range checkpoints {
			if err := p.reach(c, i); err != nil {
				return err
			}
		}
		if i == len(p.run.entries) {
			break
		}
		before := p.rev
		p.stretch.mayWrite += p.mayWrite[i+1] - p.mayWrite[i]
		if err := cmp.Or(p.apply(&p.run.entries[i]), ctx.Err()); err != nil {
			return err
		}
		var at *pin
		if len(pins) > 0 && pins[0].at == i {
			at, pins = &pins[0], pins[1:]
		}
		if err := p.check(at, p.rev > before); err != nil {
			return err
		}
		progress(i)
	}
	// Nothing tells how many revisions the last entries made. They are all that followed only if no later one is known.
	p.proven = max(p.proven, p.stretch.proven())
	p.findLatest()
	p.distrust(p.rev, last && p.latest <= p.stretch.from)
	return p.err
}

// apply runs one entry.
func (p *replay) apply(e *entry) error {
	p.entry = e
	req, err := p.request(e, &p.data)
	if req == nil {
		return err
	}
	if e.changesAuth() && !p.authKnown {
		p.journal = append(p.journal, change{rev: p.rev, op: doubt, bucket: schema.Auth.String()})
		return nil
	}
	s, before := &p.stretch, p.rev
	s.spoiled = s.spoiled || !e.committed
	s.entryGuessed = false
	expected := len(s.expected)
	force := p.prepare(req)
	result := p.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: req, SkipRangeExecution: true}, true)
	if result.Err == nil {
		p.applied(req, force, before)
	}
	if p.rev == before { // the count proves nothing about its comparisons
		s.expected = s.expected[:expected]
	}
	for _, c := range p.backend.changes {
		if c.rev = p.rev; c.bucket != schema.Alarm.String() {
			p.journal = append(p.journal, c)
		}
	}
	p.backend.changes = p.backend.changes[:0]
	return p.err
}

// applied notes what follows from a request that was not refused.
func (p *replay) applied(req *pb.InternalRaftRequest, force bool, before int64) {
	s := &p.stretch
	if force && p.rev == before { // it is taken to have deleted keys that are not known
		p.rev++
	}
	switch {
	case req.LeaseGrant != nil:
		p.granted[req.LeaseGrant.ID] = true
		delete(p.revoked, req.LeaseGrant.ID)
	case req.LeaseRevoke != nil:
		p.revoked[req.LeaseRevoke.ID] = p.rev
		delete(p.leased, req.LeaseRevoke.ID)
	case p.rev > before && len(s.records) > 0 && s.records[len(s.records)-1].main == p.rev && !s.records[len(s.records)-1].is(tombstone):
		s.put = true
		s.withoutAuth = req.GetHeader().GetAuthRevision() <= 1 // no user was ever added
	}
}

// check ends the stretch after an entry if its outcome is known, or if it has a pin.
func (p *replay) check(at *pin, wrote bool) error {
	s := &p.stretch
	if p.deduced() {
		// A record whose own entry is elsewhere shows that this etcd decides otherwise than the one that ran.
		if s.spoiled = at != nil && at.stored && !wrote && at.rev == p.rev+1 || p.displaces(); !s.spoiled {
			return p.accept()
		}
	}
	switch {
	case at == nil:
	case wrote && p.reaches(at.rev):
		return p.accept()
	case at.rev > s.from || !s.numbered:
		p.distrust(at.rev, true)
	}
	return nil
}

// reach takes from a checkpoint what it says about the state after so many entries.
func (p *replay) reach(c checkpoint, after int) error {
	s := &p.stretch
	if c.after == after && c.numbered && (!p.deduced() || p.rev < c.revision()) {
		switch rev := c.revision(); {
		case p.reaches(rev):
			if err := p.accept(); err != nil {
				return err
			}
		case s.numbered && p.rev > rev && !c.whole(): // its last leaf may be an old one too
			s.spoiled = true
		default:
			p.distrust(rev, true)
			s.exact = true
		}
	}
	if !c.adminWhole {
		return nil
	}
	if c.after == after {
		p.compacted = max(p.compacted, c.compacted)
	}
	var err error
	if c.authFrom == after && !p.authKnown {
		p.journal.reset(p.rev, c.admin, authBuckets...)
		p.authKnown, err = true, p.load(c.admin, authBuckets...)
	}
	if c.alarmsFrom == after && !p.alarmsKnown && err == nil {
		p.alarmsKnown, err = true, p.load(c.admin, schema.Alarm)
	}
	if c.after == after && !p.leasesKnown && err == nil {
		p.journal.reset(p.rev, c.admin, schema.Lease)
		clear(p.assumed)
		p.leasesKnown, err = c.whole(), p.load(c.admin, schema.Lease)
	}
	return err
}

func (p *replay) noteLease(key keyID, lease int64) {
	if keys := p.leased[lease]; lease != 0 && (len(keys) == 0 || keys[len(keys)-1] != key) {
		p.leased[lease] = append(keys, key)
	}
}
