package history

import (
	"context"
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"coldplane/bundle/decode/walframe"
)

// A File is read at offsets and never written.
type File interface {
	io.ReaderAt
	Size() int64
}

// A NamedFile is a file of member/snap.
type NamedFile struct {
	Name string
	File
}

// A Source is the data directory of one member, or a snapshot.
type Source struct {
	Name     string
	Database File // nil if there is none
	Log      []walframe.Segment
	// Snaps are the raft snapshots (.snap), and the databases that a leader has sent (.snap.db).
	Snaps    []NamedFile
	Unread   []string // its other files, each with the reason
	Optional bool     // it is left out if it is from another history
}

// MaxSources bounds the sources of one history, and their databases.
const MaxSources = 16

// A member is what was read of one source.
type member struct {
	Source
	number    int
	databases []*database
	log       *memberLog
	snaps     []walframe.SnapFile
	// snapIndex is the highest index in the name of one of Snaps, which is snapName.
	snapIndex uint64
	snapName  string
}

// A part is a database or a log. Not even those of one source need belong together.
type part interface {
	source() *member
	// label names it within its source.
	label() string
}

func (m *member) parts() (all []part) {
	for _, d := range m.databases {
		if len(d.records)+len(d.trees) > 0 {
			all = append(all, d)
		}
	}
	if m.log != nil && m.log.LastIndex > 0 {
		all = append(all, m.log)
	}
	return all
}

// The inputs are all sources, and what is known of how their parts relate.
type inputs struct {
	*catalog
	members  []*member
	progress Progress
	trees    int // read so far

	parts []part
	// earlier has, for each part, those whose last write it is shown to contain.
	earlier map[part][]part
	// diverged says why two logs are not of one raft history.
	diverged map[[2]*memberLog]string
}

func readSources(ctx context.Context, sources []Source, o Options) (*inputs, error) {
	if len(sources) > MaxSources {
		return nil, fmt.Errorf("%d data directories and snapshots are more than the %d that can be combined", len(sources), MaxSources)
	}
	in := &inputs{catalog: &catalog{ids: map[string]keyID{}, decrypt: o.Decrypt}, progress: o.Progress}
	for i, s := range sources {
		m := &member{Source: s, number: i}
		if in.members = append(in.members, m); s.Database != nil {
			if err := in.readDatabase(ctx, m, NamedFile{File: s.Database}); err != nil {
				return nil, err
			}
		}
	}
	for _, m := range in.members {
		if err := in.readSnaps(ctx, m); err != nil {
			return nil, err
		}
	}
	for _, m := range in.members { // after all databases, whose file numbers must fit into a bit set
		if err := in.readLog(ctx, m); err != nil {
			return nil, err
		}
		in.parts = append(in.parts, m.parts()...)
	}
	return in, nil
}

// readSnaps goes by the name for an index, so that a damaged file still shows how far its member got.
func (in *inputs) readSnaps(ctx context.Context, m *member) error {
	for _, f := range slices.SortedFunc(slices.Values(m.Snaps), func(a, b NamedFile) int { return strings.Compare(b.Name, a.Name) }) {
		_, index, _ := walframe.ParseSnapName(f.Name)
		if stem, sent := strings.CutSuffix(f.Name, ".snap.db"); sent {
			index, _ = strconv.ParseUint(stem, 16, 64) // another name shows none
			if len(in.files) == MaxSources {
				m.Unread = append(slices.Clip(m.Unread), fmt.Sprintf("%s: at most %d databases can be combined", f.Name, MaxSources))
			} else if err := in.readDatabase(ctx, m, f); err != nil {
				return err
			}
		} else if s, _ := walframe.ReadSnap(f.Name, f, f.Size()); s.Index > 0 {
			m.snaps = append(m.snaps, s)
		}
		if index > m.snapIndex {
			m.snapIndex, m.snapName = index, f.Name
		}
	}
	return nil
}
