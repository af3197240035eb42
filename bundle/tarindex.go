package bundle

import (
	"archive/tar"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path/filepath"
	"strings"
	"time"
	"unicode/utf8"

	"coldplane/bundle/archive"
)

// A Refusal is an archive entry that was not accepted, and why.
type Refusal struct{ Name, Why string }

const (
	maxNameBytes = 4096
	maxRefusals  = 100 // kept by name; the rest is counted
)

// An indexer reads one tar stream into a memTree.
type indexer struct {
	ctx    context.Context
	limits Limits
	mem    *int64 // bytes kept in memory so far, all archives
	spool  *spool
	tree   *memTree
	spent  *spent
	at     io.ReaderAt // the archive itself when it is not compressed
	size   int64       // its length in bytes
	pos    func() int64

	last     string // name of the newest entry
	refusals []Refusal
	dropped  int // refusals not kept
	entries  int

	check  *archive.Checker      // set for coldplane's own bundles
	verify *archive.Verification // its answer, after index
}

// errArchive is a fault of the archive as a whole; what was indexed before stays usable.
type errArchive struct{ err error }

func (e errArchive) Error() string { return e.err.Error() }
func (e errArchive) Unwrap() error { return e.err }

// index reads r to its end. A returned error says where reading stopped; the
// tree holds everything before.
func (x *indexer) index(r io.Reader) error {
	if x.at == nil { // decompress beside hashing and spooling
		ahead := newReadAhead(r)
		defer ahead.stop()
		r = ahead
	}
	trailing, err := x.read(r)
	if x.check != nil {
		var cause error
		if ea := (errArchive{}); errors.As(err, &ea) {
			cause = ea.err
		}
		x.verify = x.check.Finish(cause, trailing)
	}
	if errors.Is(err, archive.ErrSkipped) { // parallel compressors keep their index there
		return nil
	}
	return err
}

// read is index without the judgement; trailing counts bytes after the end that
// are not zero padding.
func (x *indexer) read(r io.Reader) (trailing int64, err error) {
	lr := x.counted(r)
	tr := tar.NewReader(lr)
	buf := make([]byte, spoolBlock)
	for {
		h, err := tr.Next()
		if err == io.EOF {
			if lr.ended { // tar ends with two blocks of zeros
				return 0, errArchive{fmt.Errorf("after %d entries: %w", x.entries, io.ErrUnexpectedEOF)}
			}
			break
		}
		if err != nil && !errors.Is(err, tar.ErrInsecurePath) {
			return 0, errArchive{fmt.Errorf("after %d entries: %w", x.entries, err)}
		}
		x.entries++
		if x.spent.entries++; x.spent.entries > x.limits.Entries {
			return 0, errArchive{fmt.Errorf("more than %d entries (limit entries)", x.limits.Entries)}
		}
		if x.entries == 1 && h.Name == archive.HeaderPath {
			x.check = archive.NewChecker()
		}
		if err := x.entry(tr, h, buf); err != nil {
			return 0, errArchive{fmt.Errorf("entry %d: %w", x.entries, err)}
		}
	}
	// Drain to the trailer of the outer container: truncation and bit flips
	// behind the last entry are noticed only there.
	before := x.spent.bytes
	trailing, err = archive.Trailing(lr, buf)
	if err != nil && (trailing == 0 || !errors.Is(err, archive.ErrSkipped)) {
		return trailing, errArchive{fmt.Errorf("after the last entry: %w", err)}
	}
	if trail := x.spent.bytes - before; trail > 1<<20 {
		return trailing, errArchive{fmt.Errorf("%s of data after the end of the archive", FormatBytes(trail))}
	}
	if trailing > 0 && x.check == nil {
		return trailing, errArchive{fmt.Errorf("%s after the end of the archive were not read (possibly two concatenated archives)", FormatBytes(trailing))}
	}
	return trailing, nil
}

func (x *indexer) entry(tr *tar.Reader, h *tar.Header, buf []byte) error {
	keep := x.check != nil && x.check.Entry(h) && h.Size <= archive.MaxManifest
	name, why := localName(h.Name)
	if why != "" {
		x.refuse(h.Name, why)
		return nil
	}
	if name == "" {
		return nil // the root itself
	}
	x.last = name
	e := entry{size: h.Size, mode: fs.FileMode(h.Mode).Perm(), mtime: h.ModTime.UTC(), uid: h.Uid, gid: h.Gid}
	if x.check != nil {
		e.uid, e.gid = -1, -1 // constant in a bundle; its manifest has the node's
	}
	switch h.Typeflag {
	case tar.TypeReg, tar.TypeGNUSparse:
	case tar.TypeDir:
		e.mode |= fs.ModeDir
		x.place(name, e, nil)
		return nil
	case tar.TypeSymlink:
		e.mode |= fs.ModeSymlink
		e.link = h.Linkname
		x.place(name, e, nil)
		return nil
	default:
		e.refused = typeName(h.Typeflag)
		x.refuse(name, e.refused)
		x.tree.add(name, e, nil)
		return nil
	}
	if h.Size < 0 || h.Size > x.limits.EntryBytes {
		e.refused = x.tooLarge(h.Size)
		x.refuse(name, e.refused)
		x.tree.add(name, e, nil)
		return nil
	}
	if _, dup := x.tree.nodes[name]; dup {
		x.refuse(name, "duplicate entry (the first one is used)")
		return nil
	}
	if x.check != nil {
		return x.checked(tr, h, name, e, buf, keep)
	}
	c, err := x.content(tr, tr, h, buf)
	if r, ok := c.(regionContent); ok && r.r == x.at && r.off+r.size > x.size {
		err = io.ErrUnexpectedEOF
	}
	e.cutBy(err)
	x.place(name, e, c)
	return err
}

func (x *indexer) tooLarge(size int64) string {
	return fmt.Sprintf("%s, more than %s for one entry (limit entry-bytes)", FormatBytes(size), FormatBytes(x.limits.EntryBytes))
}

func (e *entry) cutBy(err error) {
	if err != nil {
		e.cut = err.Error()
	}
}

// checked is the way of an entry of a coldplane bundle: its digest is taken while
// it is stored.
func (x *indexer) checked(tr *tar.Reader, h *tar.Header, name string, e entry, buf []byte, keep bool) error {
	sum := archive.NewSum()
	c, err := x.hashedContent(tr, sum, h, buf)
	if err == nil {
		// What was not read, because it stays in the archive or the spool is
		// full, still counts for the digest.
		_, err = io.CopyBuffer(struct{ io.Writer }{sum}, tr, buf)
	}
	e.cutBy(err)
	x.place(name, e, c)
	if err != nil {
		return err
	}
	var content []byte
	if keep {
		content, err = readAll(c, h.Size)
		if err != nil {
			return err
		}
	}
	x.check.Sum(h.Name, hex.EncodeToString(sum.Sum(nil)), h.Size, content)
	return nil
}

// hashedContent hashes a large entry of a compressed archive beside the spooling, which takes as long.
func (x *indexer) hashedContent(tr *tar.Reader, sum io.Writer, h *tar.Header, buf []byte) (contentSource, error) {
	r := io.TeeReader(tr, sum)
	if x.at == nil && h.Size > 2*aheadChunks*aheadBytes {
		ahead := newReadAhead(r)
		defer ahead.stop()
		r = ahead
	}
	return x.content(tr, r, h, buf)
}

func readAll(c contentSource, size int64) ([]byte, error) {
	o, err := c.open()
	if err != nil {
		return nil, err
	}
	defer o.Close()
	b := make([]byte, size)
	if _, err := o.ReadAt(b, 0); err != nil && err != io.EOF {
		return nil, err
	}
	return b, nil
}

// content stores one entry's bytes. The error ends the archive.
// r is tr or something that watches it.
func (x *indexer) content(tr *tar.Reader, r io.Reader, h *tar.Header, buf []byte) (contentSource, error) {
	sparse := h.Typeflag == tar.TypeGNUSparse || h.PAXRecords["GNU.sparse.major"] != "" || h.PAXRecords["GNU.sparse.size"] != ""
	if x.at != nil && !sparse && !x.fitsMemory(h.Size) {
		return regionContent{x.at, x.pos(), h.Size}, nil
	}
	return x.store(r, h.Size, buf)
}

func (x *indexer) fitsMemory(size int64) bool {
	return size <= x.limits.MemoryEntry && *x.mem+size <= x.limits.MemoryTotal
}

// store keeps size bytes of r in memory or in the spool.
func (x *indexer) store(r io.Reader, size int64, buf []byte) (contentSource, error) {
	if x.fitsMemory(size) {
		b := make([]byte, size)
		n, err := io.ReadFull(r, b)
		*x.mem += int64(n)
		return memoryContent(b[:n]), err
	}
	c, err := x.spool.write(r, size, buf)
	if errors.Is(err, errSpoolFull) {
		return failedContent{err}, nil
	}
	if c == nil {
		c = failedContent{err}
	}
	return c, err
}

func (x *indexer) place(name string, e entry, c contentSource) {
	if !x.tree.add(name, e, c) {
		x.refuse(name, "duplicate entry, or its parent is not a directory (the first one is used)")
	}
}

func (x *indexer) refuse(name, why string) {
	if len(x.refusals) < maxRefusals {
		x.refusals = append(x.refusals, Refusal{name, why})
		return
	}
	x.dropped++
}

// localName checks an archive's name and returns it as a clean slash path, or
// says why it is refused. Names are never rewritten into something else.
func localName(n string) (name, why string) {
	switch {
	case len(n) > maxNameBytes:
		return "", "name longer than 4096 bytes"
	case !utf8.ValidString(n):
		return "", "name is not UTF-8"
	case strings.ContainsAny(n, "\x00\\"):
		return "", "name contains a NUL or a backslash"
	}
	c := strings.TrimSuffix(strings.TrimPrefix(n, "./"), "/")
	if c == "" || c == "." {
		return "", ""
	}
	if !filepath.IsLocal(c) {
		return "", "path points outside the archive"
	}
	for part := range strings.SplitSeq(c, "/") {
		if part == "" || part == "." || part == ".." {
			return "", "path is not normalized"
		}
	}
	return c, ""
}

func typeName(t byte) string {
	switch t {
	case tar.TypeLink:
		return "a hard link"
	case tar.TypeChar, tar.TypeBlock:
		return "a device"
	case tar.TypeFifo:
		return "a FIFO"
	}
	return fmt.Sprintf("an entry of type %q", t)
}

// countReader ends a stream at a byte limit, a deadline or a cancelled context.
type countReader struct {
	x       *indexer
	r       io.Reader
	ended   bool  // r had no more to give
	failed  error // why r ended, if not at its end
	stopped bool  // by a limit
}

func (x *indexer) counted(r io.Reader) *countReader {
	if x.spent == nil {
		x.spent = &spent{deadline: time.Now().Add(x.limits.OpenTime)}
	}
	return &countReader{x: x, r: r}
}

func (c *countReader) Read(p []byte) (int, error) {
	err := c.x.ctx.Err()
	if limit := c.x.limits.TotalBytes; c.x.spent.bytes > limit {
		err = fmt.Errorf("more than %s decompressed (limit archive-bytes)", FormatBytes(limit))
	} else if time.Now().After(c.x.spent.deadline) {
		err = errors.New("reading the archive took too long (limit open-time)")
	}
	if err != nil {
		c.stopped = true
		return 0, err
	}
	n, err := c.r.Read(p)
	c.x.spent.bytes += int64(n)
	c.ended = n == 0 && err == io.EOF
	if err != io.EOF {
		c.failed = err
	}
	return n, err
}
