package history

import (
	"cmp"
	"iter"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
)

// A State says how well a key is known at a revision.
type State string

// The states.
const (
	Certain   State = "certain"   // it existed with this value, lease and revision
	Uncertain State = "uncertain" // it may have had another value, or been deleted
	Lost      State = "lost"      // it existed or may have, and no value of it is left
)

// A Reason says why a key is not certain.
type Reason string

// The reasons.
const (
	MayHaveChanged Reason = "may-have-changed" // a lost revision may have changed or deleted it
	OnFreePage     Reason = "free-page"        // nothing shows that it was not deleted long ago
	UnknownOutcome Reason = "unknown-outcome"  // an entry of the log may or may not have written it
	CopiesDiffer   Reason = "copies-differ"    // and nothing decides between them
	ValueSuspect   Reason = "value-suspect"    // it has zeros or a page header where a sector begins
	NewerValueLost Reason = "newer-value-lost" // the value is an older one
	Outdated       Reason = "outdated"         // it was deleted, or replaced by a value that is lost
	ValueMalformed Reason = "value-malformed"  // Kubernetes could not decode it
	ValueLost      Reason = "value-lost"
)

// A verdict is what is known of a key at a revision.
type verdict struct {
	record *record // its newest; nil without one
	exists bool    // by the best guess
	known  bool    // exists is right, and so is the record's revision
	reason Reason  // "" for a key that is known, or of which nothing suggests that it exists
}

// unchangedUntil returns the revision up to which a record is known to have been its key's newest.
func (h *History) unchangedUntil(r *record) int64 {
	until := max(r.main, r.until)
	for _, t := range h.trees {
		if r.trees&t.bit == 0 || !t.trusted {
			continue
		}
		// A compaction that has not finished removes records in order, so a later one is still there.
		until = max(until, t.finished)
		if from := max(r.main, t.finished) + 1; from <= t.compacted && t.survivors.covers(from, t.compacted) {
			until = max(until, t.compacted)
		}
	}
	return until
}

// compactedAway returns the revision by which a record is known to have been replaced or deleted, or 0.
// That is the compaction of a tree that does not have it, if that is no later than rev.
func (h *History) compactedAway(r *record, rev int64) (by int64) {
	for _, t := range h.trees {
		if t.removed(r, rev) && (by == 0 || t.compacted < by) {
			by = t.compacted
		}
	}
	return by
}

// lastGap returns the newest revision that may have written a key for the last time before rev
// without that being known, or 0.
func (h *History) lastGap(rev int64) int64 {
	for at := rev; at > 1; {
		next := at
		if s, ok := h.complete.around(at); ok {
			next = s.From - 1
		}
		for _, t := range h.trees {
			if s, ok := t.survivors.around(at); ok && t.compacted <= rev {
				next = min(next, s.From-1)
			}
		}
		if next == at {
			return at
		}
		at = next
	}
	return 0
}

// Gaps returns the revisions whose keys may be missing from the state at a revision, even by name.
func (h *History) Gaps(rev int64) []Span {
	known := h.complete.outside(1, h.latest).outside(h.unconfirmed+1, h.latest)
	for _, t := range h.trees {
		if t.compacted <= rev {
			known.addAll(t.survivors)
		}
	}
	return known.outside(2, min(rev, h.latest))
}

// doubted reports whether an entry with an unknown outcome may have written a key between two revisions.
// It stands unless a tree shows that nothing of those entries was left by its compaction.
func (h *History) doubted(key keyID, after, rev int64) (touched, stands bool) {
	for _, s := range slices.Backward(h.doubts[key]) {
		if s.To <= after {
			break
		}
		if s.From <= rev {
			touched = true
			stands = stands || !h.accountedFor(s, rev)
		}
	}
	return touched, stands
}

// accountedFor reports whether a tree has all that was left of some revisions by another one.
func (h *History) accountedFor(s Span, rev int64) bool {
	return slices.ContainsFunc(h.trees, func(t *tree) bool {
		return t.compacted <= rev && t.survivors.covers(s.From, min(s.To, t.compacted)) && h.stored.covers(max(s.From, t.compacted+1), s.To)
	})
}

// standing returns the newest record of a key by a revision, but no doubtful one that a tree would have if it still counted.
func (h *History) standing(key keyID, rev int64) *record {
	for _, id := range slices.Backward(h.upTo(key, rev)) {
		r := &h.records[id]
		if r.isPlaceholder() && !r.isFact() && h.compactedAway(r, rev) != 0 { // a client may have seen it before a restore
			continue
		}
		if !r.is(doubtful) || !slices.ContainsFunc(h.doubts[key], func(s Span) bool { return s.From <= r.main && r.main <= s.To && h.accountedFor(s, rev) }) {
			return r
		}
	}
	return nil
}

func (h *History) judge(key keyID, rev int64) verdict {
	r := h.standing(key, rev)
	v, since := verdict{record: r}, int64(0)
	if r != nil {
		since = r.main
		if r.is(doubtful) {
			since--
		}
	}
	touched, stands := h.doubted(key, since, rev)
	if r != nil && !r.is(tombstone) {
		until, gone := h.unchangedUntil(r), h.compactedAway(r, rev)
		if r.is(doubtful) && !r.is(adopted) { // its revision may be one that the tree has lost
			gone = 0
		}
		if gone != 0 && gone <= until && r.trees != 0 && !h.complete.covers(r.main+1, rev) { // two trees disagree
			return verdict{r, true, false, CopiesDiffer}
		}
		if later, _ := h.doubted(key, max(until, since), rev); !later && !r.is(doubtful) && !h.unproven(r, rev) && h.complete.covers(until+1, rev) {
			return verdict{record: r, exists: true, known: true}
		}
		if revoked, ok := h.revoked[r.lease]; gone == 0 && (!ok || revoked < r.main || revoked > rev) {
			if h.hintedAway(r, rev) && !r.is(doubtful) {
				return verdict{record: r, reason: Outdated}
			}
			v.exists, v.reason = true, MayHaveChanged
			if touched {
				v.reason = UnknownOutcome
			} else if r.is(carved) && r.until == 0 {
				v.reason = OnFreePage
			}
			return v
		}
		v.reason = Outdated
	} else if stands {
		v.reason = UnknownOutcome
	}
	if r != nil && h.unproven(r, r.main) { // the key may still have a version from before it
		since, v.reason = 0, cmp.Or(v.reason, Outdated)
	}
	if v.known = !stands && h.lastGap(rev) <= since; v.known {
		v.reason = ""
	}
	return v
}

// An Origin is where a value was found.
type Origin string

// The origins.
const (
	Database Origin = "database"
	Log      Origin = "log"
	FreePage Origin = "free-page"
)

func (o Origin) String() string { return string(o) }

// A Version is one record of a key.
type Version struct {
	Key               string
	Revision, Created int64
	Lease             int64
	Size              int
	Deleted           bool // it is a tombstone
	Lost              bool // it is known to have existed, and its value is gone or damaged
	Estimated         bool // Revision is only about right
	Confirmed         bool // a checksum or a second copy covers its value
	Unproven          bool // etcd may never have stored this value: its write may have been rejected, or its copy is in doubt
	Origin            Origin
	Source            int // the number of the source that its value is read from

	record *record
}

func (h *History) version(r *record) Version {
	v := Version{Key: h.names[r.key], Revision: r.main, Created: r.created, Lease: r.lease, Size: int(r.size), Deleted: r.is(tombstone),
		Lost: r.is(lost | malformed), Estimated: r.is(doubtful), Confirmed: r.is(confirmed), Origin: Database, record: r,
		Source: h.owners[r.file], Unproven: !r.is(tombstone) && (r.is(doubtful) && !r.is(accepted) || r.is(suspect|disputed) || h.assumed(r))}
	if r.is(logged) {
		v.Origin = Log
	} else if r.is(carved) {
		v.Origin = FreePage
	}
	return v
}

// assumed reports a record of a log that etcd may have skipped. It does that with all entries up to
// the index of a database whose log was removed.
func (h *History) assumed(r *record) bool { return r.main <= h.unconfirmed && r.is(logged) }

// Value reads the value of a version. It fails with ErrChanged if an input was written to.
func (h *History) Value(v Version) ([]byte, error) {
	if v.record == nil || v.record.is(lost|tombstone) {
		return nil, nil
	}
	return h.value(v.record, nil)
}

// Keys yields every key of which a record is known, sorted.
func (h *History) Keys() iter.Seq[string] {
	return func(yield func(string) bool) {
		for _, id := range h.inOrder() {
			if len(h.of(id)) > 0 && !yield(h.names[id]) {
				return
			}
		}
	}
}

// Versions returns the known versions of a key, oldest first. If a compaction has removed the last one,
// an estimated tombstone at that compaction follows.
func (h *History) Versions(key string) (out []Version) {
	id, ok := h.ids[key]
	if !ok {
		return nil
	}
	for _, r := range h.upTo(id, h.Latest()) {
		out = append(out, h.version(&h.records[r]))
	}
	if v := h.judge(id, h.Latest()); !v.exists && v.record != nil && !v.record.is(tombstone) {
		by := max(h.compactedAway(v.record, h.Latest()), v.record.main+1)
		if revoked, ok := h.revoked[v.record.lease]; ok && revoked > v.record.main {
			by = revoked
		}
		out = append(out, Version{Key: key, Revision: by, Deleted: true, Estimated: true, Origin: Database})
	}
	return out
}

// A Key is the version of a key at a revision.
type Key struct {
	Version
	State  State
	Reason Reason // "" for a certain one
}

// At yields the keys that exist at a revision or may, sorted.
func (h *History) At(rev int64) iter.Seq[Key] {
	return func(yield func(Key) bool) {
		for _, id := range h.inOrder() {
			if k, ok := h.keyAt(id, rev); ok && !yield(k) {
				return
			}
		}
	}
}

// KeyAt returns one of the keys of At.
func (h *History) KeyAt(key string, rev int64) (Key, bool) {
	id, ok := h.ids[key]
	if !ok {
		return Key{}, false
	}
	return h.keyAt(id, rev)
}

func (h *History) keyAt(id keyID, rev int64) (Key, bool) {
	v := h.judge(id, rev)
	r := v.record
	switch {
	case r != nil && r.is(tombstone) && r.is(carved) && r.main > h.latest: // the key may exist at the revision that is stated
		k := h.older(r, Outdated)
		return k, k.State != Lost
	case r != nil && r.is(tombstone) && (r.is(disputed) || v.reason == Outdated):
		k := h.older(r, cmp.Or(v.reason, CopiesDiffer))
		return k, k.State != Lost
	case !v.exists && (v.reason == "" || v.reason == Outdated && r.is(lost)):
		return Key{}, false
	case r == nil || r.is(tombstone) && !r.is(doubtful):
		return Key{Version{Key: h.names[id], Lost: true, Origin: Log}, Lost, UnknownOutcome}, true
	case r.is(tombstone):
		return h.older(r, Outdated), true
	case r.is(lost):
		return h.older(r, NewerValueLost), true
	case r.is(malformed) && v.exists:
		if k := h.older(r, NewerValueLost); k.State != Lost {
			return k, true
		}
		v.reason = ValueMalformed
	case r.is(suspect) && v.known:
		v.reason = ValueSuspect
	case r.is(disputed) && v.known:
		v.reason = CopiesDiffer
	case h.assumed(r) && v.known:
		v.reason = UnknownOutcome
	case v.known:
		return Key{Version: h.version(r), State: Certain}, true
	}
	return Key{h.version(r), Uncertain, v.reason}, true
}

// older returns the last value that a key had before a record, since it was created.
func (h *History) older(r *record, why Reason) Key {
	for _, id := range slices.Backward(h.upTo(r.key, r.main-1)) {
		o := &h.records[id]
		if o.is(tombstone) || !r.is(inferred|tombstone) && o.main < r.created {
			break
		}
		if !o.is(damaged) {
			return Key{h.version(o), Uncertain, why}
		}
	}
	v := h.version(r)
	v.Deleted, v.Lost = false, true
	return Key{v, Lost, ValueLost}
}

// Reachable returns the revisions whose state the sources show.
func (h *History) Reachable() []Span {
	out := spans{{h.latest, h.latest}}
	out.addAll(h.hinted)
	for _, s := range h.complete {
		out.add(max(s.From-1, 1), min(s.To, h.latest))
	}
	for _, t := range h.trees {
		if t.compacted > 0 && len(t.survivors) > 0 {
			out.add(t.compacted, t.compacted)
		}
	}
	return out
}

// Prefix returns the API server's --etcd-prefix: what stands before the namespace kube-system.
func (h *History) Prefix() string {
	const mark = "/namespaces/kube-system"
	if len(h.Versions(etcdstore.DefaultPrefix+mark)) == 0 {
		for key := range h.Keys() {
			if prefix, ok := strings.CutSuffix(key, mark); ok {
				return prefix
			}
		}
	}
	return etcdstore.DefaultPrefix
}
