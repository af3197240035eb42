package etcdstore

import (
	"io"

	"coldplane/bundle/decode/boltpage"
	"coldplane/internal/text/msg"
)

// Options of Read. The zero value reads with two workers.
type Options struct {
	Workers int // default 2
	// Top is the length of the lists of largest and most written keys; default 50.
	Top int
	// Trailer says to check the SHA-256 that `snapshot save` appends, beside the
	// pass. Without it a trailer is only recognised.
	Trailer bool
	// Progress, when set, is called from several goroutines with the share of the
	// file, in bytes, that was done since its last call.
	Progress func(bytes int64)
	// Visit, when set, is called once for each worker, in the order of their ranges of the key bucket.
	// The worker gives each of its records to the result. In an undamaged file, they come in the order of their keys.
	Visit func() func(*boltpage.Elem)
}

// A Store is what one pass found. It keeps its file for later reads and is safe
// for concurrent use.
type Store struct {
	Size    int64 // bytes of the file, trailer included
	Trailer Trailer
	Metas   [2]boltpage.Meta
	Chosen  int // index into Metas, -1 without any
	Pages   boltpage.Stats
	Damage  []boltpage.Damage
	// DamageDropped counts entries that did not fit Damage.
	DamageDropped int
	// Lossy reports that something of the tree could not be read.
	Lossy   bool
	Buckets []Bucket

	// Revisions. Compacted is the newest compaction that etcd would start with.
	FirstRev, MaxRev int64 // main revisions of the records there are
	Finished         int64 // meta/finishedCompactRev, -1 when absent
	Scheduled        int64 // meta/scheduledCompactRev, -1 when absent
	Bumps            []int64
	// Missing are main revisions above the compaction that have no record though
	// every revision of an etcd makes one. More than a few ranges are not kept.
	Missing      []Range
	MissingTotal int64

	Records    int64
	Tombstones int64
	Undecoded  int64 // records whose key or value is not etcd's
	Strange    int64 // records whose revision is not the one they carry inside
	Salvaged   int64 // records read from pages that nothing points to
	RecBytes   int64 // bytes of all records, revision keys included
	Keys       int64
	Live       int64
	LiveBytes  int64 // values of live keys
	LiveRec    int64 // their records, revision keys included
	Leased     int64 // live keys with a lease

	Prefix     string // the API server's prefix
	Types      []TypeStats
	Largest    []KeyStats
	Busiest    []KeyStats // most records retained
	Fattest    []KeyStats // most bytes over all records
	Meta       Meta
	Members    []Member
	Removed    []uint64
	Alarms     []Alarm
	Leases     []Lease
	LeaseTotal int64
	Auth       Auth
	Malformed  int64    // records of the small buckets that cannot be decoded
	Problems   []string // those, and what of these buckets was not kept, in words

	file    *boltpage.File
	walk    boltpage.Limits
	root    uint64 // root page if not the meta's
	table   *keyTable
	formats *formats
	tracked []Version

	types typeIndex
}

// A Bucket is a top-level bucket with what its tree is made of.
type Bucket struct {
	Name string
	boltpage.BucketStats
}

// A Range of main revisions, both ends included.
type Range struct{ From, To int64 }

// Compacted returns the compaction revision the server would start with, 0 for
// none: it resumes a scheduled compaction.
func (s *Store) Compacted() int64 { return max(s.Finished, s.Scheduled, 0) }

// Current returns the revision the server would start at.
func (s *Store) Current() int64 { return max(s.MaxRev, s.Compacted(), 1) }

// Whole reports that no record was lost, so that what is not found is not there.
func (s *Store) Whole() bool { return !s.Lossy && s.Salvaged == 0 && s.MissingTotal == 0 }

// Clean reports that the pages are without any fault.
func (s *Store) Clean() bool { return len(s.Damage) == 0 && s.DamageDropped == 0 }

// Lacks lists in words what is wrong with the records. A page that points to an old
// copy of another one does this while all pages fit together.
func (s *Store) Lacks() (out []string) {
	for _, t := range s.LacksMessage() {
		out = append(out, t.String())
	}
	return out
}

// LacksMessage is Lacks as a translatable message.
func (s *Store) LacksMessage() (out []msg.Text) {
	if s.Undecoded > 0 {
		out = append(out, msg.Count(int(s.Undecoded), "%d record cannot be decoded", "%d records cannot be decoded"))
	}
	if s.Strange > 0 {
		out = append(out, msg.Count(int(s.Strange), "%d record has a revision that does not match its key", "%d records have a revision that does not match their key"))
	}
	if s.MissingTotal > 0 {
		r := s.Missing[0]
		out = append(out, msg.Count(int(s.MissingTotal), "%d revision is missing (%d to %d)", "%d revisions are missing (first gap: %d to %d)", r.From, r.To))
	}
	return out
}

// RootLost reports a meta page that is valid in itself and leads to no root. bbolt
// passes over a wrong checksum, not over this: no etcd starts on such a file, even
// where the other meta page leads to a whole tree and that one was read.
func (s *Store) RootLost() bool {
	return s.Metas[0].State == boltpage.MetaRootWrong || s.Metas[1].State == boltpage.MetaRootWrong
}

// Superseded counts records that are neither a live key's newest nor a tombstone.
func (s *Store) Superseded() int64 { return s.Records - s.Tombstones - s.Live }

// File gives access to raw pages.
func (s *Store) File() *boltpage.File { return s.file }

var _ io.ReaderAt = (*boltpage.File)(nil)

// Restored reports whether a database is as `snapshot restore` leaves it, not
// yet or hardly used: a restore resets the consistent index to the number of
// members, and they publish their client URLs only when they start.
func (s *Store) Restored() bool {
	return s.Meta.HasConsistentIndex && s.Meta.ConsistentIndex <= uint64(len(s.Members))
}
