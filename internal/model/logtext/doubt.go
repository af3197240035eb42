package logtext

import "coldplane/bundle"

// A Doubt is why a file without findings may still show a problem.
type Doubt struct {
	File *bundle.File
	Why  string
}

// The reasons for doubt, as reports give them.
const (
	Unexplained = "it shows a failure that no check explains"
	Unparsed    = "most of its text is in no known log format"
	Unsorted    = "its newest entry comes first; unpack it, or save it without -r"
)
