// Package dbcheck decides whether an etcd snapshot or database file can be restored.
// The rules, the recovery plans and `coldplane verify` all take their answer from it.
package dbcheck

import (
	"coldplane/analyze/etcdstore"
	"coldplane/bundle/decode/boltpage"
)

// A Restorability says whether a file can be restored, and at what risk.
type Restorability int

// RawCopy, BadTrailer and MetaPageLost restore only with --skip-hash-check.
const (
	Damaged      Restorability = iota // no
	Scrubbed                          // no: its values were overwritten
	Modified                          // no: the pages are consistent, but the SHA-256 does not match
	Restorable                        // yes
	RawCopy                           // it may lack writes that are only in the write-ahead log
	BadTrailer                        // all pages are present, and what follows them is no SHA-256
	MetaPageLost                      // the last transaction may be missing
)

// Possible reports whether the file can be restored, if only with --skip-hash-check.
func (r Restorability) Possible() bool { return r != Damaged && r != Scrubbed && r != Modified }

// Of decides whether the file that a store was read from can be restored.
func Of(s *etcdstore.Store) Restorability {
	if s.Scrubbed() {
		return Scrubbed
	}
	return OfOriginal(s)
}

// OfOriginal is Of for the file that a scrubbed copy was made from. The copy has the same pages
// and records, and notes whether the SHA-256 matched. For any other file it equals Of.
func OfOriginal(s *etcdstore.Store) Restorability {
	mismatch := s.Trailer == etcdstore.TrailerMismatch
	switch {
	case !allRecords(s), s.Trailer == etcdstore.TrailerUnreadable:
		return Damaged
	case spareMetaLost(s) && !mismatch:
		return MetaPageLost
	case !s.Clean():
		return Damaged
	case mismatch:
		return Modified
	case s.RestMessage() != "":
		return BadTrailer
	case s.Trailer == etcdstore.TrailerNone:
		return RawCopy
	}
	return Restorable
}

// allRecords reports that no record is malformed and no revision is missing.
func allRecords(s *etcdstore.Store) bool {
	return s.Undecoded+s.Strange+s.Malformed+s.MissingTotal == 0
}

// spareMetaLost reports that the only damaged page is a meta page that bbolt passes over.
func spareMetaLost(s *etcdstore.Store) bool {
	if len(s.Damage) != 1 || s.DamageDropped > 0 || s.RootLost() {
		return false
	}
	return s.Damage[0].Class == boltpage.MetaLost && s.Damage[0].Lost == ""
}
