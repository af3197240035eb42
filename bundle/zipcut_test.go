package bundle

import (
	"archive/zip"
	"bytes"
	"fmt"
	"hash/crc32"
	"io"
	"testing"
)

type cutFile struct {
	*bytes.Reader
	io.Closer
}

// Wherever a zip file is cut, the entries before the cut are read, and no part of the next.
func TestMendZip(t *testing.T) {
	text := []byte("a false descriptor: " + zipDescriptor + "0123456789abP")
	var file bytes.Buffer
	w := zip.NewWriter(&file)
	for i, create := range []func(*zip.FileHeader) (io.Writer, error){w.CreateHeader, w.CreateHeader, w.CreateRaw} { // the last without a descriptor
		size := uint64(len(text))
		entry, _ := create(&zip.FileHeader{Name: fmt.Sprint(i), Method: zip.Deflate * uint16(i%2), CRC32: crc32.ChecksumIEEE(text), CompressedSize64: size, UncompressedSize64: size})
		entry.Write(text)
	}
	w.Close()
	b := file.Bytes()
	for cut := range len(b) {
		m := mendZip(cutFile{Reader: bytes.NewReader(b[:cut])}, 1<<20)
		z, err := zip.NewReader(m, m.size())
		begun := b[:min(cut+4, len(b))] // an entry ends where the next header begins
		if want := min(bytes.Count(begun, []byte(zipLocal))+bytes.Count(begun, []byte(zipCentral))-1, 3); err != nil || len(z.File) != want {
			t.Fatalf("cut at %d: %v, %v, want %d entries", cut, z, err, want)
		}
		for _, f := range z.File {
			r, _ := f.Open()
			if got, err := io.ReadAll(r); err != nil || !bytes.Equal(got, text) {
				t.Fatalf("cut at %d: %s is %q, %v", cut, f.Name, got, err)
			}
		}
	}
}
