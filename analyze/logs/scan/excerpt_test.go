package scan

import (
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
)

func TestWindowKeepsTheKnownTextAndTheEnd(t *testing.T) {
	noise := strings.Repeat(" noise ", 400)
	got := window("first"+noise+"the known text"+noise+"last", &signature.Signature{Texts: []string{"the known text"}})
	if len(got) > maxExcerpt || !strings.HasPrefix(got, "first") || !strings.Contains(got, "the known text") || !strings.HasSuffix(got, "last") {
		t.Errorf("%d bytes: %s", len(got), got)
	}
}
