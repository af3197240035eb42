package logtext

import (
	"bytes"
	"context"
	"io"
	"slices"
)

const chunkSize = 256 << 10

// A reversal is what it takes to read the entries of a file from the last to the first, a chunk at a time.
type reversal struct {
	format format
	bounds []int64 // of the chunks, each at the start of an entry
	lines  lineMap
}

// reverse returns nil if the file cannot be read, or has an entry that is longer than a chunk.
func reverse(ctx context.Context, f File, format format) *reversal {
	r := &reversal{format: format, bounds: []int64{0}}
	var starts lineMap // the first line of each entry
	next, buf := 1, make([]byte, chunkSize)
	for pos := int64(0); pos < f.Size(); r.bounds = append(r.bounds, pos) {
		b := buf[:min(chunkSize, f.Size()-pos)]
		if n, _ := f.ReadAt(b, pos); n < len(b) || ctx.Err() != nil {
			return nil
		}
		entries := format.split(b)
		if pos+int64(len(b)) < f.Size() { // the last one may go on
			entries = entries[:len(entries)-1]
		}
		if len(entries) == 0 {
			return nil
		}
		for _, e := range entries {
			starts.add(next)
			next, pos = next+bytes.Count(e, newline)+len(format.missingEnd(e)), pos+int64(len(e))
		}
	}
	for i := starts.count; i > 0; i-- {
		first := starts.source(i)
		for n := first; n < next; n++ {
			r.lines.add(n)
		}
		next = first
	}
	return r
}

// missingEnd returns the line breaks that the last entry of a file lacks.
func (f format) missingEnd(entry []byte) string {
	end := "\n"
	if f == export {
		end = "\n\n"
	}
	return end[min(len(end), len(entry)-len(bytes.TrimRight(entry, "\n"))):]
}

type backward struct {
	file    File
	format  format
	bounds  []int64 // of the chunks that are left
	chunk   [chunkSize]byte
	pending bytes.Buffer
}

func (b *backward) Read(p []byte) (int, error) {
	if last := len(b.bounds) - 1; b.pending.Len() == 0 && last > 0 {
		from, size := b.bounds[last-1], b.bounds[last]-b.bounds[last-1]
		if _, err := io.ReadFull(io.NewSectionReader(b.file, from, size), b.chunk[:size]); err != nil {
			return 0, err
		}
		for _, e := range slices.Backward(b.format.split(b.chunk[:size])) {
			b.pending.Write(bytes.TrimPrefix(e, []byte("\ufeff")))
			b.pending.WriteString(b.format.missingEnd(e))
		}
		b.bounds = b.bounds[:last]
	}
	return b.pending.Read(p)
}
