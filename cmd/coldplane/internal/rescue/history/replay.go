package history

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"

	pb "go.etcd.io/etcd/api/v3/etcdserverpb"
	"go.etcd.io/etcd/server/v3/storage/schema"

	"coldplane/internal/text/msg"
)

// A replay applies a run with etcd's own code.
//
// Where the state that an entry depends on is lost, it guesses that the entry succeeded. The count of
// revisions is then an upper bound. If it reaches the next pin exactly, every guess was right. If not,
// the entries since the last pin are doubtful, and so is every key that they may have written.
type replay struct {
	*History
	server
	run    *run
	unsure []uint64 // see group
	*survey

	rev, compacted int64
	stretch        stretch

	// What of the state besides the keys is known. The rest is assumed to refuse nothing.
	authKnown, alarmsKnown, leasesKnown bool
	// usersUnknown says that authKnown rests only on a write that needed no user.
	usersUnknown     bool
	granted, assumed map[int64]bool    // leases: in this run, or before it by a guess
	leased           map[int64][]keyID // the keys that may ever have had a lease

	// base is the checkpoint from which it counts, until a pin bears that out. agreed is the index of the last such pin.
	base   *checkpoint
	agreed uint64
	owed   int // pins that must still agree, after one that did not
	// confirmed says that a database or a comparison has a revision as the replay made it.
	confirmed bool

	entry      *entry
	decoder    decoder
	withValues bool  // the entry compares or keeps a value
	err        error // from reading a value, or a *contradiction
}

// replayAll adds what the runs have written.
func (g *group) replayAll(ctx context.Context, progress Progress) error {
	for _, l := range g.logs {
		maps.Copy(g.ttls, l.ttls)
	}
	var total, done int64
	for _, r := range g.runs {
		total += int64(len(r.entries))
	}
	var replays []passage
	end := int64(1)
	reached, _ := g.end()
	for i, r := range g.runs {
		last := i == len(g.runs)-1
		followed := !last || g.ahead() != nil || reached > r.last()
		checkpoints := g.checkpoints(r)
		p := &replay{History: g.History, run: r, unsure: g.unsure, survey: g.survey(r, checkpoints, followed), decoder: decoder{catalog: g.catalog}}
		r.fromEmpty = r.fromEmpty && (!p.inherits || slices.ContainsFunc(checkpoints, func(c checkpoint) bool { return c.sound() }))
		for i := range checkpoints {
			if err := checkpoints[i].number(p.pins); err != nil {
				return err
			}
		}
		from, placed := p.start(checkpoints)
		if g.unplaced = !placed && !followed; g.unplaced { // it is all that is known of the end
			g.findLatest()
			from = max(g.Latest(), g.floor) + 1
		} else if !placed {
			continue
		}
		journaled := len(g.journal)
		if err := p.play(ctx, max(from, end), last, checkpoints, func(n int) { progress("replaying the log", done+int64(n), total) }); err != nil {
			return err
		}
		replays = append(replays, passage{checkpoints, g.journal[journaled:], p.rev, r.last()})
		if r.fromEmpty && !p.confirmed && p.rev > 1 {
			g.Doubts.Base = msg.Text("no database and no request confirms that etcd was empty when its log began")
			g.unconfirmed = p.rev
		}
		done, end, g.guessed = done+int64(len(r.entries)), max(end, g.proven), max(g.guessed, p.rev)
	}
	g.journalTrees(replays)
	g.findLatest()
	return nil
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
	p.granted, p.assumed, p.leased = map[int64]bool{}, map[int64]bool{}, map[int64][]keyID{}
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
		for j := range checkpoints {
			if err := p.reach(&checkpoints[j], i); err != nil {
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
	if p.owed > 0 {
		return p.diverged()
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
	s := &p.stretch
	s.spoiled = s.spoiled || len(p.unsure) >= maxRetries || slices.Contains(p.unsure, e.index)
	if !e.changesState() {
		return nil
	}
	if e.changesAuth() || e.isAlarm() {
		s.sameRules = len(s.records)
	}
	if e.changesAuth() && !p.authKnown {
		p.journal = append(p.journal, change{rev: p.rev, op: doubt, bucket: schema.Auth.String()})
		return nil
	}
	before := p.rev
	s.spoiled = s.spoiled || !e.committed
	s.entryGuessed = false
	expected := len(s.expected)
	if o, _ := p.single(e); e.usual && !p.mayRefuse() {
		p.applyUsual(o)
	} else if req, err := p.decoder.decode(e, nil); err != nil {
		return err
	} else if force := p.prepare(req); p.applyAnyRelease(req) == nil {
		p.applied(req, force, before)
	}
	if n := len(s.records); p.rev > before && n > 0 && s.records[n-1].main == p.rev && !s.records[n-1].is(tombstone) {
		s.put, s.withoutAuth = true, e.user == 0
	}
	if p.rev == before { // the count proves nothing about its comparisons
		s.expected = s.expected[:expected]
	} else if o, _ := p.single(e); o.expects > 0 && !s.entryGuessed {
		p.confirmed = true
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
	}
}

// check ends the stretch after an entry if its outcome is known, or if it has a pin.
func (p *replay) check(at *pin, wrote bool) error {
	s := &p.stretch
	agrees := at != nil && wrote && at.rev == p.rev
	if p.deduced() {
		if at != nil && !agrees && !p.madeEarlier(at) && !p.overrule(at) || p.displaces() {
			return p.diverged()
		}
		if p.accept(); agrees {
			if p.owed = max(p.owed-1, 0); p.owed == 0 {
				p.base, p.agreed = nil, p.entry.index
			}
		}
		return nil
	}
	switch {
	case p.owed > 0:
		return p.diverged()
	case at == nil:
		return nil
	case agrees && p.reaches(at.rev):
		p.accept()
	case at.rev > s.from || !s.numbered:
		p.distrust(at.rev, true)
	default:
		return nil
	}
	p.base, p.agreed = nil, p.entry.index
	return p.err
}

// overrule passes over a pin that only a client's comparison gives, if the next pins all bear the replay out.
// A client may expect a revision that its key never had.
func (p *replay) overrule(at *pin) bool {
	const outweighing = 3
	if at.stored || p.owed > 0 || p.base != nil || p.agreed == 0 {
		return false
	}
	p.owed = outweighing
	return true
}

// madeEarlier reports a pin that has mistaken its entry for an earlier write of the same key.
func (p *replay) madeEarlier(at *pin) bool {
	return at.rev <= p.stretch.from && p.at(at.key, at.rev) != nil
}

// diverged says that outcomes which follow from what is known are not those that etcd had.
func (p *replay) diverged() *contradiction {
	switch {
	case p.base != nil:
		return p.base.mismatch()
	case p.run.fromEmpty && (p.agreed == 0 || p.inherits):
		return &contradiction{why: "etcd was not empty when its log began"}
	}
	return &contradiction{why: "etcd has applied its log otherwise", index: max(p.agreed+1, p.run.first())}
}

// reach takes from a checkpoint what it says about the state after so many entries.
func (p *replay) reach(c *checkpoint, after int) error {
	s := &p.stretch
	if c.after == after && c.numbered {
		switch rev := c.revision(); {
		case p.deduced() && p.rev >= rev: // its last leaf may be an old one
			p.confirmed = p.confirmed || p.rev == rev
		case p.deduced() && c.sound():
			return c.mismatch()
		case p.reaches(rev):
			p.accept()
		case s.numbered && p.rev > rev && !c.whole():
			s.spoiled = true
		default:
			if !s.numbered {
				p.base = c
			}
			p.distrust(rev, true)
			s.exact, p.agreed = true, p.run.first()+uint64(after)-1
		}
	}
	if !c.adminWhole {
		return nil
	}
	if c.after == after {
		p.compacted = max(p.compacted, c.compacted)
	}
	var err error
	if c.authFrom == after && (!p.authKnown || p.usersUnknown) {
		p.usersUnknown = false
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
