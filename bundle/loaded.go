package bundle

import (
	"cmp"
	"slices"
)

// Loaded lists the files that File.Bytes has read so far, by path.
func (in *Input) Loaded() (files []*File) {
	for _, f := range in.loaded.Range {
		files = append(files, f.(*File))
	}
	slices.SortFunc(files, func(a, b *File) int { return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Origin, b.Origin)) })
	return files
}
