package hostile

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"strings"

	"github.com/klauspost/compress/gzip"
	"github.com/klauspost/compress/zstd"

	"coldplane/bundle/archive"
)

const block = 512

// A header is written as it is, however wrong.
type header struct {
	name string
	typ  byte // 0 is a regular file
	link string
	size int64
	mode int64 // 0 is 0600
}

// bytes is the ustar block; sizes beyond its octal digits are in base 256.
func (h header) bytes() []byte {
	b := make([]byte, block)
	copy(b[:100], h.name)
	if h.mode == 0 {
		h.mode = 0o600
	}
	copy(b[100:], fmt.Sprintf("%07o\x000000000\x000000000\x00", h.mode&0o7777777))
	if h.size >= 0 && h.size < 1<<33 {
		copy(b[124:], fmt.Sprintf("%011o\x00", h.size))
	} else {
		b[124] = 0x80
		if h.size < 0 {
			copy(b[124:], "\xff\xff\xff\xff")
		}
		binary.BigEndian.PutUint64(b[128:], uint64(h.size))
	}
	copy(b[136:], "00000000000\x00        ")
	b[156] = '0'
	if h.typ != 0 {
		b[156] = h.typ
	}
	copy(b[157:257], h.link)
	copy(b[257:], "ustar\x0000")
	sum := 0
	for _, c := range b {
		sum += int(c)
	}
	copy(b[148:], fmt.Sprintf("%06o\x00 ", sum))
	return b
}

// Head is the header of a regular file of any size.
func Head(name string, size int64) []byte { return header{name: name, size: size}.bytes() }

// member is a header with its content, padded; a name too long for the header gets
// an extended one.
func member(h header, body []byte) []byte {
	var out []byte
	if len(h.name) > 100 {
		out = extended(map[string]string{"path": h.name})
		h.name = "long"
	}
	out = append(append(out, h.bytes()...), body...)
	return append(out, make([]byte, (block-len(body)%block)%block)...)
}

// extended is a PAX header for the next entry.
func extended(records map[string]string) []byte {
	var b strings.Builder
	for k, v := range records {
		n := len(k) + len(v) + 3
		for n != len(fmt.Sprint(n))+len(k)+len(v)+3 {
			n = len(fmt.Sprint(n)) + len(k) + len(v) + 3
		}
		fmt.Fprintf(&b, "%d %s=%s\n", n, k, v)
	}
	return member(header{name: "pax", typ: 'x', size: int64(b.Len())}, []byte(b.String()))
}

// inject puts members into an uncompressed archive, before its nth member.
func inject(tar []byte, n int, members ...[]byte) []byte {
	at, off := 0, 0
	for fresh := true; off+block <= len(tar) && tar[off] != 0; {
		if fresh {
			at = off
			if n--; n < 0 {
				break
			}
		}
		var size int64
		_, _ = fmt.Sscanf(string(tar[off+124:off+135]), "%o", &size) // written by us
		fresh = tar[off+156] == '0'                                  // what follows an extended header belongs to it
		off += block + int(size+block-1)/block*block
	}
	return bytes.Join([][]byte{tar[:at], bytes.Join(members, nil), tar[at:]}, nil)
}

func packed(b []byte, c archive.Compression) []byte {
	var out bytes.Buffer
	switch c {
	case archive.Gzip:
		w, err := gzip.NewWriterLevel(&out, gzip.BestSpeed)
		must(err)
		_, err = w.Write(b)
		must(err)
		must(w.Close())
	case archive.Zstd:
		w, err := zstd.NewWriter(&out, zstd.WithEncoderConcurrency(1), zstd.WithWindowSize(1<<20), zstd.WithEncoderLevel(zstd.SpeedFastest))
		must(err)
		_, err = w.Write(b)
		must(err)
		must(w.Close())
	default:
		return b
	}
	return out.Bytes()
}

// frame is a zstd frame of raw blocks that asks for a window of 2^log bytes and, with
// claims, says that it holds 2^60 bytes.
func frame(b []byte, log int, claims bool) []byte {
	out := []byte{0x28, 0xb5, 0x2f, 0xfd, 0, byte(log-10) << 3}
	if claims {
		out[4] = 3 << 6
		out = binary.LittleEndian.AppendUint64(out, 1<<60)
	}
	for {
		n := min(len(b), 64<<10)
		h := uint32(n) << 3
		if n == len(b) {
			h |= 1
		}
		out = append(out, byte(h), byte(h>>8), byte(h>>16))
		out = append(out, b[:n]...)
		if b = b[n:]; len(b) == 0 {
			return out
		}
	}
}
