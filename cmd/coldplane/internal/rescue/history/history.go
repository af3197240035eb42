// Package history puts the revisions of an etcd together from all that is left of it: the trees and
// free pages of its databases, older snapshots, and the write-ahead logs of its members.
//
// No two files are taken to belong together until their content shows it (place.go, compare.go,
// lineage.go). Those that do are combined (link.go, group.go). Of the resulting groups, the newest is the
// history, an older one adds what it knows (adopt.go), and one that contradicts it is another side (sides.go).
//
// Within a group, a record that was found is a fact. What takes proof is that no later record of its key is missing:
//
//   - A revision is complete if all its records are known. That is so above the compaction of a
//     tree (tree.go), and wherever the log could be replayed (replay.go).
//   - A record in a tree has survived that tree's compaction, so its key did not change until then.
//
// A key is certain at a revision if these two leave no room for a later write (state.go).
package history

import (
	"context"
	"errors"

	"coldplane/analyze/etcdstore"
)

// Progress is told how much of a step is done, in bytes or entries.
type Progress func(step string, done, total int64)

// Options say how sources are read.
type Options struct {
	Side int // the number of a side of a ForkError, from 1; 0 refuses sources that have several
	// Decrypt returns the plain form of a value, for the time in it. It may be nil.
	Decrypt  func(key string, value []byte) ([]byte, error)
	Progress Progress
}

// A History is the known records of one etcd cluster. It is not safe for concurrent use.
type History struct {
	table
	// Findings say what was read of each source, in the order of the sources.
	Findings []Finding
	Doubts   Doubts
	// Corrected counts the records of a database that the log has shown to be damaged.
	Corrected int
	// Highest is the highest revision that any source shows, also one of another side.
	Highest int64
	// Members are the voters at the end, as far as they are known.
	Members []etcdstore.Member
	// Release is the cluster version, or "".
	Release string

	trees     []*tree
	corrected uint64 // a bit for each database of which the log has corrected a record
	stored    spans  // revisions that are complete in a tree
	complete  spans  // those, and the replayed ones
	latest    int64  // the newest that is known to exist
	proven    int64  // the same, of the replayed ones
	guessed   int64  // the highest that entries with an unknown outcome may have made
	witnessed int64  // the highest of those that a client has seen
	// unconfirmed is the last revision of a replay that only assumes an empty store, or 0.
	unconfirmed int64
	// doubts are the revisions in which an entry with an unknown outcome may have written a key.
	doubts  map[keyID][]Span
	revoked map[int64]int64 // lease → the revision by which it was revoked
	ttls    map[int64]int64 // of every known lease
	journal journal
	adoption
}

// ErrNothing means that no source holds a record.
var ErrNothing = errors.New("no etcd record was found")

// Read reads all sources, which must stay open. It fails with ErrNothing, a *ForkError or a *ScrubbedError.
func Read(ctx context.Context, sources []Source, o Options) (*History, error) {
	in, err := readSources(ctx, sources, o)
	if err != nil {
		return nil, err
	}
	groups, err := in.combine(ctx)
	if err != nil {
		return nil, err
	}
	s, err := in.choose(in.sides(groups), o.Side)
	if err != nil {
		return nil, err
	}
	h := s.History
	h.Members, h.Release, h.Highest = s.members(), s.release(), highest(groups)
	s.adoptOlder()
	if len(h.records) == 0 {
		return nil, ErrNothing
	}
	for i := range h.records {
		if r := &h.records[i]; r.is(confirmed) { // so it was stored like this
			r.flags &^= suspect | malformed
		}
	}
	s.doubtEnd(in.members)
	for _, m := range in.members {
		h.Findings = append(h.Findings, s.finding(m))
	}
	return h, ctx.Err()
}

// findLatest raises the latest revision to that of the newest record. A tombstone does not repeat its
// revision, so it counts only next to others.
func (h *History) findLatest() {
	h.latest = max(h.latest, h.stored.last(), h.proven, 1)
	for _, t := range h.trees {
		h.latest = max(h.latest, t.compacted)
	}
	for i := range h.records[:h.sorted] {
		if r := &h.records[i]; !r.is(tombstone|dropped) || r.main == h.latest+1 {
			h.latest = max(h.latest, r.main)
		}
	}
}

// Latest is the revision whose state has all that is known. It is above Proven if the log ends in
// entries with an unknown outcome. The keys that are certain are then the same at both.
func (h *History) Latest() int64 { return max(h.latest, h.guessed) }

// Proven is the newest revision that is known to have existed.
func (h *History) Proven() int64 { return h.latest }
