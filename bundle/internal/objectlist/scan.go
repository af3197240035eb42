// Package objectlist finds the Kubernetes objects in YAML or JSON that kubectl or a
// support tool wrote, without decoding them. A file is read once, as a stream.
package objectlist

import (
	"bufio"
	"bytes"
	"errors"
	"io"
)

// An Item is one object: what identifies it, and where its text is.
type Item struct {
	APIVersion, Kind string // empty where only the list or the file name tells
	Namespace, Name  string
	Served           bool // it has a UID, a resourceVersion or values in its status, so it came from an API server
	Offset, Size     int64
	Line             int
	YAML             bool
}

// A Doc is one top-level value: a list, or a single object as its only item.
type Doc struct {
	APIVersion, Kind string
	List             bool
	Array            bool // the list is a bare JSON array
	Paged            bool // the API server had more items
	Cut              bool // it ends early, or an item cannot be read
	Items            []Item
}

// A reader gives a stream in pieces that end at a line break or fill the buffer.
type reader struct {
	in     *bufio.Reader
	piece  []byte // empty at the end
	offset int64  // of piece
	line   int
	starts bool // piece begins a line
	err    error
}

// skip drops the first n bytes of the piece, and reads the next when none are left.
func (r *reader) skip(n int) {
	r.starts = n > 0 && r.piece[n-1] == '\n'
	if r.starts {
		r.line++
	}
	r.offset += int64(n)
	if r.piece = r.piece[n:]; len(r.piece) > 0 || r.err != nil {
		return
	}
	if r.piece, r.err = r.in.ReadSlice('\n'); errors.Is(r.err, bufio.ErrBufferFull) {
		r.err = nil
	}
}

func (r *reader) nextLine() {
	for r.skip(len(r.piece)); !r.starts && len(r.piece) > 0; {
		r.skip(len(r.piece))
	}
}

// The lines around each container log in the output of kubectl cluster-info dump.
var logStart, logEnd = []byte("==== START logs for "), []byte("==== END logs for ")

// Scan calls found for each list or object in a stream, and skips the text between
// them. limit bounds the bytes held of one JSON object.
func Scan(in io.Reader, limit int, found func(Doc)) error {
	r := &reader{in: bufio.NewReaderSize(in, 16<<10), line: 1}
	if r.skip(0); bytes.HasPrefix(r.piece, []byte("\xef\xbb\xbf")) {
		r.skip(3)
	}
	for len(r.piece) > 0 {
		switch key, _ := keyValue(r.piece); {
		case bytes.HasPrefix(r.piece, logStart):
			for len(r.piece) > 0 && !bytes.Contains(r.piece, logEnd) {
				r.nextLine()
			}
			r.nextLine()
		case opensJSON(r.piece):
			found(scanJSON(r, limit))
		case key != nil:
			found(scanYAML(r))
		default:
			r.nextLine()
		}
	}
	if errors.Is(r.err, io.EOF) {
		return nil
	}
	return r.err
}
