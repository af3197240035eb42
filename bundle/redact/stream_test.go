package redact

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"coldplane/bundle/redact/redacttest"
)

// streamed masks a text in small pieces, of which the first ends at byte 4096.
func streamed(t testing.TB, text string) ([]byte, map[string]int) {
	t.Helper()
	var out bytes.Buffer
	w := NewTextWriter(&out)
	w.piece, w.reach = 4096, 1024
	for p := range slices.Chunk([]byte(text), 512) {
		if _, err := w.Write(p); err != nil {
			t.Fatal(err)
		}
	}
	if err := w.Flush(); err != nil || out.Len() != len(text) {
		t.Fatalf("%d bytes of %d, %v", out.Len(), len(text), err)
	}
	return out.Bytes(), w.Counts
}

// TestSecretsAcrossPieces: where a piece ends or the next begins, among lines and in one
// without end, no secret is left.
func TestSecretsAcrossPieces(t *testing.T) {
	for _, s := range redacttest.Shapes(rand.New(rand.NewPCG(9, 10))) {
		for _, filler := range []string{"\n", " "} {
			for _, cut := range []int{3072, 4096} {
				before := strings.Repeat(filler, cut-strings.Index(s.Text, s.Secret)-2)
				if out, _ := streamed(t, before+s.Text+strings.Repeat(filler, 2000)); leaks(out, s.Secret) {
					t.Errorf("%s, cut at %d: left: %s", s.Name, cut, bytes.TrimSpace(out))
				}
			}
		}
	}
}

func TestOverlapIsCountedOnce(t *testing.T) {
	out, counts := streamed(t, strings.Repeat("GET https://u:p@h/\n", 1000))
	if string(out) != strings.Repeat("GET https://x:x@h/\n", 1000) || len(counts) != 1 || counts["url-user"] != 1000 {
		t.Errorf("%v of %.60q", counts, out)
	}
}
