package etcdview

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdwal"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
)

// WAL describes the write-ahead logs of data directories, and the quorum of their clusters.
type WAL struct {
	Directories []DataDir `json:"directories"`
	Quorum      []Quorum  `json:"quorum"`
}

// A DataDir is the log and the raft snapshots of one data directory.
type DataDir struct {
	Node       string         `json:"node"`
	Directory  string         `json:"directory"`
	InUse      bool           `json:"inUse"`
	Unread     string         `json:"unread,omitempty"` // why there is no log
	Member     string         `json:"member,omitempty"`
	Cluster    string         `json:"cluster,omitempty"`
	Term       uint64         `json:"term"`
	Vote       string         `json:"vote,omitempty"`
	Commit     uint64         `json:"commit"`
	First      uint64         `json:"firstIndex"`
	Last       uint64         `json:"lastIndex"`
	LastTerm   uint64         `json:"lastTerm"`
	Entries    int64          `json:"entries"`
	Replaced   int64          `json:"replaced,omitempty"`
	Start      string         `json:"start"` // opens, repairs, drops, refuses, none
	Trimmed    bool           `json:"trimmed,omitempty"`
	Segments   []Segment      `json:"segments"`
	Kinds      []EntryCount   `json:"kinds"`
	Prefixes   []EntryCount   `json:"prefixes"`
	Terms      int            `json:"terms"`
	Confs      []ConfChange   `json:"confChanges"`
	Alarms     []AlarmChange  `json:"alarms"`
	Marks      int            `json:"snapshotRecords"`
	Snapshots  []RaftSnapshot `json:"snapshots"`
	Leftovers  []Leftover     `json:"leftovers"`
	Damage     []LogDamage    `json:"damage"`
	Members    []RaftMember   `json:"members"` // by the newest snapshot and the log behind it
	MembersLog uint64         `json:"membersIndex,omitempty"`
}

// A Segment is one file of the log.
type Segment struct {
	Name    string `json:"name"`
	Size    int64  `json:"size"`
	Written int64  `json:"written"`
	Entries int64  `json:"entries"`
	First   uint64 `json:"firstIndex,omitempty"`
	Last    uint64 `json:"lastIndex,omitempty"`
	End     string `json:"end"`
}

// An EntryCount sums up the entries of one kind or key prefix.
type EntryCount struct {
	Name    string `json:"name"`
	Entries int64  `json:"count"`
	Deletes int64  `json:"deletes,omitempty"`
	Bytes   int64  `json:"bytes"`
	Largest int64  `json:"largest,omitempty"`
}

// A ConfChange is a change of membership.
type ConfChange struct {
	Index    uint64 `json:"index"`
	Term     uint64 `json:"term"`
	Change   string `json:"change"`
	Member   string `json:"member"`
	Name     string `json:"name,omitempty"`
	PeerURLs string `json:"peerURLs,omitempty"`
	Note     string `json:"note,omitempty"`
}

// An AlarmChange is an alarm being raised or cleared.
type AlarmChange struct {
	Index  uint64 `json:"index"`
	Member string `json:"member"`
	Type   string `json:"type"`
	Raised bool   `json:"raised"`
}

// A RaftSnapshot is a raft snapshot file.
type RaftSnapshot struct {
	Name    string `json:"name"`
	Index   uint64 `json:"index"`
	Term    uint64 `json:"term"`
	Members int    `json:"members"`
	V2Keys  int64  `json:"v2Keys,omitempty"`
	Error   string `json:"error,omitempty"`
}

// A Leftover is a temporary or broken file that etcd left behind.
type Leftover struct {
	Kind string `json:"kind"`
	Name string `json:"name"`
	Size int64  `json:"size"`
}

// A LogDamage is a part of the log that cannot be read.
type LogDamage struct {
	Kind    string `json:"kind"`
	Segment string `json:"segment"`
	Offset  int64  `json:"offset"`
	End     int64  `json:"end"`
	Before  uint64 `json:"lastIndexBefore"`
	After   uint64 `json:"firstIndexAfter,omitempty"`
}

// A RaftMember is a member as raft knows it.
type RaftMember struct {
	ID       string `json:"id"`
	Name     string `json:"name,omitempty"`
	PeerURLs string `json:"peerURLs,omitempty"`
	Learner  bool   `json:"learner,omitempty"`
}

// A Quorum is one cluster's arithmetic.
type Quorum struct {
	Cluster string   `json:"cluster,omitempty"`
	Voters  int      `json:"voters"`
	Quorum  int      `json:"quorum"`
	Alive   int      `json:"seenAlive"`
	Silent  int      `json:"notAnswering"`
	Losses  []string `json:"losses"`
}

// WALOf describes every data directory that has a log, raft snapshots or leftovers.
func WALOf(ctx context.Context, eng *analyze.Engine) (out WAL, err error) {
	for _, n := range eng.Set().All() {
		ds, err := etcdwal.OnNode.Get(eng.Ctx(n))
		if ctx.Err() != nil {
			return WAL{}, ctx.Err()
		}
		if err != nil {
			continue
		}
		dbs, _ := etcddb.OnNode.Get(eng.Ctx(n))
		for _, d := range ds {
			if d.Log != nil || len(d.Snaps) > 0 || len(d.Leftovers) > 0 {
				out.Directories = append(out.Directories, describe(n, d, dbs.Store(d.Dir)))
			}
		}
	}
	if v, err := quorum.Joined.Get(eng.Ctx(nil)); err == nil {
		out.Quorum = arithmetic(v)
	}
	return out, nil
}

// describe turns a data directory into its report. The database beside the log, if there
// is one, knows better what was committed last.
func describe(n *bundle.Node, d *etcdwal.Dir, db *etcdstore.Store) DataDir {
	r := DataDir{Node: n.Name, Directory: d.Path, InUse: d.InUse, Start: walframe.StartNone.String(), Segments: []Segment{}, Kinds: []EntryCount{}, Prefixes: []EntryCount{},
		Confs: []ConfChange{}, Alarms: []AlarmChange{}, Snapshots: []RaftSnapshot{}, Leftovers: []Leftover{}, Damage: []LogDamage{}, Members: []RaftMember{}}
	if d.LogErr != nil {
		r.Unread = d.LogErr.Error()
	}
	for _, s := range d.Snaps {
		x := RaftSnapshot{Name: s.Name, Index: s.Index, Term: s.Term, Members: len(s.Store.Members), V2Keys: s.Store.UserKeys}
		if s.Err != nil {
			x.Error = s.Err.Error()
		}
		r.Snapshots = append(r.Snapshots, x)
	}
	for _, l := range d.Leftovers {
		r.Leftovers = append(r.Leftovers, Leftover{string(l.Kind), l.Name, l.Size})
	}
	if m, ok := d.MembershipBeside(db); ok {
		r.MembersLog = m.Index
		for _, x := range m.Members {
			r.Members = append(r.Members, RaftMember{quorum.ID(x.ID), x.Name, strings.Join(x.PeerURLs, ","), x.IsLearner})
		}
	}
	if d.Log != nil {
		r.log(d.Log)
	}
	return r
}

func (r *DataDir) log(l *walframe.Log) {
	if l.Identified {
		r.Member, r.Cluster = quorum.ID(l.Identity.Node), quorum.ID(l.Identity.Cluster)
	}
	if l.State.Vote != 0 {
		r.Vote = quorum.ID(l.State.Vote)
	}
	r.Term, r.Commit, r.First, r.Last, r.LastTerm = l.State.Term, l.State.Commit, l.FirstIndex, l.LastIndex, l.LastTerm
	r.Entries, r.Replaced, r.Start, r.Trimmed = l.Entries, l.Replaced, l.Start.String(), l.Trimmed
	r.Terms, r.Marks = len(l.Terms.Items)+l.Terms.Dropped, len(l.Marks.Items)+l.Marks.Dropped
	for _, s := range l.Segments {
		r.Segments = append(r.Segments, Segment{s.Name, s.Size, s.Written, s.Entries, s.FirstIndex, s.LastIndex, s.End.String()})
	}
	for k, v := range l.Kinds {
		r.Kinds = append(r.Kinds, EntryCount{Name: k.String(), Entries: v.Entries, Bytes: v.Bytes})
	}
	for k, v := range l.Prefixes {
		r.Prefixes = append(r.Prefixes, EntryCount{Name: k, Entries: v.Puts, Deletes: v.Deletes, Bytes: v.ValueBytes, Largest: v.LargestValue})
	}
	order := func(a, b EntryCount) int {
		if a.Bytes != b.Bytes {
			return int(min(max(b.Bytes-a.Bytes, -1), 1))
		}
		return strings.Compare(a.Name, b.Name)
	}
	slices.SortFunc(r.Kinds, order)
	slices.SortFunc(r.Prefixes, order)
	for _, c := range l.ConfChanges.Items {
		x := ConfChange{Index: c.Index, Term: c.Term, Change: c.Type.String(), Member: quorum.ID(c.NodeID), Name: c.Member.Name, PeerURLs: strings.Join(c.Member.PeerURLs, ",")}
		var notes []string
		if c.Promote {
			x.Change = "promote"
		}
		if c.Type == walframe.RemoveNode && c.Proposal == 0 {
			notes = append(notes, "by --force-new-cluster")
		}
		if c.Replaced {
			notes = append(notes, "overwritten by a later leader")
		}
		if c.Index > l.State.Commit {
			notes = append(notes, "possibly not committed")
		}
		x.Note = strings.Join(notes, ", ")
		r.Confs = append(r.Confs, x)
	}
	for _, a := range l.Alarms.Items {
		r.Alarms = append(r.Alarms, AlarmChange{a.Index, quorum.ID(a.Member), a.Type.String(), a.Raised})
	}
	for _, x := range l.Damage {
		r.Damage = append(r.Damage, LogDamage{x.Kind.String(), x.Segment, x.Offset, x.End, x.Before, x.After})
	}
	if l.Torn != nil {
		r.Damage = append(r.Damage, LogDamage{Kind: "torn-tail", Segment: l.Torn.Segment, Offset: l.Torn.Offset})
	}
}

// arithmetic writes the quorum of every cluster.
func arithmetic(v *quorum.View) []Quorum {
	var out []Quorum
	for _, c := range v.Clusters {
		s := c.Sum()
		if s.Voters == 0 || len(c.Sources) == 0 {
			continue
		}
		q := Quorum{Voters: s.Voters, Quorum: s.Quorum, Alive: s.Alive, Silent: s.Silent, Losses: []string{}}
		if c.ID != 0 {
			q.Cluster = quorum.ID(c.ID)
		}
		for lost, left := 1, s.Voters-s.Silent; lost <= left; lost++ {
			what := "writes continue"
			if left-lost < s.Quorum {
				what = "no writes"
			}
			q.Losses = append(q.Losses, fmt.Sprintf("%d more lost: %d of %d left, %s", lost, left-lost, s.Voters, what))
			if left-lost < s.Quorum {
				break
			}
		}
		out = append(out, q)
	}
	return out
}
