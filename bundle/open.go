package bundle

import (
	"bufio"
	"cmp"
	"compress/bzip2"
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"filippo.io/age"
	"github.com/therootcompany/xz"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/unpack"
	"coldplane/bundle/mountinfo"
)

// Options of Open.
type Options struct {
	Limits   Limits
	SpoolDir string // where large archive entries go; "" is the temp dir
	Digest   bool   // compute the SHA-256 of file inputs beside the analysis

	// Progress, when set, is told of each input before it is read. The number
	// of inputs is not known beforehand: a directory may hold many.
	Progress func(path string)

	// Identities open inputs that are encrypted with age.
	Identities []age.Identity
}

// An InputError says that an input cannot be used at all, and what to try.
type InputError struct {
	Path string
	What string
	Hint string
}

func (e *InputError) Error() string { return e.Path + ": " + e.What }

// Open opens inputs, recognises them by content and merges them into one set.
// An input that is nothing we know is an *InputError if it is the only one;
// beside others it becomes one of Set.Problems.
func Open(ctx context.Context, paths []string, o Options) (*Set, error) {
	o.Limits = o.Limits.withDefaults()
	if o.SpoolDir == "" {
		o.SpoolDir = os.TempDir()
	}
	s := &Set{Shared: &Node{}, spoolDir: o.SpoolDir, spool: &spool{dir: o.SpoolDir, limit: o.Limits.Spool}}
	op := &opener{ctx: ctx, set: s, o: o}
	var bad []error
	for _, p := range distinct(paths) {
		if err := op.input(p, true); err != nil {
			var ie *InputError
			if !errors.As(err, &ie) {
				s.Close()
				return nil, err
			}
			bad = append(bad, err)
		}
	}
	op.whose()
	for _, h := range op.late {
		op.join(h)
	}
	if len(s.Inputs) == 0 {
		s.Close()
		if len(bad) == 0 {
			return nil, &InputError{Path: strings.Join(paths, " "), What: "no input", Hint: "name a bundle, a node's root directory or an etcd snapshot"}
		}
		return nil, bad[0]
	}
	for _, err := range bad {
		var ie *InputError
		errors.As(err, &ie)
		s.Problems = append(s.Problems, &MissingError{Evidence: ie.Path, Reason: Unsupported, Detail: ie.What, Ref: Ref{Path: ie.Path}})
	}
	s.settle()
	s.nameApart()
	s.addExportedNodes()
	s.sortNodes()
	return s, nil
}

// distinct leaves out what was named before: one file is one observation, by
// whatever path.
func distinct(paths []string) []string {
	var out []string
	var seen []fs.FileInfo
	for _, p := range paths {
		fi, err := os.Stat(p)
		if err == nil {
			if slices.ContainsFunc(seen, func(o fs.FileInfo) bool { return os.SameFile(o, fi) }) {
				continue
			}
			seen = append(seen, fi)
		}
		out = append(out, p)
	}
	return out
}

type opener struct {
	ctx context.Context
	set *Set
	o   Options
	mem int64

	seen []fs.FileInfo // of the inputs so far

	logs []savedLog // given one by one
	late []handed   // logs, to be joined to the nodes of all other inputs
}

// handed are logs without the tree of their node.
type handed struct {
	in    *Input
	layer *layer
	node  string   // "" when nothing tells it
	files []string // in the layer
}

// join gives logs to their node, which other inputs may have made, or makes it.
func (op *opener) join(h handed) {
	n := op.set.Node(h.node)
	if n == nil || slices.ContainsFunc(n.layers, func(o *layer) bool {
		return slices.ContainsFunc(h.files, func(f string) bool { return has(o.tree, f) })
	}) {
		n = op.set.attach(h.node, h.layer, true)
		n.Named = true
	} else {
		n.layers = append(n.layers, h.layer)
	}
	if h.in.Format != FormatNodes {
		h.in.Node = n.Name
	}
}

func (op *opener) newInput(p string, f Format) *Input {
	in := &Input{ID: fmt.Sprintf("b%d", len(op.set.Inputs)+1), Path: p, Format: f, State: "read"}
	op.set.Inputs = append(op.set.Inputs, in)
	return in
}

func (op *opener) input(p string, expand bool) error {
	if op.o.Progress != nil {
		op.o.Progress(p)
	}
	fi, err := os.Stat(p)
	if err != nil {
		hint := "check the path"
		if p == "-" {
			hint = "inputs are read more than once: write the stream to a file first"
		}
		if errors.Is(err, fs.ErrPermission) {
			hint = "run as a user who may read it"
		}
		return &InputError{p, cleanOSError(err), hint}
	}
	if slices.ContainsFunc(op.seen, func(o fs.FileInfo) bool { return os.SameFile(o, fi) }) {
		return nil // named twice, read once
	}
	op.seen = append(op.seen, fi)
	switch {
	case fi.IsDir():
		return op.dir(p, expand)
	case fi.Mode().IsRegular():
		return op.file(p, fi.Size())
	}
	return &InputError{p, "not a file or a directory (" + fi.Mode().Type().String() + ")", "name a regular file or a directory"}
}

func (op *opener) dir(p string, expand bool) error {
	root, err := os.OpenRoot(p)
	if err != nil {
		return &InputError{p, cleanOSError(err), "run as a user who may read it"}
	}
	var t tree = dirTree{root: root}
	if cleanAbs(p) == "/" {
		t = dirTree{root, mountinfo.Remote()}
	}
	if _, err := t.readdir(""); err != nil {
		root.Close()
		return &InputError{p, cleanOSError(err), "run as a user who may read it"}
	}
	sh := recognize(t)
	if expand && (sh.format == FormatUnknown || sh.format == FormatNodes && !sh.named) {
		if files := op.expand(p, t); len(files) > 0 {
			for _, name := range sortedKeys(sh.nodes) {
				files = append(files, filepath.Join(p, filepath.FromSlash(sh.nodes[name])))
			}
			var first error
			n := 0
			for _, f := range files {
				if err := op.input(f, false); err == nil {
					n++
				} else if first == nil {
					first = err
				}
			}
			if !isLoose(t) {
				root.Close()
				if n > 0 {
					return nil
				}
				return first
			}
			sh, t = shape{format: FormatNodeRoot}, without{t, files} // logs that lie beside them
		}
	}
	if sh = sh.ofLogs(t); sh.format == FormatUnknown && (holdsCertificates(t) || len(place(t))+len(wholeParts(t)) > 0 || holdsText(t)) {
		sh.format = FormatNodeRoot
	}
	sh = sh.ofObjects(t)
	if sh.format == FormatUnknown {
		es, _ := t.readdir("")
		root.Close()
		if len(es) == 0 {
			return &InputError{p, "an empty directory", "name a node's root (it holds etc/kubernetes or var/lib/etcd), a bundle or a snapshot"}
		}
		return &InputError{p, "not a node root: no etc/kubernetes, var/lib/kubelet, var/lib/etcd, member/snap or nodes/ in it, and no log",
			"name the directory that corresponds to the node's /"}
	}
	op.set.closers = append(op.set.closers, root)
	in := op.newInput(p, sh.format)
	op.build(in, t, sh, sh.prefix == "" && cleanAbs(p) == filepath.Join(string(filepath.Separator), sh.at))
	return nil
}

// expand lists the files of a directory that is no node root but may hold
// bundles and snapshots.
func (op *opener) expand(p string, t tree) []string {
	es, err := t.readdir("")
	if err != nil {
		return nil
	}
	var out []string
	for _, e := range es {
		if !e.mode.IsRegular() {
			continue
		}
		c, err := t.open(e.name)
		if err != nil {
			continue
		}
		switch sniff(c, c.Size()) {
		case fileZstd, fileGzip, fileXZ, fileBzip2:
			if isLog(e.name, c) {
				break
			}
			fallthrough
		case fileTar, fileBolt, fileAge:
			out = append(out, filepath.Join(p, e.name))
		}
		c.Close()
	}
	return out
}

func (op *opener) file(p string, size int64) error {
	f, err := os.Open(p)
	if err != nil {
		return &InputError{p, cleanOSError(err), "run as a user who may read it"}
	}
	keep := false
	defer func() {
		if !keep {
			f.Close()
		}
	}()
	ff := sniff(f, size)
	name := strings.TrimSuffix(filepath.Base(p), ".md") // a ticket holds what was pasted into it
	log := ff != fileAge && isLog(name, section{io.NewSectionReader(f, 0, size)})
	objects := holdsObjects(unpack.Head(f, size, objectsHead))
	if log || objects {
		ff = fileText // packed or not
	}
	switch ff {
	case fileEmpty:
		return &InputError{p, "an empty file (0 bytes)", "there is nothing to read in it; give the original, or the directory it came from"}
	case fileAge:
		if len(op.o.Identities) == 0 {
			return &InputError{p, "encrypted with age", "give the key: --identity FILE (or decrypt it first: age -d -i KEY FILE > bundle.tar.zst)"}
		}
		if keep, err = op.archive(p, f, ff, size); err != nil {
			return err
		}
	case fileText, fileUnknown:
		switch place := placeOf(filepath.Base(p), f); {
		case objects && place == "":
			in, l := op.layerOf(p, FormatObjects, f, size, "")
			op.set.Shared.layers = append(op.set.Shared.layers, l)
			e, _ := l.tree.lstat(filepath.Base(p))
			op.set.objects = append(op.set.objects, op.set.Shared.file(&layer{input: in, tree: l.tree}, "/"+e.name, e.name, e))
		case place != "":
			op.single(p, FormatFile, f, size, place)
		case ff == fileUnknown:
			return &InputError{p, "not a bundle, archive, etcd database or node root", "bundles are tar, tar.gz or tar.zst; databases are bbolt files"}
		case log:
			op.lone(p, f, size)
		case MayBeLog(name): // somebody's words about one, or the middle of a stack
			op.lone(p, f, size)
		default:
			return &InputError{p, "a text file that is no log", "give the directory that corresponds to the node's /, so that paths have a meaning"}
		}
		keep = true
	case filePacked:
		return &InputError{p, "a zip file, which is not read", "unpack it and give the directory or the .tar"}
	case fileBolt:
		op.bolt(p, f, size)
		keep = true
	default:
		if keep, err = op.archive(p, f, ff, size); err != nil {
			return err
		}
	}
	in := op.set.Inputs[len(op.set.Inputs)-1]
	in.Size = size
	if op.o.Digest {
		op.set.hashFile(in, func() (*os.File, error) { return os.Open(p) })
	}
	if keep {
		op.set.closers = append(op.set.closers, f)
	}
	return nil
}

// bolt makes a node of a bare database.
func (op *opener) bolt(p string, f *os.File, size int64) {
	format := FormatDB
	if size%512 == 32 { // etcdctl snapshot save appends a SHA-256: etcdutl/snapshot hasChecksum
		format = FormatSnapshot
	}
	op.single(p, format, f, size, "")
}

// lone takes a log somebody gives alone. Whose it is shows when all are known.
func (op *opener) lone(p string, f *os.File, size int64) {
	in, l := op.layerOf(p, FormatLog, f, size, "")
	op.logs = append(op.logs, readSaved(cleanAbs(p), section{io.NewSectionReader(f, 0, size)}))
	op.late = slices.Insert(op.late, len(op.logs)-1, handed{in: in, layer: l, files: []string{filepath.Base(p)}})
}

// whose names the nodes of the logs given one by one, which are the first of op.late.
func (op *opener) whose() {
	for i, name := range writers(op.logs, true) {
		op.late[i].node = cmp.Or(name, nodeNameOf(filepath.Base(op.logs[i].path)))
	}
}

// single makes a node whose only file is f, at its place on the node if it has one.
func (op *opener) single(p string, format Format, f *os.File, size int64, at string) {
	in, l := op.layerOf(p, format, f, size, at)
	in.Node = op.set.attach(nodeNameOf(filepath.Base(p)), l, format == FormatFile).Name
}

func (op *opener) layerOf(p string, format Format, f *os.File, size int64, at string) (*Input, *layer) {
	in := op.newInput(p, format)
	t := newMemTree()
	fi, _ := f.Stat()
	base := filepath.Base(p)
	e := entry{size: size, mode: 0o600, uid: -1, gid: -1}
	if fi != nil {
		e.mode, e.mtime = fi.Mode(), fi.ModTime().UTC()
	}
	t.add(base, e, regionContent{f, 0, size})
	l := &layer{input: in, tree: t}
	if at != "" {
		l.tree = placed{t, map[string]string{at: base}}
	}
	return in, l
}

// parts makes a node of the logs each machine wrote; what else lies there is of
// all of them.
func (op *opener) parts(in *Input, t tree, sh shape) {
	var all []string
	for _, name := range sortedKeys(sh.parts) {
		all = append(all, sh.parts[name]...)
		l := &layer{input: in, tree: some{tree: t, files: sh.parts[name]}, prefix: sh.prefix}
		if name == "" {
			op.root(in, l, "", false)
			continue
		}
		op.late = append(op.late, handed{in, l, name, sh.parts[name]})
	}
	op.set.Shared.layers = append(op.set.Shared.layers, &layer{input: in, tree: some{tree: t, files: all, not: true}, prefix: sh.prefix})
}

// nodeNameOf names a node after the file it came from.
func nodeNameOf(base string) string {
	for {
		ext := filepath.Ext(base)
		switch ext {
		case ".db", ".snapshot", ".tar", ".zst", ".gz", ".tgz", ".snap", ".age", ".log", ".txt", ".out", ".export", ".journal", ".bz2", ".xz", ".md":
			base = strings.TrimSuffix(base, ext)
			continue
		}
		return base
	}
}

// maxDictionary is what xz -9 asks a reader to remember.
const maxDictionary = 64 << 20

// archive indexes a tar, compressed or not. It reports whether f must stay open.
func (op *opener) archive(p string, f *os.File, ff fileFormat, size int64) (keep bool, err error) {
	x := &indexer{ctx: op.ctx, limits: op.o.Limits, mem: &op.mem, spool: op.set.spool, tree: newMemTree()}
	var r io.Reader
	switch ff {
	case fileAge:
		d, err := archive.Unwrap(f, op.o.Identities)
		if err != nil {
			return false, &InputError{p, "cannot be decrypted: " + err.Error(), "give the identity that belongs to one of its recipients"}
		}
		r = d
	case fileZstd:
		d, err := archive.Unzstd(f, 128<<20)
		if err != nil {
			return false, &InputError{p, err.Error(), "the file may be cut off; copy it again"}
		}
		r = d
	case fileGzip:
		g, err := archive.Gunzip(f)
		if err != nil {
			return false, &InputError{p, err.Error(), "the file may be cut off; copy it again"}
		}
		r = g
	case fileXZ:
		z, err := xz.NewReader(bufio.NewReaderSize(f, 256<<10), maxDictionary)
		if err != nil {
			return false, &InputError{p, err.Error(), "the file may be cut off; copy it again"}
		}
		r = z
	case fileBzip2:
		r = bzip2.NewReader(f)
	default:
		x.at, x.size = f, size
		x.pos = func() int64 { n, _ := f.Seek(0, io.SeekCurrent); return n }
		r = f
	}
	if ff != fileTar {
		br := bufio.NewReaderSize(r, sniffBytes)
		head, _ := br.Peek(sniffBytes)
		if k := sniffHead(head); k == fileBolt {
			return false, op.compressedBolt(p, br, f)
		} else if k == fileZstd || k == fileGzip || k == fileXZ || k == fileBzip2 {
			return false, &InputError{p, "compressed twice", "decompress it once"}
		}
		r = br
	}
	xerr := x.index(r)
	if xerr != nil && op.ctx.Err() != nil {
		return false, op.ctx.Err()
	}
	x.tree.seal()
	sh := recognize(x.tree)
	if x.verify != nil && sh.format != FormatUnknown { // no added entry makes something unchecked of a bundle
		sh = shape{format: FormatNodeRoot}
	}
	sh = sh.ofLogs(x.tree).ofObjects(x.tree)
	if sh.format == FormatUnknown {
		if xerr != nil {
			return false, &InputError{p, "damaged archive: " + xerr.Error(), "copy it again and compare the sizes; nothing usable lies before the damage"}
		}
		return false, x.useless(p)
	}
	if sh.format == FormatNodeRoot {
		sh.format = FormatArchive
		if has(sub(x.tree, sh.prefix), "coldplane/HEADER.json") {
			sh.format = FormatBundle
		}
	}
	in := op.newInput(p, sh.format)
	in.Refusals, in.RefusalsDropped = x.refusals, x.dropped
	if xerr != nil {
		in.State, in.Detail, in.Last = "damaged", xerr.Error(), x.last
	}
	if sh.format == FormatBundle && x.verify != nil {
		in.verified(x.verify, x.tree)
		if first := op.set.copyOf(in); first != nil {
			in.Detail = "the same bundle as " + first.Path + ", read once"
			return false, nil
		}
	}
	op.build(in, x.tree, sh, false)
	return x.at != nil, nil
}

// useless says of an archive that was read to its end why there is nothing to
// analyze in it.
func (x *indexer) useless(p string) *InputError {
	const remake = "make it with: tar -C / -cf node.tar etc/kubernetes var/lib/kubelet"
	if len(x.tree.nodes) == 1 {
		if len(x.refusals) > 0 {
			return &InputError{p, fmt.Sprintf("an archive whose entries are all refused (%.100q: %s)", x.refusals[0].Name, x.refusals[0].Why), remake}
		}
		return &InputError{p, "an archive without entries", remake}
	}
	for _, name := range sortedKeys(x.tree.nodes) {
		c, err := x.tree.open(name)
		if err != nil {
			continue
		}
		f := sniff(c, c.Size())
		c.Close()
		switch f {
		case fileZstd, fileGzip, fileXZ, fileBzip2, fileTar, fileBolt, fileAge:
			return &InputError{p, fmt.Sprintf("an archive around other inputs (%.100q)", name), "unpack it and give the directory"}
		}
	}
	return &InputError{p, "an archive that holds no node root", "paths in it must begin with etc/kubernetes, var/lib/etcd, … or nodes/<name>/"}
}

// compressedBolt takes a database that was compressed without tar.
func (op *opener) compressedBolt(p string, r io.Reader, f *os.File) error {
	data, n, err := op.set.spool.drain(r, op.o.Limits.EntryBytes)
	if data == nil {
		return &InputError{p, "cannot be decompressed: " + err.Error(), "decompress it first"}
	}
	format := FormatDB
	if n%512 == 32 {
		format = FormatSnapshot
	}
	in := op.newInput(p, format)
	if err != nil && !errors.Is(err, archive.ErrSkipped) {
		in.State, in.Detail = "damaged", err.Error()
	}
	t := newMemTree()
	base := nodeNameOf(filepath.Base(p))
	e := entry{size: n, mode: 0o600, uid: -1, gid: -1}
	if fi, err := f.Stat(); err == nil {
		e.mtime = fi.ModTime().UTC()
	}
	t.add(base+".db", e, data)
	in.Node = op.set.attach(base, &layer{input: in, tree: t}, false).Name
	return nil
}

// build turns a recognised tree into nodes.
func (op *opener) build(in *Input, t tree, sh shape, live bool) {
	op.set.findObjects(in, t)
	switch sh.format {
	case FormatNodes:
		for _, name := range sortedKeys(sh.nodes) {
			prefix := sh.nodes[name]
			l := &layer{input: in, tree: sub(t, prefix), prefix: prefix}
			told := identify(l).name
			if !sh.named {
				name = cmp.Or(told, name)
			}
			op.root(in, l, name, live).Named = sh.named || told != ""
		}
		if sh.parts != nil {
			op.parts(in, sub(t, sh.prefix), sh)
		}
		if sh.shared {
			op.set.Shared.layers = append(op.set.Shared.layers, &layer{input: in, tree: hideNodes{sub(t, sh.prefix)}, prefix: sh.prefix})
		}
	case FormatSupport, FormatGather, FormatDump, FormatBundleKit, FormatInsights, FormatObjects:
		nodes, cluster := savedByAPI(sub(t, sh.prefix), sh.format)
		for _, name := range sortedKeys(nodes) {
			op.root(in, &layer{input: in, tree: placed{sub(t, sh.prefix), nodes[name]}, prefix: sh.prefix}, name, false)
		}
		op.set.Shared.layers = append(op.set.Shared.layers, &layer{input: in, tree: placed{sub(t, sh.prefix), cluster}, prefix: sh.prefix})
	case FormatDataDir:
		l := &layer{input: in, tree: sub(t, sh.prefix), prefix: sh.prefix}
		in.Node = op.set.attach(nodeNameOf(filepath.Base(cleanAbs(in.Path))), l, false).Name
	default:
		l := &layer{input: in, tree: sub(t, sh.prefix), prefix: sh.prefix, at: sh.at}
		if l.at != "" {
			l.tree = graft{l.tree, l.at}
		}
		if sh.name != "" {
			op.late = append(op.late, handed{in, l, sh.name, sh.parts[sh.name]})
			return
		}
		in.Node = op.root(in, l, "", live).Name
	}
}

func cleanAbs(p string) string {
	if a, err := filepath.Abs(p); err == nil {
		return a
	}
	return filepath.Clean(p)
}

func (op *opener) root(in *Input, l *layer, name string, live bool) *Node {
	whole, sos := l.tree, isSOS(l.tree)
	if sos {
		l.tree = sosRoot{whole}
	}
	l.complete = isWholeRoot(l.tree)
	switch v := in.Verification; {
	case v != nil:
		l.complete, l.claims = false, true
		if v.Manifest != nil {
			l.absent, l.dirs = setOf(v.Manifest.Absent), setOf(v.Manifest.Dirs)
		}
	case in.State == "damaged":
		// What an archive held behind its damage is not known.
		l.complete, l.claims = false, true
	case sos:
		l.complete, l.claims, l.dirs = false, true, sosWhole
	case has(l.tree, archive.HeaderPath), has(l.tree, archive.ManifestPath):
		// An unpacked bundle: links, directories and what was left out are in its
		// manifest only, so that a file's absence proves nothing.
		l.complete, l.claims = false, true
	}
	id := identify(l)
	named := name != "" || id.name != ""
	if name == "" {
		if name = id.name; name == "" {
			name = nodeNameOf(filepath.Base(cleanAbs(in.Path)))
			if name == string(filepath.Separator) || name == "." || name == path.Base(l.at) {
				name = "node"
			}
		}
	}
	n := op.set.attach(name, l, true)
	n.Live, n.Named = live, named
	if sos {
		n.layers = append(n.layers, &layer{input: in, tree: placed{whole, sosOutputs(whole)}, prefix: l.prefix})
	}
	if !id.collectedAt.IsZero() {
		in.CollectedAt = id.collectedAt
		if !id.mounted {
			n.CollectedAt = id.collectedAt
		}
	}
	return n
}

func sortedKeys[V any](m map[string]V) []string {
	out := make([]string, 0, len(m))
	for k := range m {
		out = append(out, k)
	}
	slices.Sort(out)
	return out
}

// without is a directory without the files that are inputs of their own.
type without struct {
	tree
	files []string
}

func (w without) hides(n string) bool {
	return slices.ContainsFunc(w.files, func(f string) bool { return filepath.Base(f) == n })
}

func (w without) lstat(n string) (entry, error) {
	if w.hides(n) {
		return entry{}, errNotExist
	}
	return w.tree.lstat(n)
}

func (w without) readdir(n string) ([]entry, error) {
	es, err := w.tree.readdir(n)
	if n == "" {
		es = slices.DeleteFunc(slices.Clone(es), func(e entry) bool { return w.hides(e.name) })
	}
	return es, err
}

// hideNodes is the part of a multi-node input that belongs to no single node.
type hideNodes struct{ tree }

func (h hideNodes) lstat(n string) (entry, error) {
	if n == "nodes" || strings.HasPrefix(n, "nodes/") {
		return entry{}, errNotExist
	}
	return h.tree.lstat(n)
}

func (h hideNodes) readdir(n string) ([]entry, error) {
	es, err := h.tree.readdir(n)
	if n == "" {
		es = slices.DeleteFunc(slices.Clone(es), func(e entry) bool { return e.name == "nodes" })
	}
	return es, err
}
