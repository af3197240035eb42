package redact

import (
	"io"
	"os"
	"slices"
	"testing"
)

// BenchmarkText masks the log that COLDPLANE_TEST_LOG names, in pieces as a
// collection does.
func BenchmarkText(b *testing.B) {
	p := os.Getenv("COLDPLANE_TEST_LOG")
	if p == "" {
		b.Skip("COLDPLANE_TEST_LOG names no log")
	}
	raw, err := os.ReadFile(p)
	if err != nil {
		b.Fatal(err)
	}
	b.SetBytes(int64(len(raw)))
	for b.Loop() {
		w := NewTextWriter(io.Discard)
		for p := range slices.Chunk(raw, 256<<10) {
			_, _ = w.Write(p) // nothing below it fails
		}
		_ = w.Flush()
	}
}
