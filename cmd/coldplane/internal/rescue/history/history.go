// Package history puts the revisions of an etcd together from all that is left of it: the trees and
// free pages of its databases, older snapshots, and the write-ahead logs of its members.
//
// A record that was found is a fact. What takes proof is that no later record of its key is missing:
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
	"fmt"
	"io"
	"slices"

	"coldplane/bundle/decode/walframe"
)

// A File is read at offsets and never written.
type File interface {
	io.ReaderAt
	Size() int64
}

// A Source is the data directory of one member, or a snapshot.
type Source struct {
	Name     string
	Database File // nil if there is none
	Log      []walframe.Segment
	Optional bool // it is left out if it is from another history
}

// MaxSources bounds the sources of one history.
const MaxSources = 16

// Progress is told how much of a step is done, in bytes or entries.
type Progress func(step string, done, total int64)

// A History is the known records of one etcd cluster. It is not safe for concurrent use.
type History struct {
	table
	// Findings say what was read of each source.
	Findings []Finding
	// OpenEnd says why writes after Latest may have existed; "" if there were none.
	OpenEnd string
	// Corrected counts the records of a database that the log has shown to be wrong.
	Corrected int

	trees    []*tree
	stored   spans // revisions that are complete in a tree
	complete spans // those, and the replayed ones
	latest   int64 // the newest that is known to exist
	proven   int64 // the same, of the replayed ones
	guessed  int64 // the highest that entries with an unknown outcome may have made
	// doubts are the revisions in which an entry with an unknown outcome may have written a key.
	doubts  map[keyID][]Span
	revoked map[int64]int64 // lease → the revision by which it was revoked
	ttls    map[int64]int64 // of every known lease
	journal journal
	release string // of the cluster, as the log has it
}

// A Finding is the state of one source.
type Finding struct {
	Source   string `json:"name"`
	Database string `json:"database"`
	Log      string `json:"log,omitempty"`
}

// Missing is the finding for a database or log that a data directory lacks.
const Missing = "missing"

// ErrNothing means that no source holds a record.
var ErrNothing = errors.New("no etcd record was found")

// A ForkError means that two sources are from different clusters, or from both sides of a restore.
type ForkError struct {
	A, B, Why string
}

func (e *ForkError) Error() string {
	if e.A == e.B {
		return fmt.Sprintf("the database and the log of %s are from different histories: %s", e.A, e.Why)
	}
	return fmt.Sprintf("%s and %s are from different histories: %s", e.A, e.B, e.Why)
}

// Read reads all sources, which must stay open. It fails with ErrNothing, a *ForkError or a *ScrubbedError.
func Read(ctx context.Context, sources []Source, progress Progress) (*History, error) {
	if len(sources) > MaxSources {
		return nil, fmt.Errorf("%d data directories and snapshots are more than the %d that can be combined", len(sources), MaxSources)
	}
	h, err := read(ctx, sources, progress)
	fork, ok := errors.AsType[*ForkError](err)
	if !ok {
		return h, err
	}
	i := slices.IndexFunc(sources, func(s Source) bool { return s.Optional && (s.Name == fork.A || s.Name == fork.B) })
	if i < 0 {
		return nil, err
	}
	if h, err = Read(ctx, slices.Delete(slices.Clone(sources), i, i+1), progress); err == nil {
		h.Findings = append(h.Findings, Finding{Source: sources[i].Name, Database: "not used, because it is from another history"})
	}
	return h, err
}

func read(ctx context.Context, sources []Source, progress Progress) (*History, error) {
	h := &History{table: newTable(), doubts: map[keyID][]Span{}, revoked: map[int64]int64{}, ttls: map[int64]int64{}}
	members := make([]*member, len(sources))
	for i, s := range sources {
		members[i] = &member{Source: s}
		if err := h.readDatabase(ctx, members[i], progress); err != nil {
			return nil, err
		}
	}
	for _, m := range members { // after all databases, whose file numbers must fit into a bit set
		if h.readLog(m, progress); ctx.Err() != nil {
			return nil, ctx.Err()
		}
	}
	if err := h.merge(); err != nil {
		return nil, err
	}
	runs, err := committed(members)
	if err != nil {
		return nil, err
	}
	connected, err := h.replayAll(ctx, runs, progress)
	if err != nil {
		return nil, err
	}
	if len(h.records) == 0 {
		return nil, ErrNothing
	}
	h.findLatest()
	if h.OpenEnd = openEnd(members, connected); h.OpenEnd == "" && h.guessed > h.latest {
		h.OpenEnd = "the outcome of the last entries of the log is not known"
	}
	for _, m := range members {
		h.Findings = append(h.Findings, Finding{m.Name, m.describeDatabase(), m.describeLog()})
	}
	return h, nil
}

// A member is what was read of one source.
type member struct {
	Source
	trees  []*tree // of its database, the newest first
	sealed bool    // the database is a snapshot whose checksum matches
	carved int     // records on pages that no tree reaches
	log    *memberLog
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
