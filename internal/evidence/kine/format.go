package kine

import (
	"bufio"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"maps"
	"os"
	"slices"
)

// The layouts are those of https://www.sqlite.org/fileformat2.html.
const (
	magic           = "SQLite format 3\x00"
	headerSize      = 100
	journalModeAt   = 18 // two bytes: the write and the read version
	rollbackJournal = 1

	walMagic        = 0x377f0682 // plus 1 when checksums are big-endian
	walHeaderSize   = 32
	frameHeaderSize = 24
)

var be = binary.BigEndian

// IsSQLite reports whether r begins as a SQLite database.
func IsSQLite(r io.ReaderAt) bool {
	var b [len(magic)]byte
	n, _ := r.ReadAt(b[:], 0)
	return string(b[:n]) == magic
}

type header struct{ pageSize, pages, free int64 }

func readHeader(r io.ReaderAt) (header, error) {
	var b [headerSize]byte
	if n, err := r.ReadAt(b[:], 0); n < len(b) && !errors.Is(err, io.EOF) {
		return header{}, err
	} else if n < len(b) || string(b[:len(magic)]) != magic {
		return header{}, damaged("it has no SQLite header")
	}
	h := header{int64(be.Uint16(b[16:])), int64(be.Uint32(b[28:])), int64(be.Uint32(b[36:]))}
	if h.pageSize == 1 {
		h.pageSize = 1 << 16
	}
	if h.pageSize < 512 || h.pageSize&(h.pageSize-1) != 0 {
		return h, damaged("its page size is invalid (%d)", h.pageSize)
	}
	return h, nil
}

// Sizes returns what can be told of a database without copying it.
func Sizes(main io.ReaderAt, size, walSize int64) (Info, error) {
	h, err := readHeader(main)
	return Info{Size: size, WALSize: walSize, PageSize: h.pageSize, Pages: h.pages, FreePages: h.free}, err
}

// walHeader is zero for a log that is empty.
func walHeader(wal io.ReaderAt) (b [walHeaderSize]byte) {
	_, _ = wal.ReadAt(b[:], 0) // applyWAL reports read errors
	return b
}

// A checksum runs over the header and all frames of a log.
type checksum struct {
	order  binary.ByteOrder
	s0, s1 uint32
}

func (c *checksum) add(b []byte) {
	for ; len(b) >= 8; b = b[8:] {
		c.s0 += c.order.Uint32(b) + c.s1
		c.s1 += c.order.Uint32(b[4:]) + c.s0
	}
}

func (c *checksum) is(b []byte) bool { return c.s0 == be.Uint32(b) && c.s1 == be.Uint32(b[4:]) }

// applyWAL writes the committed pages of a log into f and returns the new size of f.
// SQLite's own recovery needs both files under their names, and does not say when it
// drops transactions behind a damaged frame.
func applyWAL(ctx context.Context, f *os.File, wal io.ReaderAt, pageSize int64, info *Info) (int64, error) {
	offsets, pages, err := scanWAL(bufio.NewReaderSize(whole(ctx, wal), 256<<10), pageSize, info)
	if err != nil || len(offsets) == 0 {
		return info.Size, err
	}
	if pages*pageSize > info.Size+info.WALUsed {
		return 0, damaged("it is truncated, or the -wal file belongs to another database")
	}
	page := make([]byte, pageSize)
	for _, id := range slices.Sorted(maps.Keys(offsets)) {
		if id > pages {
			break // the database shrank later
		}
		if n, err := wal.ReadAt(page, offsets[id]); n < len(page) {
			return 0, err
		}
		if _, err := f.WriteAt(page, (id-1)*pageSize); err != nil {
			return 0, err
		}
	}
	return pages * pageSize, f.Truncate(pages * pageSize)
}

// scanWAL returns where the last committed version of each page is in a log, and the
// number of pages after the last commit.
func scanWAL(r io.Reader, pageSize int64, info *Info) (committed map[int64]int64, pages int64, err error) {
	read := func(b []byte) bool {
		n, rerr := io.ReadFull(r, b)
		info.WALSize += int64(n)
		if rerr != nil && rerr != io.EOF && rerr != io.ErrUnexpectedEOF {
			err = rerr
		}
		return rerr == nil
	}
	head := make([]byte, walHeaderSize)
	if !read(head) {
		return nil, 0, err
	}
	sum := checksum{order: binary.LittleEndian}
	if be.Uint32(head)&1 == 1 {
		sum.order = be
	}
	sum.add(head[:24])
	valid := be.Uint32(head)&^1 == walMagic && sum.is(head[24:]) && int64(be.Uint32(head[8:])) == pageSize
	if !valid {
		info.WALDamage = "the header of the -wal file is invalid, so SQLite ignores all of it"
	}
	committed = map[int64]int64{}
	pending := map[int64]int64{}
	frame := make([]byte, frameHeaderSize+pageSize)
	for n, firstBad := 1, 0; read(frame); n++ {
		id, size := int64(be.Uint32(frame)), int64(be.Uint32(frame[4:]))
		current := string(frame[8:16]) == string(head[16:24]) // frames from before a restart have other salts
		if !valid {
			if current && size > 0 && info.WALDamage == "" {
				info.WALDamage = fmt.Sprintf("frame %d of the -wal file is damaged, so SQLite ignores the transactions from there on", firstBad)
			}
			continue
		}
		sum.add(frame[:8])
		sum.add(frame[frameHeaderSize:])
		if valid = current && id > 0 && sum.is(frame[16:]); !valid {
			firstBad = n
			continue
		}
		pending[id] = info.WALSize - pageSize
		if size > 0 { // a commit
			maps.Copy(committed, pending)
			pending, pages, info.WALUsed = map[int64]int64{}, size, info.WALSize
		}
	}
	return committed, pages, err
}
