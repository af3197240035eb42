package render

import (
	"strings"
	"testing"
)

func TestTextShowsWhereLongValuesDiffer(t *testing.T) {
	same := strings.Repeat("SomePlugin,", 10)
	got := Change{Item: "--plugins", Have: same + "Old", Want: same + "New"}.Text()
	if want := "--plugins changes from …,Old to …,New"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
