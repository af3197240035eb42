package rescuecampaign

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
)

// An input is a trial's copy of something saved.
type input struct {
	*saved
	files   *member
	path    string
	damage  string
	counts  int   // the newest branch of which it holds a whole write, or -1
	applied int64 // the last write of its branch that is whole in a database, if it is damaged
}

func (in *input) undamaged() bool { return !in.files.databaseDamaged && !in.files.logDamaged }
func (in *input) hasLog() bool    { return !in.backup() && !in.files.logDamaged }

func (in *input) String() string {
	text := fmt.Sprintf("%s: history %d, revision %d, database at index %d", in.Name, in.Branch, in.Revision, in.index)
	if !in.backup() {
		text += fmt.Sprintf(", log %d to %d", in.log.after+1, in.log.last)
	}
	text += "; " + in.damage
	if in.counts < 0 {
		text += "; holds no write"
	} else if in.counts != in.Branch {
		text += fmt.Sprint("; counts for history ", in.counts)
	}
	return text
}

// newInput links something saved into dir, and damages it.
func (l *life) newInput(s *saved, dir string, harm damage, rng *rand.Rand) (in *input, err error) {
	path := filepath.Join(dir, s.Name)
	m := &member{dir: path, earlier: l.database(s), layout: s.layout}
	for _, o := range l.Saved {
		if o.Branch == s.Branch && o.Member == s.Member && o.Point < s.Point {
			m.earlier = l.database(o)
		}
	}
	target := path
	if s.backup() { // damages work on data directories
		m.dir += ".dir"
		target = filepath.Join(m.dir, databasePath)
	}
	if err := copyTree(l.path(s), target, os.Link); err != nil {
		return nil, err
	}
	in = &input{saved: s, files: m, path: path}
	if in.damage, err = harm(m, rng); err != nil {
		return nil, err
	}
	if _, err := os.Stat(filepath.Join(m.dir, databasePath)); err == nil && len(m.changed) == 0 {
		m.databaseDamaged = false // no page was stale
	}
	if s.backup() {
		if err := errors.Join(os.Rename(target, path), os.RemoveAll(m.dir)); err != nil {
			return nil, err
		}
	}
	return in, l.findWrites(in)
}

// findWrites sets counts and applied.
func (l *life) findWrites(in *input) error {
	if in.undamaged() {
		in.counts = l.origin(in.position).Branch
		return nil
	}
	in.counts, in.applied = -1, 0
	lineage := l.lineage(in.Branch)
	return eachFile(in.path, func(path string) error {
		content, err := readWritten(path)
		for _, found := range labels(content) {
			w := l.writes[found.ID]
			if w == nil || !slices.Contains(lineage, w.branch) || !w.wholeIn(content, found) {
				continue
			}
			in.counts = max(in.counts, w.branch)
			if w.branch == in.Branch && w.Version.Revision <= in.Revision && filepath.Ext(path) != ".wal" {
				in.applied = max(in.applied, w.Version.Revision)
			}
		}
		return err
	})
}

// oneHistory reports whether all inputs were saved in the same history.
func oneHistory(inputs []*input) bool {
	return !slices.ContainsFunc(inputs, func(in *input) bool { return in.Branch != inputs[0].Branch })
}

// majorityAt returns the inputs with an undamaged log from a point, if they are most of the voters.
func majorityAt(inputs []*input, point int) []*input {
	logs := filter(inputs, func(in *input) bool { return in.Point == point && in.hasLog() })
	if len(logs) == 0 || len(logs) <= logs[0].Voters/2 {
		return nil
	}
	return logs
}

// provable reports whether inputs of one history have a base, and logs that lead from it to
// those of a majority at the newest point.
func provable(inputs []*input) bool {
	newest := majorityAt(inputs, slices.MaxFunc(inputs, func(a, b *input) int { return a.Point - b.Point }).Point)
	var reached []uint64
	if inputs[0].Branch == 0 {
		reached = append(reached, 0)
	}
	for _, in := range inputs {
		if !in.files.databaseDamaged {
			reached = append(reached, in.index)
		}
	}
	continues := func(in *input) bool { return in.hasLog() && slices.ContainsFunc(reached, in.log.continues) }
	for range inputs {
		for _, in := range filter(inputs, continues) {
			reached = append(reached, in.log.last)
		}
	}
	return oneHistory(inputs) && slices.ContainsFunc(newest, continues)
}
