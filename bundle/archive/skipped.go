package archive

import (
	"bufio"
	"errors"
	"io"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"
)

// ErrSkipped ends a stream, in place of io.EOF, whose container holds data that a
// decompressor passes over. Everything was read; no sum of a bundle covers the rest.
var ErrSkipped = errors.New("the compressed file contains data that is not part of the archive")

// Unzstd decompresses r, remembering at most window bytes. It starts no goroutine, and
// so needs no closing.
func Unzstd(r io.Reader, window uint64) (io.Reader, error) {
	f := &frames{r: bufio.NewReader(r)}
	d, err := zstd.NewReader(f, zstd.WithDecoderMaxWindow(window), zstd.WithDecoderConcurrency(1), zstd.WithDecoderLowmem(true))
	return ending{d, &f.skipped}, err
}

// Gunzip decompresses all members of r.
func Gunzip(r io.Reader) (io.Reader, error) {
	br := bufio.NewReaderSize(r, 256<<10)
	z, err := gzip.NewReader(br)
	m := &members{r: br, z: z}
	return ending{m, &m.skipped}, err
}

type ending struct {
	r       io.Reader
	skipped *bool
}

func (e ending) Read(p []byte) (int, error) {
	n, err := e.r.Read(p)
	if err == io.EOF && *e.skipped {
		err = ErrSkipped
	}
	return n, err
}

// frames passes a zstd stream on and follows its frames and blocks (RFC 8878, 3.1).
// What is malformed is the decoder's to refuse.
type frames struct {
	r       *bufio.Reader
	left    int64 // bytes before the next header
	inFrame bool  // that is a block's
	header  zstd.Header
	skipped bool
}

func (f *frames) Read(p []byte) (int, error) {
	if f.left == 0 {
		head, err := f.r.Peek(zstd.HeaderMaxSize + 4)
		if len(head) == 0 {
			return 0, err
		}
		f.left = f.next(head)
	}
	n, err := f.r.Read(p[:min(int64(len(p)), f.left)])
	f.left -= int64(n)
	return n, err
}

// next returns the length of the frame header, skippable frame or block that b begins with.
func (f *frames) next(b []byte) int64 {
	const blockHeader, runLength, checksum = 3, 1, 4
	if len(b) < blockHeader || !f.inFrame && f.header.Decode(b) != nil {
		return int64(len(b))
	}
	if h := f.header; !f.inFrame {
		f.inFrame, f.skipped = !h.Skippable, f.skipped || h.Skippable
		return int64(h.HeaderSize) + int64(h.SkippableSize)
	}
	size := int64(b[0])>>3 | int64(b[1])<<5 | int64(b[2])<<13
	if b[0]>>1&3 == runLength {
		size = 1
	}
	if f.inFrame = b[0]&1 == 0; !f.inFrame && f.header.HasCheckSum {
		size += checksum
	}
	return blockHeader + size
}

// members reads the members of a gzip file one by one, to see their headers (RFC 1952,
// 2.3). The name in the first is what gzip itself writes.
type members struct {
	r       *bufio.Reader
	z       *gzip.Reader
	err     error
	skipped bool
}

func (m *members) Read(p []byte) (n int, err error) {
	for n == 0 && len(p) > 0 && m.err == nil {
		m.z.Multistream(false)
		m.skipped = m.skipped || len(m.z.Extra)+len(m.z.Comment) > 0
		if n, m.err = m.z.Read(p); m.err == io.EOF {
			m.err = m.z.Reset(m.r)
			m.skipped = m.skipped || m.err == nil && m.z.Name != ""
		}
	}
	return n, m.err
}
