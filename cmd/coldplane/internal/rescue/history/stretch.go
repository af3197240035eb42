package history

import (
	"cmp"
	"slices"

	"go.etcd.io/etcd/server/v3/storage/schema"

	"coldplane/internal/text/msg"
)

// A stretch is the entries since the last one whose outcome is settled.
type stretch struct {
	from int64 // the revision before it
	// numbered says that from is a pin's, and exact that it is proven. Otherwise it is an estimate.
	numbered, exact bool

	mayWrite int64 // its entries that can make a revision
	records  []pending
	pending  map[keyID]int // the last of each key
	touched  []keyID       // all that an entry may have written, whatever its outcome
	offered  []record      // the values of all its puts, whatever their outcome
	// expected are the versions that comparisons were taken to have found.
	expected []expectation

	guessed, entryGuessed bool
	// spoiled says that the right count of revisions would not prove its outcome.
	spoiled bool
	// put says that it holds a put, which no alarm refused. withoutAuth says so of authorization.
	put, withoutAuth bool
	// sameRules is the first of its records after which no alarm or permission has changed.
	sameRules int
	byRelease msg.Text // says which of its guesses depends on the release of etcd
}

// A pending record is not yet in the table.
type pending struct {
	record
	entry *entry
	sure  bool // its entry had this outcome, whatever its revision
}

// An expectation is that a key had the version of one revision until another.
type expectation struct {
	key        keyID
	rev, until int64
}

// deduced reports whether all outcomes in the stretch follow from what is known.
func (p *replay) deduced() bool {
	s := &p.stretch
	return s.exact && !s.guessed && !s.spoiled && (p.authKnown && p.alarmsKnown || len(s.touched) == 0)
}

// proven is the last revision that is known to exist, or 0.
func (s *stretch) proven() int64 {
	if !s.numbered {
		return 0
	}
	return s.from
}

func (p *replay) guess() { p.stretch.guessed, p.stretch.entryGuessed = true, true }

// begin starts the next stretch after a revision.
func (p *replay) begin(rev int64, exact bool) {
	s := &p.stretch
	for i := range s.records {
		delete(s.pending, s.records[i].key)
	}
	p.rev, *s = rev, stretch{from: rev, numbered: true, exact: exact, records: s.records[:0], pending: s.pending, touched: s.touched[:0], offered: s.offered[:0], expected: s.expected[:0]}
}

// wrote reports whether the stretch has a record of a key at a revision.
func (s *stretch) wrote(key keyID, main int64) bool {
	i, ok := s.pending[key]
	return ok && (s.records[i].main == main || slices.ContainsFunc(s.records[:i], func(r pending) bool { return r.key == key && r.main == main }))
}

// reaches reports whether the count of revisions proves the guesses of the stretch. The records that
// databases have must agree, because an entry that was wrongly taken to fail would make up for a guess.
func (p *replay) reaches(rev int64) bool {
	s := &p.stretch
	if !s.numbered || s.spoiled || p.rev != rev {
		return false
	}
	for main := s.from + 1; main <= rev; main++ {
		stored, _ := p.storedAt(main)
		if len(stored) > 0 && !slices.ContainsFunc(stored, func(r record) bool { return s.wrote(r.key, main) }) && slices.ContainsFunc(s.records, func(r pending) bool { return r.main == main }) {
			return false
		}
	}
	return !p.displaces()
}

// displaces reports whether the stretch has made a revision that a database has of another entry.
func (p *replay) displaces() bool {
	for main := p.stretch.from + 1; main <= p.rev; main++ {
		stored, _ := p.storedAt(main)
		if slices.ContainsFunc(stored, func(r record) bool { return r.is(pinned) && !p.stretch.wrote(r.key, main) }) {
			return true
		}
	}
	return false
}

// accept adds the records of the stretch as facts. The log has checksums, so it wins over a page.
// The group is given up afterwards if that was more than damage.
func (p *replay) accept() {
	s := &p.stretch
	for main := s.from + 1; main <= p.rev; main++ {
		stored, id := p.storedAt(main)
		for i := range stored {
			if r := &stored[i]; !r.is(tombstone|dropped) && !s.wrote(r.key, main) {
				p.correct(r)
				// Its key is damaged. A later compaction has kept this write, whatever its key.
				if at := slices.IndexFunc(s.records, func(o pending) bool { return o.main == main && !o.unrelated(r) && p.at(o.key, main) == nil }); at >= 0 {
					s.records[at].trees |= r.trees
				}
				p.versions[r.key] = slices.DeleteFunc(p.versions[r.key], func(v recordID) bool { return v == id+recordID(i) })
				r.flags |= dropped
			}
		}
	}
	for i := range s.records {
		p.add(s.records[i].record)
	}
	for _, e := range s.expected {
		if r := p.placeholder(e); r != nil {
			r.until = max(r.until, e.until)
		}
	}
	p.complete.add(s.from+1, p.rev)
	p.alarmsKnown = p.alarmsKnown || s.put
	if s.put && s.withoutAuth && !p.authKnown {
		p.authKnown = true
		p.usersUnknown = true
		p.journal = append(p.journal, change{rev: p.rev, op: disabled, bucket: schema.Auth.String()})
	}
	p.begin(p.rev, true)
}

// add puts a record of the log into the table, or into the place of a database's.
func (p *replay) add(r record) {
	old := p.newest(r.key, r.main)
	r.flags |= replayed
	if old == nil || old.main != r.main {
		p.insert(r)
		return
	}
	agrees := old.agrees(&r) && !old.is(lost)
	if p.confirmed = p.confirmed || agrees; !agrees {
		p.correct(old)
	}
	if r.is(inferred) && !old.is(inferred) {
		r.created, r.version, r.flags = old.created, old.version, r.flags&^inferred
	}
	if agrees && !old.is(carved) {
		r.file, r.offset, r.flags = old.file, old.offset, r.flags&^logged
	}
	r.sub, r.trees, r.until, r.flags = old.sub, old.trees, old.until, r.flags|old.flags&pinned
	*old = r
}

// correct counts a record that the log replaces.
func (p *replay) correct(r *record) {
	if r.trees != 0 {
		p.Corrected++
		p.corrected |= 1 << r.file
	}
}

// placeholder returns the record that a client has seen, and adds one without a value if it is not known.
func (p *replay) placeholder(e expectation) *record {
	if r := p.newest(e.key, e.rev); r != nil && r.main == e.rev {
		return r
	}
	if e.rev > p.stretch.from || p.complete.covers(e.rev, e.rev) {
		return nil
	}
	p.insert(record{main: e.rev, created: e.rev, version: 1, key: e.key, flags: lost | inferred | logged})
	return &p.records[len(p.records)-1]
}

// distrust ends a stretch whose outcome is not known at a revision. whole says that no other entries made revisions up to it.
func (p *replay) distrust(end int64, whole bool) {
	s := &p.stretch
	if open := p.stored.outside(s.from+1, end); len(open) > 0 {
		span := Span{open[0].From, open.last()}
		p.Doubts.Version = cmp.Or(p.Doubts.Version, s.byRelease)
		for _, e := range s.expected {
			p.placeholder(e)
		}
		for _, key := range s.touched {
			if d := p.doubts[key]; len(d) == 0 || d[len(d)-1] != span {
				p.doubts[key] = append(d, span)
			}
		}
		puts := map[keyID]int{}
		for _, o := range s.offered {
			puts[o.key]++
		}
		for i := range s.records {
			r := s.records[i].record
			r.main, r.flags = min(max(r.main, span.From), span.To), r.flags|doubtful
			// A client has seen a version from within the stretch, and no other put can have made it.
			e := s.records[i].entry
			if seen := p.seen[e.index-p.run.first()]; e.single && s.numbered && s.from < seen && seen <= s.records[i].main && seen <= end {
				if p.witnessed = max(p.witnessed, seen); puts[r.key] == 1 {
					r.flags |= accepted
				}
			}
			if s.records[i].sure && s.numbered {
				r.flags |= accepted
			}
			switch old := p.newest(r.key, end); {
			case old != nil && old.main == r.main && old.is(doubtful):
				*old = r
			case old == nil || old.is(doubtful) && old.main < r.main || old.main <= s.from && p.unchangedUntil(old) < span.To:
				p.insert(r)
			}
		}
		if s.numbered && whole && end-s.from <= s.mayWrite { // no other key has changed
			p.complete.add(span.From, span.To)
		}
	}
	p.crossCheck(end, s.numbered && whole && end-s.from <= s.mayWrite)
	// A stretch that wrote nothing leaves the count as sure as it was.
	p.begin(end, s.exact && end == s.from && p.rev == end)
}
