package bundle

import (
	"path"
	"slices"
)

// nodesDir holds nodes/NAME for each node, and beside it what belongs to the cluster.
type nodesDir struct{}

func (nodesDir) format() Format { return FormatNodes }

func (nodesDir) match(t tree) bool {
	es, _ := t.readdir("nodes")
	return slices.ContainsFunc(es, func(e entry) bool {
		return e.mode.IsDir() && e.refused == "" && isNodeDir(sub(t, "nodes/"+e.name))
	}) && !(isRoot(t) && onlyDirectories(t, "nodes"))
}

// isNodeDir reports whether a directory that is named after a node holds evidence.
func isNodeDir(t tree) bool { return isRoot(t) || holdsLogs(t) }

func (nodesDir) covers(*site, string) coverage { return uncovered }

func (nodesDir) mount(op *opener, s *site) {
	s.node = op.set.Shared
	if top, _ := s.tree.readdir(""); len(top) > 1 {
		s.node.layers = append(s.node.layers, &layer{input: s.in, tree: without{s.tree, map[string]bool{"nodes": true}}, prefix: s.dir})
	}
}

// onlyDirectories reports that no file lies below dir.
func onlyDirectories(t tree, dir string) bool {
	es, err := t.readdir(dir)
	return err == nil && !slices.ContainsFunc(es, func(e entry) bool { return !e.mode.IsDir() || !onlyDirectories(t, path.Join(dir, e.name)) })
}
