package rescuecampaign

import (
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// A life is all that happened to one cluster, and all that was saved of it.
type life struct {
	Story    []string
	Branches []*branch // in the order in which they began
	Saved    []*saved  // oldest first
	Release  int       // of etcd at the end, as an index into Campaign.Etcd

	dir    string
	writes map[string]*labelledWrite // by label
}

// A branch is one history. The first begins with the cluster, and each other with a restore,
// a forced cluster or a removed log.
type branch struct {
	Parent  int
	Fork    int64   // the last revision that it shares with its parent
	Start   int64   // its revision before its first write: Fork plus the bump
	History history // with the parent's events up to Fork
}

// A position is a revision of a branch.
type position struct {
	Branch   int
	Revision int64
}

// A saved is a backup, or a copy of a data directory.
type saved struct {
	position     // what it had applied for sure
	Name         string
	Member       string // empty for a backup
	Point        int    // shared by the copies that were made together
	Voters       int
	Acknowledged int64 // by the cluster; after a kill, only a majority is sure to hold it

	layout           *layout
	databaseRevision int64
	snapRevision     int64  // its newest .snap file shows that this was reached
	index            uint64 // the database's consistent index
	log              logSpan
}

// A labelledWrite is the first time that etcd stored a value.
type labelledWrite struct {
	event
	branch   int
	repeated bool
}

func (s *saved) backup() bool { return s.Member == "" }

func (l *life) path(s *saved) string { return filepath.Join(l.dir, s.Name) }

func (l *life) database(s *saved) string {
	if s.backup() {
		return l.path(s)
	}
	return filepath.Join(l.path(s), databasePath)
}

// origin returns the position at which the state at p was written.
func (l *life) origin(p position) position {
	for b := l.Branches[p.Branch]; p.Branch > 0 && p.Revision <= b.Start; b = l.Branches[p.Branch] {
		p = position{b.Parent, min(p.Revision, b.Fork)}
	}
	return p
}

// lineage returns a branch and its ancestors, newest first.
func (l *life) lineage(branch int) []int {
	if branch == 0 {
		return []int{0}
	}
	return append([]int{branch}, l.lineage(l.Branches[branch].Parent)...)
}

func (l *life) indexWrites() {
	l.writes = map[string]*labelledWrite{}
	for i, b := range l.Branches {
		for _, e := range b.History {
			if e.Label.ID == "" || e.Version.Revision <= b.Start {
				continue
			}
			if w := l.writes[e.Label.ID]; w != nil {
				w.repeated = true
			} else {
				l.writes[e.Label.ID] = &labelledWrite{event: e, branch: i}
			}
		}
	}
}

// inspect reads what the damages and the judge need to know of the undamaged files.
func (l *life) inspect(s *saved) error {
	st, index, err := readDatabase(l.database(s))
	if err != nil {
		return err
	}
	if !maps.Equal(st.Keys, l.Branches[s.Branch].History.at(st.Revision)) {
		return fmt.Errorf("%s and the watch disagree", l.database(s))
	}
	s.databaseRevision, s.index, s.Revision = st.Revision, index, max(s.Revision, st.Revision)
	if s.layout, err = readLayout(l.database(s)); err != nil {
		return err
	}
	s.layout.records = slices.DeleteFunc(s.layout.records, func(r storedRecord) bool { return r.key == "" })
	s.log, err = readLogSpan(l.path(s))
	for id, index := range s.log.labels {
		if w := l.writes[id]; w != nil && !w.repeated && w.branch == s.Branch && index <= s.log.snapshot && w.Version.Revision <= s.Revision {
			s.snapRevision = max(s.snapRevision, w.Version.Revision)
		}
	}
	return err
}

const lifeFile = "life.json"

func loadLife(dir string) (*life, error) {
	content, err := os.ReadFile(filepath.Join(dir, lifeFile))
	if err != nil {
		return nil, err
	}
	l := &life{dir: dir}
	if err := json.Unmarshal(content, l); err != nil {
		return nil, fmt.Errorf("%s: %w", dir, err)
	}
	l.indexWrites()
	for _, s := range l.Saved {
		if err := l.inspect(s); err != nil {
			return nil, err
		}
	}
	return l, nil
}
