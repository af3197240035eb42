// Package dbfile is what `coldplane verify` finds out about one etcd snapshot or database
// file: whether it is intact, whether etcd opens it, and where it comes from.
package dbfile

import (
	"context"
	"fmt"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/model/dbcheck"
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
}

// Judge checks a store that was read, with its trailer, from the file at path.
func Judge(path string, s *etcdstore.Store) *Verdict {
	v := &Verdict{Path: path, Store: s}
	v.State, v.Problems = judge(s)
	return v
}

// OK reports that nothing is wrong with the file.
func (v *Verdict) OK() bool { return v.State.sound() && !v.Refused }

// Restorability says whether the file can be restored.
func (v *Verdict) Restorability() dbcheck.Restorability {
	if v.Refused {
		return dbcheck.Damaged
	}
	return dbcheck.Of(v.Store)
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

// judge names the state of a file and what is wrong with it.
func judge(s *etcdstore.Store) (state State, problems []msg.Text) {
	if s.Scrubbed() {
		return Altered, []msg.Text{"this is a scrubbed copy and must not be restored (values are overwritten; keys, revisions and sizes are unchanged)"}
	}
	state = Intact
	switch s.Trailer {
	case etcdstore.TrailerNone:
		state = Unsealed
	case etcdstore.TrailerMismatch:
		state = Altered
		problems = append(problems, "the SHA-256 at the end does not match the content")
	case etcdstore.TrailerUnreadable:
		state = Altered
		problems = append(problems, "the end of the file cannot be read")
	}
	for _, d := range s.Damage {
		problems = append(problems, msg.Plain(d.String()))
		if d.Class == boltpage.Truncated {
			state = Incomplete
		}
	}
	if n := s.Undecoded + s.Strange + s.Malformed; n > 0 {
		problems = append(problems, msg.Plain(plaintext.Count(n, "malformed record")))
	}
	if s.MissingTotal > 0 {
		problems = append(problems, msg.Plain(fmt.Sprintf("%s after the last compaction, starting at %d", plaintext.Count(s.MissingTotal, "missing revision"), s.Missing[0].From)))
	}
	if rest := s.RestMessage(); rest != "" && s.Clean() {
		problems = append(problems, rest)
		if state = Ambiguous; s.Size%512 > 0 && s.Size%512 < 32 {
			state = Incomplete
		}
	}
	if len(problems) > 0 && state.sound() {
		state = Altered
	}
	return state, problems
}
