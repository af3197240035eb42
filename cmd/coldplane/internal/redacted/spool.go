package redacted

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"os"

	"coldplane/bundle/redact"
)

// Small copies are kept in memory, which saves open files.
const (
	maxInMemory      = 256 << 10
	maxTotalInMemory = 32 << 20
)

// spool stores a redacted text, and overwrites in it the secrets that are known from other files.
func (v *View) spool(write func(io.Writer) error) result {
	s := &spill{view: v}
	w := bufio.NewWriterSize(s, 64<<10)
	if err := cmp.Or(write(w), w.Flush()); err != nil {
		return result{err: err}
	}
	var stored redact.File = s.file
	if s.file == nil {
		stored = memory(s.held)
		v.inMemory.Add(s.size)
	}
	places, err := v.scanner.Conceal(stored, 0, s.size)
	return result{content: io.NewSectionReader(stored, 0, s.size), concealed: places > 0, err: err}
}

// A spill is a buffer that moves to a temporary file when it grows.
type spill struct {
	view *View
	held []byte
	file *os.File
	size int64
}

func (s *spill) Write(p []byte) (_ int, err error) {
	s.held, s.size = append(s.held, p...), s.size+int64(len(p))
	if s.file == nil && (s.size > maxInMemory || s.view.inMemory.Load() > maxTotalInMemory) {
		s.file, err = s.view.raw.TempFile()
	}
	if s.file != nil {
		_, err = s.file.Write(s.held)
		s.held = s.held[:0]
	}
	return len(p), cmp.Or(err, s.view.ctx.Err())
}

// memory is a redact.File of a fixed size.
type memory []byte

func (m memory) ReadAt(p []byte, off int64) (int, error)  { return bytes.NewReader(m).ReadAt(p, off) }
func (m memory) WriteAt(p []byte, off int64) (int, error) { return copy(m[off:], p), nil }

func (m memory) reader() *io.SectionReader { return io.NewSectionReader(m, 0, int64(len(m))) }
