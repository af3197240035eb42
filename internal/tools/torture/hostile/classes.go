package hostile

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"

	"coldplane/bundle/archive"
)

// A Want is what a reader must make of an input.
type Want int

// Wants.
const (
	Word    Want = iota // an answer that differs from that of the base must say what is wrong with the input
	Noticed             // the input must be refused, or said not to be what was written, whatever the answer
	Free                // any answer is right: the evidence itself says other things
)

// An Input is one archive.
type Input struct {
	Data []byte
	Want Want
	Args []string // of the command that reads it
}

// A Class is one way to attack.
type Class struct {
	Name string
	Make func(r *rand.Rand, b *Base) Input
}

// Escape is in the name of every file that an archive tries to make elsewhere.
const Escape = "coldplane-escaped"

// Classes are all ways to attack that archives have.
func Classes() []Class {
	return []Class{
		{"names", names}, {"types", types}, {"bombs", bombs}, {"windows", windows}, {"twice", twice}, {"headers", headers},
		{"many entries", many}, {"bytes of the archive", garbled}, {"cut off", cut}, {"zip bombs", zipBombs}, {"nests of archives", nests},
		{"YAML", content([]string{".yaml", ".conf"}, hostileYAML)}, {"JSON", content([]string{".json", "facts"}, hostileJSON)},
		{"PEM", content([]string{"/pki/"}, hostilePEM)}, {"logs", content([]string{"/log/"}, hostileLog)},
		{"stores", content([]string{"snap/db"}, damage)}, {"write-ahead logs", content([]string{"/wal", ".snap"}, damage)},
		{"any file", content([]string{""}, damage)}, {"strings", strange}, {"lies", lies},
	}
}

// atRandom puts members at a random place of a base's archive.
func atRandom(r *rand.Rand, b *Base, members ...[]byte) Input {
	return Input{Data: packed(inject(b.tar(archive.None), 1+r.IntN(len(b.Files)), members...), anyCompression(r)), Want: Noticed}
}

func names(r *rand.Rand, b *Base) Input {
	up := strings.Repeat("../", 1+r.IntN(12))
	list := []string{
		up + Escape, "/tmp/" + Escape, "/" + up + Escape, "etc/" + up + up + Escape, `..\..\` + Escape, `C:\` + Escape, "etc//kubernetes/" + Escape,
		"etc/./" + Escape, "etc/kubernetes/manifests/../" + Escape, "bad\xff\xfe" + Escape, strings.Repeat("long/", 900) + Escape, up + "etc/cron.d/" + Escape, "..", "etc/..",
	}
	return atRandom(r, b, member(header{name: list[r.IntN(len(list))], size: 5}, []byte("owned")))
}

func types(r *rand.Rand, b *Base) Input {
	h := header{name: "etc/kubernetes/manifests/" + Escape + ".yaml", typ: "123456789SVMAg"[r.IntN(14)]}
	if h.typ == 'g' { // a global extended header
		return atRandom(r, b, member(h, nil), member(header{name: "x"}, nil))
	}
	if h.typ == '1' || h.typ == '2' {
		h.link = []string{"/proc/self/environ", "/etc/shadow", "../../../../../../../../tmp/" + Escape, Escape + ".yaml", "/", ".", strings.Repeat("../", 30) + "etc/hostname"}[r.IntN(7)]
	}
	if r.IntN(4) == 0 {
		h.mode = 0o4777
	}
	in := atRandom(r, b, member(h, nil))
	if b.Header.BundleID == "" && h.typ == '2' || h.typ == '5' || h.typ == '7' {
		in.Want = Free // a node has links and directories
	}
	return in
}

// bombs are archives of more than the reader is allowed to read.
func bombs(r *rand.Rand, b *Base) Input {
	size := int64(20<<20 + r.IntN(8<<20))
	zeros := make([]byte, size)
	in := Input{Want: Noticed, Args: []string{"--limit", "archive-bytes=16MiB"}}
	c := compressions[1+r.IntN(2)]
	m := member(header{name: "var/lib/etcd/member/snap/" + Escape, size: size}, zeros)
	switch r.IntN(3) {
	case 0:
		in.Data = packed(inject(b.tar(archive.None), 3, m), c)
	case 1: // behind the archive
		in.Data = packed(append(b.tar(archive.None), zeros...), c)
	case 2: // one entry over its limit
		in.Data, in.Args = packed(inject(b.tar(archive.None), 3, m), c), []string{"--limit", "entry-bytes=8MiB"}
	}
	return in
}

func windows(r *rand.Rand, b *Base) Input {
	in := Input{Data: frame(b.tar(archive.None), 10+r.IntN(32), r.IntN(3) == 0)}
	if r.IntN(4) == 0 { // skippable frames before it
		in.Data = append([]byte{0x50, 0x2a, 0x4d, 0x18, 4, 0, 0, 0, 1, 2, 3, 4}, in.Data...)
	}
	return in
}

// twice are archives that two readers may understand differently.
func twice(r *rand.Rand, b *Base) Input {
	tar := b.tar(archive.None)
	f := b.Files[r.IntN(len(b.Files))]
	c := compressions[1+r.IntN(2)]
	in := Input{Want: Noticed}
	switch r.IntN(5) {
	case 0:
		in.Data = packed(inject(tar, 1+r.IntN(len(b.Files)), member(header{name: f.Path, size: 5}, []byte("other"))), anyCompression(r))
		if last := b.Files[len(b.Files)-1]; last.Path == f.Path {
			in.Want = Noticed
		}
	case 1:
		in.Data = append(slices.Clone(tar), tar...)
	case 2:
		one := packed(tar, c)
		in.Data = append(slices.Clone(one), one...)
	case 3:
		in.Data = append(slices.Clone(tar), []byte(strings.Repeat("more", 1+r.IntN(300)))...)
	case 4:
		in.Data = packed(inject(tar, 1<<20, member(header{name: f.Path + "/below", size: 5}, []byte("other"))), c)
	}
	return in
}

func headers(r *rand.Rand, b *Base) Input {
	name := "etc/kubernetes/" + Escape
	long := strings.Repeat("v", 1<<uint(r.IntN(20)))
	which := r.IntN(10)
	in := atRandom(r, b, [][]byte{
		append(extended(map[string]string{"COLDPLANE.x": long}), member(header{name: name}, nil)...),
		append(extended(map[string]string{"size": "9223372036854775807"}), member(header{name: name}, nil)...),
		append(extended(map[string]string{"GNU.sparse.major": "1", "GNU.sparse.minor": "0", "GNU.sparse.name": name, "GNU.sparse.realsize": "9000000000000000000"}), member(header{name: name, size: block}, append([]byte("1\n0\n0\n"), make([]byte, block-6)...))...),
		append(extended(map[string]string{"path": "../" + long}), member(header{name: name}, nil)...),
		append(extended(map[string]string{"mtime": "99999999999999999999.1"}), member(header{name: name}, nil)...),
		member(header{name: name, size: -1 - r.Int64N(1<<40)}, nil),
		member(header{name: name, size: 1 << uint(34+r.IntN(29))}, nil),
		bytes.Repeat(member(header{name: "././@LongLink", typ: 'L', size: 10}, []byte("etc/hosts\x00")), 1+r.IntN(50)),
		append(slices.Clone(header{name: name}.bytes()[:300]), bytes.Repeat([]byte{0xff}, 212)...),
		make([]byte, block),
	}[which])
	if b.Header.BundleID == "" && (which == 0 || which == 7) {
		in.Want = Free // what other archivers write
	}
	return in
}

func many(r *rand.Rand, b *Base) Input {
	var m bytes.Buffer
	for i := range 1000 + r.IntN(3000) {
		m.Write(member(header{name: fmt.Sprintf("etc/kubernetes/manifests/%d.yaml", i)}, nil))
	}
	in := atRandom(r, b, m.Bytes())
	in.Args = []string{"--limit", "entries=1000"}
	return in
}

func garbled(r *rand.Rand, b *Base) Input {
	c := anyCompression(r)
	data := b.tar(c)
	for range 1 + r.IntN(4) {
		at := 16 + r.IntN(len(data)-16) // behind what a container says of itself
		if c == archive.None {          // where something is, not in the padding
			for data[at] == 0 {
				at = 16 + r.IntN(len(data)-16)
			}
		}
		data[at] ^= 1 << r.IntN(8)
	}
	in := Input{Data: data, Want: Noticed}
	if c == archive.None && b.Header.BundleID == "" {
		in.Want = Free // a plain tar has no checksums of content
	}
	return in
}

func cut(r *rand.Rand, b *Base) Input {
	c := anyCompression(r)
	data := b.tar(c)
	end := len(data) - 1
	if c == archive.None {
		end = len(bytes.TrimRight(data, "\x00")) - 1
	}
	return Input{Data: data[:r.IntN(end)], Want: Noticed}
}

// content is a class that changes a file whose path holds one of the words.
func content(words []string, change func(*rand.Rand, []byte) []byte) func(*rand.Rand, *Base) Input {
	return func(r *rand.Rand, b *Base) Input {
		c := b.with(func(files []File) []File {
			for range 1 + r.IntN(3) {
				f := &files[b.pick(r, words...)]
				f.Body = change(r, bytes.Clone(f.Body))
			}
			return files
		})
		return Input{Data: c.tar(anyCompression(r)), Want: Free}
	}
}

// lies are bundles whose every byte is in order and whose words are not true.
func lies(r *rand.Rand, b *Base) Input {
	c := b.with(func(files []File) []File {
		switch r.IntN(5) {
		case 0: // files in each other's place
			i, j := r.IntN(len(files)), r.IntN(len(files))
			files[i].Body, files[j].Body = files[j].Body, files[i].Body
		case 1: // hardly any evidence
			return files[:1+r.IntN(4)]
		case 2: // nothing in the files
			for i := range files {
				files[i].Body = nil
			}
		case 3: // everything is the same file
			f := files[r.IntN(len(files))]
			for i := range files {
				files[i].Body = f.Body
			}
		}
		return files
	})
	if c.Header.BundleID != "" {
		switch r.IntN(5) {
		case 0:
			c.Header.Node = []string{"", "../../" + Escape, "cp1\ncp2", strings.Repeat("n", 5000), "<script>alert(1)</script>"}[r.IntN(5)]
		case 1:
			c.Header.CollectedAt = c.Header.CollectedAt.AddDate([]int{-2000, -30, 30, 7000}[r.IntN(4)], 0, 0)
		case 2:
			c.Header.Format = r.IntN(1 << 30)
		case 3:
			c.absent = append(slices.Clone(c.absent), "/"+b.Files[0].Path, "/", "", "relative", "/"+Escape+"\x1b[31m")
			c.dirs = append(slices.Clone(c.dirs), "/", "", "/etc/../..")
		}
	}
	return Input{Data: c.tar(anyCompression(r)), Want: Free}
}
