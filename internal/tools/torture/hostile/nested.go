package hostile

import (
	"archive/zip"
	"bytes"
	"compress/flate"
	"fmt"
	"math/rand/v2"

	"coldplane/bundle/archive"
)

// zipBombs are zip files that expand to far more than they hold, or say that they do.
func zipBombs(r *rand.Rand, b *Base) Input {
	var kernel bytes.Buffer
	fw, err := flate.NewWriter(&kernel, flate.BestSpeed)
	must(err)
	_, err = fw.Write(make([]byte, 8<<20))
	must(err)
	must(fw.Close())
	in := Input{Want: Noticed}
	copies, declared := 1, uint64(8<<20)
	switch r.IntN(4) {
	case 0: // more than any limit allows
		declared = 1 << (35 + r.IntN(28))
	case 1: // within the limits, at a ratio that no evidence has
		declared = 1 << (29 + r.IntN(5))
	case 2: // more than it declares
		declared = uint64(1 + r.IntN(1<<20))
	case 3: // many entries, together over the limit
		copies, in.Args = 3+r.IntN(50), []string{"--limit", "archive-bytes=16MiB"}
	}
	var out bytes.Buffer
	z := zip.NewWriter(&out)
	for _, f := range b.Files {
		store(z, f.Path, f.Body)
	}
	for i := range copies {
		w, err := z.CreateRaw(&zip.FileHeader{Name: fmt.Sprintf("%s-%d", Escape, i), Method: zip.Deflate, CompressedSize64: uint64(kernel.Len()), UncompressedSize64: declared})
		must(err)
		_, err = w.Write(kernel.Bytes())
		must(err)
	}
	must(z.Close())
	in.Data = out.Bytes()
	return in
}

// nests are archives inside archives, deeper than is read, with up to 16 copies at each level.
func nests(r *rand.Rand, b *Base) Input {
	data := b.Archive()
	for range 4 + r.IntN(8) {
		copies := 1 + r.IntN(max(1, min(16, (1<<20)/len(data))))
		var out bytes.Buffer
		if r.IntN(2) == 0 {
			z := zip.NewWriter(&out)
			for i := range copies {
				store(z, fmt.Sprintf("%d.zip", i), data)
			}
			must(z.Close())
			data = out.Bytes()
			continue
		}
		for i := range copies {
			out.Write(member(header{name: fmt.Sprintf("%d.tgz", i), size: int64(len(data))}, data))
		}
		data = packed(append(out.Bytes(), make([]byte, 2*block)...), archive.Zstd)
	}
	return Input{Data: data, Want: Noticed}
}

func store(z *zip.Writer, name string, data []byte) {
	w, err := z.Create(name)
	must(err)
	_, err = w.Write(data)
	must(err)
}
