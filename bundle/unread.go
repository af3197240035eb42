package bundle

import (
	"slices"
	"strings"
)

// An Unread is a file that was given and that no check has read.
type Unread struct {
	Path   string // inside the input
	Reason Reason
	Why    string

	unless mark // the use that takes it off the list; 0 when none does
}

// A mark says what the analysis did with a file.
type mark int

const (
	markSearched mark = iota + 1 // searched for saved command output
	markUsed                     // opened as what it is, or cited
)

type markKey struct {
	path string
	mark mark
}

// Unread lists, by path, the files of the input that are neither used nor known to be
// irrelevant. Call it after the analysis: only then is it known which files were used.
func (in *Input) Unread() []Unread {
	out := slices.DeleteFunc(slices.Concat(in.unread, in.late), func(u Unread) bool {
		_, used := in.marks.Load(markKey{u.Path, markUsed})
		_, enough := in.marks.Load(markKey{u.Path, u.unless})
		return u.unless != 0 && (used || enough)
	})
	slices.SortStableFunc(out, func(a, b Unread) int { return strings.Compare(a.Path, b.Path) })
	return out
}

// skip records a file that cannot be used.
func (in *Input) skip(name string, r Reason, why string) {
	in.unread = append(in.unread, Unread{Path: name, Reason: r, Why: why})
}

// skipLate is skip for Set.Export, which may run while checks read files.
func (in *Input) skipLate(name string, r Reason, why string) {
	in.late = append(in.late, Unread{Path: name, Reason: r, Why: why})
}

// expect records a file that is unread unless the analysis leaves a mark on it.
func (in *Input) expect(name, why string, unless mark) {
	in.unread = append(in.unread, Unread{name, Unsupported, why, unless})
}

func (f *File) mark(m mark) {
	if len(f.Input.unread) > 0 {
		f.Input.marks.Store(markKey{f.Path, m}, true)
	}
}
