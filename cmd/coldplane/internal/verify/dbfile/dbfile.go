// Package dbfile is what `coldplane verify` finds out about one etcd snapshot or database
// file: whether it is intact, whether etcd opens it, and where it comes from.
package dbfile

import (
	"context"
	"crypto/sha256"
	"io"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/evidence/dbcheck"
	"coldplane/internal/text/msg"
)

// A State is the integrity of a database file.
type State string

// The states of a file.
const (
	Intact     State = "intact"     // complete, and its SHA-256 matches
	Unsealed   State = "unsealed"   // valid pages and no SHA-256, as in a copy of member/snap/db
	Incomplete State = "incomplete" // truncated
	Ambiguous  State = "ambiguous"  // valid pages with data behind them
	Altered    State = "altered"    // damaged, changed or scrubbed
)

func (s State) sound() bool { return s == Intact || s == Unsealed }

// A Verdict is what the check of one file found.
type Verdict struct {
	Path     string
	Store    *etcdstore.Store
	State    State
	Problems []msg.Text
	Refused  bool // by etcd's own code, see AskEtcd
	Sealed   bool // its SHA-256 matches

	found dbcheck.Restorability
}

// Judge reads the file at path. It fails if that is no database at all, or the context ends.
func Judge(ctx context.Context, path string, f io.ReaderAt, size int64, o etcdstore.Options) (*Verdict, error) {
	matches := dbcheck.StartChecksum(ctx, f, size)
	s, err := etcdstore.Read(ctx, f, size, o)
	if err != nil {
		return nil, err
	}
	found, err := dbcheck.CheckSummed(ctx, f, size, matches)
	return &Verdict{Path: path, Store: s, State: stateOf(found.Restorability, size), Problems: found.Problems(), Sealed: matches(), found: found.Restorability}, err
}

// OK reports that nothing is wrong with the file.
func (v *Verdict) OK() bool { return v.State.sound() && !v.Refused }

// Whole reports that no record is known to be lost, so that the counts of the store hold.
func (v *Verdict) Whole() bool {
	return v.Store.Whole() && v.found != dbcheck.Torn && v.found != dbcheck.Unfinished
}

// Restorability says whether the file can be restored.
func (v *Verdict) Restorability() dbcheck.Restorability {
	if v.Refused {
		return dbcheck.Damaged
	}
	return v.found
}

// AskEtcd has the bbolt and etcd libraries open a file that is OK so far, and records a
// refusal. It reports false if there is no helper or the file is not fit for them.
func (v *Verdict) AskEtcd(ctx context.Context, h analyze.Helper) (o opinion.Opinion, asked bool) {
	s := v.Store
	if !v.OK() || h.Exe == "" || !opinion.Fit(s) {
		return o, false
	}
	o, err := opinion.Ask(ctx, h.Exe, h.Dir, s.File(), s.File().Size(), 0)
	if err != nil {
		return opinion.Opinion{Bolt: "skipped: " + err.Error()}, true
	}
	v.Refused = o.Refused() != ""
	return o, true
}

// Objects are the Kubernetes objects in the file.
func (v *Verdict) Objects() *objects.Set {
	return objects.New(&etcddb.DB{File: &bundle.File{Node: &bundle.Node{}, Input: &bundle.Input{}, Path: v.Path}, Store: v.Store})
}

func stateOf(r dbcheck.Restorability, size int64) State {
	switch rest := size % 512; {
	case r == dbcheck.Restorable:
		return Intact
	case r == dbcheck.RawCopy:
		return Unsealed
	case r == dbcheck.Truncated, r == dbcheck.Unfinished, r == dbcheck.BadTrailer && rest > 0 && rest < sha256.Size:
		return Incomplete
	case r == dbcheck.BadTrailer:
		return Ambiguous
	}
	return Altered
}
