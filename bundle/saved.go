package bundle

import (
	"iter"
	"strings"
)

// maxSaved is more than a table about a large cluster takes.
const maxSaved = 1 << 20

// Saved goes through the texts that people put beside a node's files, what
// commands printed for them, as lines without their ends.
func (n *Node) Saved() iter.Seq2[*File, []string] {
	patterns := []string{"/*.txt", "/*.log", "/listing/*.txt"}
	if !n.Complete() { // of what somebody put together, any name and every directory
		patterns = []string{"/*", "/*/*.txt", "/*/*.log"}
	}
	return func(yield func(*File, []string) bool) {
		var files []*File
		for _, pattern := range patterns {
			files = append(files, n.Glob(pattern)...)
		}
		seen := map[string]bool{}
		for _, f := range append(files, n.LooseLogs()...) {
			if seen[f.Origin] || f.Size > maxSaved || f.Mode.IsDir() || !f.MayBeLog() {
				continue
			}
			seen[f.Origin] = true
			b, err := f.bytes(int64(MaxFile.Get()))
			if err != nil || sniffHead(b[:min(len(b), 64)]).codec() { // compressed bytes match nothing
				continue
			}
			if !yield(f, strings.Split(strings.ReplaceAll(string(b), "\r\n", "\n"), "\n")) {
				return
			}
		}
	}
}
