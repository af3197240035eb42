package html

import (
	"testing"

	"coldplane/report"
)

// TestSameContent: a snapshot of a member is not drawn a second time, another
// revision is.
func TestSameContent(t *testing.T) {
	a := report.Store{Path: "a", Revision: 9, Keys: 3, Live: 100, Types: []report.StoreType{{Type: "pods"}}}
	b := a
	b.Path, b.Size = "b", 4096
	if !sameContent(a, b) {
		t.Error("equal content is drawn twice")
	}
	if b.Revision++; sameContent(a, b) {
		t.Error("another revision is taken for the same")
	}
}
