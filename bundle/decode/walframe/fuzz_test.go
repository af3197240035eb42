package walframe_test

import (
	"bytes"
	"encoding/binary"
	"errors"
	"hash/crc32"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/walframe"
	"coldplane/bundle/decode/walframe/walframetest"
)

// FuzzWalk: whatever the bytes of one or two segments, Walk returns; it never
// reports more entries than the bytes can hold, never a place outside the
// file, and a log whose newest segment has bytes after its last record is
// never called whole. With seal the checksums are made right, as a forger would.
func FuzzWalk(f *testing.F) {
	files := sample().Files()
	f.Add(files[0].Data, files[1].Data, false)
	f.Add(files[0].Data[:600], files[1].Data, true)
	f.Add(files[2].Data[:4096], []byte{}, false)
	f.Add(make([]byte, 600), []byte{1}, false)
	if again := sealed(files[0].Data, new(uint32)); !bytes.Equal(again, files[0].Data) {
		f.Fatal("sealing changes a segment that is right")
	}
	f.Fuzz(func(t *testing.T, a, b []byte, seal bool) {
		if seal {
			var chain uint32
			a = sealed(a, &chain)
			b = sealed(b, &chain)
		}
		segs := []walframe.Segment{
			{Name: "0000000000000000-0000000000000000.wal", Size: int64(len(a)), R: bytes.NewReader(a)},
			{Name: "0000000000000001-0000000000000019.wal", Size: int64(len(b)), R: bytes.NewReader(b)},
		}
		l := walframe.Walk(segs)
		if l.Entries > int64(len(a)+len(b))/16 {
			t.Errorf("%d entries in %d bytes", l.Entries, len(a)+len(b))
		}
		for _, d := range l.Damage {
			if d.Offset < 0 || d.Offset > max(int64(len(a)), int64(len(b))) {
				t.Errorf("damage outside the file: %+v", d)
			}
		}
		tail := l.Segments[1]
		if l.Whole() && len(bytes.Trim(b[min(int64(len(b)), tail.Written):], "\x00")) > 0 {
			t.Error("bytes after the last record and no damage")
		}
		if l.Whole() && l.Start != walframe.StartOpens {
			t.Errorf("whole log and start %v", l.Start)
		}
	})
}

var castagnoli = crc32.MakeTable(crc32.Castagnoli)

// sealed writes the records that a segment begins with anew, with the checksums that
// continue chain.
func sealed(segment []byte, chain *uint32) (out []byte) {
	for len(segment) > 8 {
		size := int(binary.LittleEndian.Uint16(segment))
		end := 8 + (size+7)/8*8
		if size < 4 || end > len(segment) {
			break
		}
		old := segment[8 : 8+size] // the type, the checksum, the data: each with a tag of one byte
		_, n := protowire.ConsumeVarint(old[3:])
		rest := old[3+max(n, 0):]
		data, _ := protowire.ConsumeBytes(rest[min(1, len(rest)):])
		*chain = crc32.Update(*chain, castagnoli, data)
		record := append(walframetest.Uints(1, uint64(old[1]), 2, uint64(*chain)), rest...)
		length, pad := uint64(len(record)), -len(record)&7
		if pad > 0 {
			length |= uint64(0x80|pad) << 56
		}
		out = append(append(binary.LittleEndian.AppendUint64(out, length), record...), make([]byte, pad)...)
		segment = segment[end:]
	}
	return out
}

// FuzzReadSnap: ReadSnap returns, with no more members than bytes, whether the bytes
// are the file, or the snapshot or its v2 store behind a checksum that fits.
func FuzzReadSnap(f *testing.F) {
	file := snapFile().Data
	_, _, n := protowire.ConsumeField(file)
	snapshot, _ := protowire.ConsumeBytes(file[n+1:])
	store, _ := protowire.ConsumeBytes(snapshot[1:])
	for _, seed := range [][]byte{file, snapshot, store, {8, 1, 18, 1, 0}} {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		summed := walframetest.Bytes(walframetest.Uints(1, uint64(crc32.Checksum(b, castagnoli))), 2, b)
		for i, file := range []walframetest.File{{Data: b}, {Data: summed}, walframetest.SnapOf(3, 120, nil, nil, b)} {
			s, err := readSnap(file)
			if len(s.Store.Members) > len(b) || i > 0 && errors.Is(err, walframe.ErrSnapChecksum) {
				t.Errorf("form %d: %d members, %v", i, len(s.Store.Members), err)
			}
		}
	})
}
