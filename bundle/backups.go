package bundle

import (
	"cmp"
	"slices"
)

// MaxBackups is how many backups of one node are read, the newest first.
const MaxBackups = 3

const unreadBackup = "a backup on the node; pass it as an input to analyze it"

// openBackups gives each node the bolt files that lie in its system directories. The newest
// of the compressed ones are unpacked.
func (v *survey) openBackups() {
	slices.SortStableFunc(v.backups, func(a, b found) int {
		return cmp.Or(b.entry.mtime.Compare(a.entry.mtime), cmp.Compare(b.name, a.name)) // names often hold the date
	})
	unpacked := map[*Node]int{}
	for _, f := range v.backups {
		n, at := f.site.node, f.site.rel(f.name)
		switch {
		case n == nil:
		case f.class == classStore:
			n.backups = append(n.backups, "/"+at)
		case unpacked[n] < MaxBackups:
			unpacked[n]++
			src := v.nested(f)
			src.node, src.backup = n, at
			if err := v.op.file(src); err != nil {
				v.in.skip(f.name, Unreadable, err.Error())
			}
			continue
		}
		v.in.expect(f.name, unreadBackup)
	}
}

// Backups returns the bolt files in the node's system directories, compressed ones under
// their name without its last ending. They do not show the node's current state.
func (n *Node) Backups() (out []*File) {
	for _, p := range n.backups {
		if f, err := n.Stat(p); err == nil {
			out = append(out, f)
		}
	}
	return out
}
