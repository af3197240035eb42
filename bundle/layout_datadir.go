package bundle

import (
	"path"
	"slices"
	"strings"
)

// dataDir is an etcd data directory, or its member directory.
type dataDir struct{}

func (dataDir) format() Format { return FormatDataDir }

func (dataDir) match(t tree) bool {
	_, ok := isDataDir(t)
	return ok && !hasAny(t, "etc/kubernetes/", "var/lib/", "coldplane/")
}

func (dataDir) covers(_ *site, name string) coverage {
	if slices.Contains([]string{"member", "snap", "wal"}, strings.TrimPrefix(name, "etcd/")) {
		return covered
	}
	return uncovered
}

func (dataDir) mount(op *opener, s *site) {
	p, _ := isDataDir(s.tree)
	t := newOnly(sub(s.tree, p), []string{"member", "snap", "wal"})
	l := &layer{input: s.in, tree: t, prefix: path.Join(s.dir, p)}
	n := op.set.attach(s.name, l, false)
	n.Named = n.Named || s.named
	s.in.Node = n.Name
}

func isDataDir(t tree) (prefix string, ok bool) {
	for _, p := range []string{"", "etcd"} {
		s := sub(t, p)
		if has(s, "member/snap/") || has(s, "member/wal/") {
			return p, true
		}
	}
	if has(t, "snap/db") && has(t, "wal/") {
		return "", true
	}
	return "", false
}
