package bundle

import (
	"errors"
	"io"
	"io/fs"
	"syscall"
	"time"

	"coldplane/bundle/archive"
	"coldplane/bundle/mountinfo"
)

// A tree is one hierarchy of files, wherever it is stored. Names are slash
// paths without a leading slash, "" is the root; no method follows a
// symbolic link.
type tree interface {
	lstat(name string) (entry, error)
	readdir(name string) ([]entry, error) // sorted by name
	open(name string) (Content, error)    // regular files only
}

// An entry is what a tree knows of a file without reading it.
type entry struct {
	name       string // base name
	size       int64
	mode       fs.FileMode // type and permission bits
	mtime      time.Time
	ctime      time.Time // zero when not known
	uid, gid   int       // -1 when not known
	link       string
	refused    string // why the entry of an archive was not accepted; "" when it was
	implied    bool   // a directory the archive has files of and no entry for: there may be others in it
	cut        string // why reading the archive ended inside this file; "" when it did not
	elided     bool   // the collector left out its middle
	concealed  bool
	validation *archive.Validation
	edited     bool // changed in a bundle, or added to it, after the collection
	short      bool // the collector had no time for its end
}

// Content is an open file. It may be read at any offset by several goroutines.
type Content interface {
	io.ReaderAt
	io.Closer
	Size() int64
}

// errNotExist is what trees return for a name they do not have.
var errNotExist = fs.ErrNotExist

// section is Content over part of something larger that stays open.
type section struct{ *io.SectionReader }

func (section) Close() error { return nil }

// reasonOf maps an operating-system error to a reason code.
func osReason(err error) Reason {
	switch {
	case errors.Is(err, fs.ErrNotExist), errors.Is(err, syscall.ENOTDIR):
		return Absent
	case errors.Is(err, mountinfo.ErrRemote):
		return NotCollected
	case errors.Is(err, errRefused):
		return Refused
	case errors.Is(err, errNotRegular):
		return NotRegular
	case errors.Is(err, errSpoolFull):
		return SpoolFull
	case errors.As(err, new(faultError)):
		return Damaged
	case errors.Is(err, errRedacted):
		return Redacted
	case errors.Is(err, errCut):
		return Truncated
	case errors.Is(err, errTooMany):
		return LimitReached
	}
	return Unreadable
}

var (
	errRefused    = errors.New("entry rejected")
	errNotRegular = errors.New("not a regular file")
	errSpoolFull  = errors.New("the spool is full (limit spool-bytes, or the disk)")
	errLoop       = errors.New("too many levels of symbolic links")
	errTooMany    = errors.New("too many entries in one directory (limit directory-entries)")
	errRedacted   = errors.New("intentionally excluded from the bundle")
	errCut        = errors.New("the archive is truncated inside this file; copy the archive again, or extract it and pass only this file")
)

// A faultError is what a collector found wrong with a file that it left on the node.
type faultError string

func (e faultError) Error() string { return string(e) }
