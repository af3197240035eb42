package bundle

import (
	"io/fs"
	"path"
	"slices"
	"strings"
)

// A layout is a way to arrange evidence in a directory. Each has a file layout_NAME.go.
type layout interface {
	format() Format
	// match reports whether a directory has the layout. It looks mostly at names.
	match(t tree) bool
	// covers says how much the layout knows of a file or directory in it.
	covers(s *site, name string) coverage
	// mount turns the directory into nodes.
	mount(op *opener, s *site)
}

// layouts are tried in this order: the first match counts.
var layouts = []layout{sosLayout{}, rancherLayout{}, bundleKit, insights, troubleshoot, mustGather, clusterInfoDump, nodesDir{}, dataDir{}, nodePart{}, nodeRoot{}}

type coverage int

const (
	uncovered   coverage = iota // classified by content
	covered                     // read by the layout, or known to be irrelevant
	ofSystem                    // a node's own files, among which somebody may have left a backup
	ofObjects                   // its YAML and JSON files hold Kubernetes objects
	someObjects                 // the content tells which files hold objects; the others are irrelevant
)

// A site is a directory of an input that has a layout.
type site struct {
	layout layout
	src    *source
	in     *Input
	dir    string // inside the input
	tree   tree   // of that directory
	name   string // for its node, unless the evidence has one
	named  bool   // name is the node's, whatever the evidence says
	node   *Node  // after mount: who gets the uncovered files; nil when they are sorted by writer
}

// recognize returns the layout of a directory, or nil.
func recognize(t tree) layout {
	for _, l := range layouts {
		if l.match(t) {
			return l
		}
	}
	return nil
}

const maxWrapped = 8 // directories around what an input is about

// lookThrough follows directories that hold nothing but another one, until one has a
// layout. It returns the last directory.
func lookThrough(t tree, dir string) (string, layout) {
	for i := 0; ; i++ {
		l := recognize(sub(t, dir))
		es, _ := t.readdir(dir)
		if l != nil || i == maxWrapped || len(es) != 1 || !es[0].mode.IsDir() {
			return dir, l
		}
		dir = path.Join(dir, es[0].name)
	}
}

// has reports whether a tree has a name. A trailing slash asks for a directory.
func has(t tree, p string) bool {
	dir := strings.HasSuffix(p, "/")
	e, err := t.lstat(strings.TrimSuffix(p, "/"))
	return err == nil && e.refused == "" && (!dir || e.mode.IsDir() || e.mode&fs.ModeSymlink != 0)
}

func hasAny(t tree, names ...string) bool {
	return slices.ContainsFunc(names, func(n string) bool { return has(t, n) })
}

// topOf returns the first element of a path.
func topOf(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}
