package redact

import (
	"bytes"
	"strings"
	"testing"
)

func TestIndexFindsASignAtEveryPlace(t *testing.T) {
	for _, sign := range spacerSigns {
		for before := range 100 {
			for _, after := range []string{"", sign, strings.Repeat("x", 40)} {
				b := []byte(strings.Repeat("cxd ", 25)[:before] + sign + after)
				if got, want := index(b, sign), bytes.Index(b, []byte(sign)); got != want {
					t.Fatalf("%q in %q: %d, want %d", sign, b, got, want)
				}
			}
		}
	}
}
