package redacted

import (
	"cmp"
	"slices"

	"coldplane/bundle"
	"coldplane/bundle/decode/unpack"
	"coldplane/internal/evidence/allowlist"
)

// Files returns the entries of bundles, and of other inputs the files that have been read so far, by node and path.
// So a disk shows nothing beyond its control plane.
func (v *View) Files() (files []*bundle.File) {
	for _, once := range v.files.Range {
		if f := once.(func() result)().file; slices.Contains(v.Set.All(), f.Node) {
			files = append(files, f)
		}
	}
	for _, n := range v.Set.All() {
		files = appendCollected(files, n, "/")
	}
	compare := func(a, b *bundle.File) int {
		return cmp.Or(cmp.Compare(a.Node.Name, b.Node.Name), cmp.Compare(a.Origin, b.Origin))
	}
	slices.SortFunc(files, compare)
	return slices.CompactFunc(files, func(a, b *bundle.File) bool { return compare(a, b) == 0 })
}

func appendCollected(files []*bundle.File, n *bundle.Node, dir string) []*bundle.File {
	entries, _ := n.ReadDir(dir) // an unreadable directory lists nothing
	for _, f := range entries {
		if f.Mode.IsDir() && f.Input.Verification != nil {
			files = appendCollected(files, n, f.Origin)
		} else if collected(f) {
			files = append(files, f)
		}
	}
	return files
}

// Text opens a file for a person to read. The error is a *bundle.MissingError.
func (v *View) Text(f *bundle.File) (bundle.Content, error) {
	c, err := f.OpenPart()
	if err != nil {
		return nil, err
	}
	once, treated := v.files.Load(placeOf(f))
	if !isDatabase(f, c) && !raftFile.MatchString(f.Resolved) && (!f.Filtered() || treated && !once.(func() result)().forChecks) {
		return c, nil
	}
	defer c.Close()
	const maxPEM = 1 << 20
	if public := allowlist.PublicBlocks(unpack.Head(c, c.Size(), maxPEM)); public != nil && pemFile.MatchString(f.Origin) {
		return shared{memory(public).reader()}, nil
	}
	return nil, missing(f, bundle.Redacted, "only checks read its content")
}
