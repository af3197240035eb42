package bundle

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"io"
	"math"
	"slices"
)

// The parts of a zip file, by PKWARE's APPNOTE.TXT, section 4.3.
const (
	zipLocal      = "PK\x03\x04"
	zipDescriptor = "PK\x07\x08"
	zipCentral    = "PK\x01\x02"
	zipEnd        = "PK\x05\x06"

	zipLocalBytes      = 30
	zipDescriptorBytes = 16
	zipHasDescriptor   = 1 << 3 // a flag: the checksum and the sizes follow the data
)

// A mendedZip is the whole entries of a truncated zip file, followed by a central directory for them.
type mendedZip struct {
	entries   *io.SectionReader
	directory *bytes.Reader
}

func (m mendedZip) size() int64 { return m.entries.Size() + m.directory.Size() }

func (m mendedZip) ReadAt(p []byte, off int64) (int, error) {
	n, err := m.entries.ReadAt(p, off)
	if err != io.EOF {
		return n, err
	}
	more, err := m.directory.ReadAt(p[n:], off+int64(n)-m.entries.Size())
	return n + more, err
}

// mendZip follows the local headers through the first 4 GiB, until the directory has limit bytes.
func mendZip(c Content, limit int64) mendedZip {
	le := binary.LittleEndian
	r := bufio.NewReader(io.NewSectionReader(c, 0, min(c.Size(), math.MaxUint32-1)))
	var directory []byte
	var end int64
	var count uint16 // readers expect it to wrap
	for int64(len(directory)) <= limit {
		header, size := nextZipEntry(r)
		if header == nil {
			break
		}
		// A central header is the local one with a creator, a comment, attributes and the offset.
		directory = append(directory, slices.Concat([]byte(zipCentral), header[4:6], header[4:zipLocalBytes], le.AppendUint32(make([]byte, 10), uint32(end)), header[zipLocalBytes:])...)
		end, count = end+size, count+1
	}
	trailer := le.AppendUint16(le.AppendUint16([]byte(zipEnd+"\x00\x00\x00\x00"), count), count)
	trailer = le.AppendUint32(le.AppendUint32(trailer, uint32(len(directory))), uint32(end))
	return mendedZip{io.NewSectionReader(c, 0, end), bytes.NewReader(slices.Concat(directory, trailer, []byte{0, 0}))}
}

// nextZipEntry passes over an entry. It returns the local header, with the checksum and the
// sizes filled in, and the bytes that it has read. The header is nil if the entry is not whole.
func nextZipEntry(r *bufio.Reader) (header []byte, size int64) {
	le := binary.LittleEndian
	fixed, err := r.Peek(zipLocalBytes)
	if err != nil || string(fixed[:4]) != zipLocal {
		return nil, 0
	}
	header = make([]byte, zipLocalBytes+int(le.Uint16(fixed[26:]))+int(le.Uint16(fixed[28:])))
	if _, err := io.ReadFull(r, header); err != nil {
		return nil, 0
	}
	if header[6]&zipHasDescriptor == 0 {
		if size, err = io.CopyN(io.Discard, r, int64(le.Uint32(header[18:]))); err != nil {
			return nil, 0
		}
		return header, int64(len(header)) + size
	}
	for { // the descriptor is the one that has its own distance from the header
		skipped, err := r.ReadSlice(zipDescriptor[0])
		if size += int64(len(skipped)); err == bufio.ErrBufferFull {
			continue
		}
		rest, err := r.Peek(zipDescriptorBytes - 1)
		if err != nil {
			return nil, 0
		}
		if string(rest[:3]) == zipDescriptor[1:] && int64(le.Uint32(rest[7:])) == size-1 {
			copy(header[14:], rest[3:])
			n, _ := r.Discard(len(rest)) // they are in the buffer
			return header, int64(len(header)+n) + size
		}
	}
}
