package bundle

import (
	"archive/zip"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"strings"
)

const (
	// Deflate packs at most 1032 to 1, and only a run of one byte comes near that.
	bombRatio = 1000
	bombBytes = 256 << 20 // four preallocated WAL files

	zipEntryBytes = 512 // of the central directory, allowed for each entry
	zipUnix       = 3   // creator of an entry whose mode is a Unix mode
)

var errNoZipDirectory = errors.New("the zip file is truncated")

// indexZip reads a zip file into the tree, and of a truncated one the entries that are whole.
func (x *indexer) indexZip(c Content) error {
	limit := int64(x.limits.Entries)*zipEntryBytes + 1<<20
	err := x.zipEntries(c, c.Size(), limit)
	if err == errNoZipDirectory {
		m := mendZip(c, limit)
		return cmp.Or(x.zipEntries(m, m.size(), limit), err)
	}
	return err
}

// zipEntries reads a zip file whose directory has at most limit bytes. Sizes are checked against the limits before
// anything is decompressed, and archive/zip reads no more than an entry declares.
func (x *indexer) zipEntries(r io.ReaderAt, size, limit int64) error {
	dir := &meteredReader{r: r, left: limit}
	z, _ := zip.NewReader(dir, size) // it comes with an error for unsafe names, which zipEntry refuses
	if dir.left < 0 || z != nil && x.spent.entries+len(z.File) > x.limits.Entries {
		return fmt.Errorf("more than %d entries (limit entries)", x.limits.Entries)
	}
	if z == nil {
		return errNoZipDirectory
	}
	dir.left = 1 << 62
	x.spent.entries += len(z.File)
	room, packed := uint64(max(0, x.limits.TotalBytes-x.spent.bytes)), uint64(size)
	for _, f := range z.File {
		switch {
		case f.UncompressedSize64 > room:
			return fmt.Errorf("more than %s decompressed (limit archive-bytes)", FormatBytes(x.limits.TotalBytes))
		case f.CompressedSize64 > packed:
			return errors.New("its entries overlap, as in a zip bomb")
		}
		room, packed = room-f.UncompressedSize64, packed-f.CompressedSize64
	}
	buf := make([]byte, spoolBlock)
	for _, f := range z.File {
		if err := x.zipEntry(f, buf); err != nil {
			return err
		}
	}
	return nil
}

// zipEntry stores one entry. Damage costs that entry only; the error is a limit.
func (x *indexer) zipEntry(f *zip.File, buf []byte) error {
	written := f.Name
	if f.CreatorVersion>>8 != zipUnix { // Windows PowerShell writes backslashes
		written = strings.ReplaceAll(written, `\`, "/")
	}
	name, why := localName(written)
	if why != "" {
		x.refuse(f.Name, why)
	}
	if name == "" {
		return nil
	}
	size := int64(f.UncompressedSize64)
	e := entry{size: size, mode: 0o600, mtime: f.Modified.UTC(), uid: -1, gid: -1}
	if f.CreatorVersion>>8 == zipUnix {
		e.mode = f.Mode() & (fs.ModePerm | fs.ModeType)
	}
	if e.mode.IsDir() || strings.HasSuffix(written, "/") {
		e.mode |= fs.ModeDir | 0o100
		x.place(name, e, nil)
		return nil
	}
	link := e.mode.Type() == fs.ModeSymlink && size <= maxNameBytes
	var content contentSource
	switch {
	case !e.mode.IsRegular() && !link:
		e.refused = "not a regular file"
	case f.Flags&1 != 0:
		e.refused = "encrypted with a password"
	case size > x.limits.EntryBytes:
		e.refused = x.tooLarge(size)
	case size > bombBytes && f.UncompressedSize64/bombRatio > f.CompressedSize64:
		e.refused = fmt.Sprintf("expands more than %d times to %s, as in a zip bomb", bombRatio, FormatBytes(size))
	default:
		r, err := f.Open()
		if err == nil {
			defer r.Close()
			lr := x.counted(r)
			if content, err = x.store(lr, size, buf); err == nil {
				_, err = io.CopyBuffer(struct{ io.Writer }{io.Discard}, lr, buf) // the checksum is compared at the end
			}
			if lr.stopped {
				return err
			}
			err = cmp.Or(err, lr.failed)
		}
		if err == nil && link {
			var target []byte
			target, err = readAll(content, size)
			e.link, content = string(target), nil
		}
		if err != nil {
			e.refused, content = "cannot be decompressed: "+err.Error(), nil
		}
	}
	if e.refused != "" {
		e.mode = e.mode.Perm()
		x.refuse(name, e.refused)
	}
	x.last = name
	x.place(name, e, content)
	return nil
}

// meteredReader fails once a number of bytes were read: archive/zip keeps the whole
// central directory in memory.
type meteredReader struct {
	r    io.ReaderAt
	left int64
}

func (m *meteredReader) ReadAt(p []byte, off int64) (int, error) {
	if m.left -= int64(len(p)); m.left < 0 {
		return 0, errTooMany
	}
	return m.r.ReadAt(p, off)
}
