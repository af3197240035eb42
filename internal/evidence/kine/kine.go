// Package kine reads the SQLite database in which k3s and k0s keep the cluster's state
// when they run without etcd, and writes scrubbed copies of it.
//
// SQLite never opens the original, because it would create files beside it. It works on
// an unlinked copy that has the committed pages of the -wal file merged in.
package kine

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math"
)

// Errors about the content of a file. Any other error is about reading or spooling it.
var (
	ErrNotKine = errors.New("not a kine database")
	ErrDamaged = errors.New("the SQLite database is damaged")
)

func damaged(format string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrDamaged, fmt.Sprintf(format, a...))
}

// WALSuffix makes the name of a database's write-ahead log.
const WALSuffix = "-wal"

// Info describes a database as it was on its node. A scrubbed copy carries the Info of
// its source.
type Info struct {
	Size      int64 `json:"size"`    // of the main file
	WALSize   int64 `json:"walSize"` // of the -wal file
	WALUsed   int64 `json:"walUsed"` // committed frames in it; the rest is left from earlier use
	PageSize  int64 `json:"pageSize"`
	Pages     int64 `json:"pages"` // with the -wal file applied
	FreePages int64 `json:"freePages"`

	// These are zero when the rows were not read.
	Rows      int64 `json:"rows"`
	Revision  int64 `json:"revision"`
	Compacted int64 `json:"compacted"`
	OldValues int64 `json:"oldValueBytes"` // each row repeats the previous value of its key

	WALDamage string `json:"walDamage,omitempty"` // why committed transactions are lost
	Torn      bool   `json:"torn,omitempty"`      // the database kept changing while it was copied
	Scrubbed  bool   `json:"scrubbed,omitempty"`
	Summary   bool   `json:"summary,omitempty"` // a copy without rows
}

// A Row is one revision of one key.
type Row struct {
	ID                           int64 // the revision
	Name                         []byte
	Created, Deleted             bool
	CreateRevision, PrevRevision int64
	Lease                        int64 // kine stores the TTL in seconds
	Value, OldValue              []byte
}

// compactKey is the row whose prev_revision is the compacted revision.
const compactKey = "compact_rev_key"

// Internal reports a row of kine's own: the compaction mark, or a filler for a skipped id.
func (r *Row) Internal() bool {
	return string(r.Name) == compactKey || bytes.HasPrefix(r.Name, []byte("gap-"))
}

// A Copy is a private copy of a database.
type Copy struct {
	// Info has the figures about rows only after Each.
	Info Info

	db      *database
	size    int64
	carried bool // Info is that of the source of a scrubbed copy
}

// copyTries bounds how often a database is copied that changes meanwhile.
const copyTries = 3

// Open copies a database and its write-ahead log, which may be nil, into dir. Both are
// read to their end without a lock, so they may be in use.
func Open(ctx context.Context, dir string, main, wal io.ReaderAt) (*Copy, error) {
	if wal == nil {
		wal = bytes.NewReader(nil)
	}
	db, err := newDatabase(ctx, dir, readOnly)
	if err != nil {
		return nil, err
	}
	c := &Copy{db: db}
	// A checkpoint during the copy only writes pages that the log still holds. That
	// stops being true when the log is restarted, which changes its header.
	for range copyTries {
		before := walHeader(wal)
		err = c.fill(ctx, main, wal)
		if c.Info.Torn = walHeader(wal) != before; !c.Info.Torn {
			break
		}
	}
	if err == nil {
		err = c.checkSchema(ctx)
	}
	if err != nil {
		c.Close()
		return nil, err
	}
	return c, nil
}

func (c *Copy) fill(ctx context.Context, main, wal io.ReaderAt) error {
	f := c.db.file
	h, err := readHeader(main)
	if err != nil {
		return err
	}
	if err := f.Truncate(0); err != nil {
		return err
	}
	c.Info = Info{}
	if c.Info.Size, err = io.CopyBuffer(io.NewOffsetWriter(f, 0), whole(ctx, main), make([]byte, 256<<10)); err != nil {
		return err
	}
	if c.size, err = applyWAL(ctx, f, wal, h.pageSize, &c.Info); err != nil {
		return err
	}
	if h, err = readHeader(f); err != nil {
		return damaged("the -wal file overwrites its header")
	}
	c.Info.PageSize, c.Info.Pages, c.Info.FreePages = h.pageSize, h.pages, h.free
	if missing := h.pages - c.size/h.pageSize; missing > 0 {
		return damaged("it is truncated (%d of %d pages are missing)", missing, h.pages)
	}
	// The copy has no log any more.
	_, err = f.WriteAt([]byte{rollbackJournal, rollbackJournal}, journalModeAt)
	return err
}

// Bytes returns the copy itself: a complete SQLite database.
func (c *Copy) Bytes() *io.SectionReader { return io.NewSectionReader(c.db.file, 0, c.size) }

// Close frees the copy.
func (c *Copy) Close() { c.db.close() }

// whole reads r from its start to its end, until ctx is done.
func whole(ctx context.Context, r io.ReaderAt) io.Reader {
	return contextReader{ctx, io.NewSectionReader(r, 0, math.MaxInt64)}
}

type contextReader struct {
	ctx context.Context
	r   io.Reader
}

func (c contextReader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}
