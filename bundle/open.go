package bundle

import (
	"cmp"
	"context"
	"encoding/hex"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"filippo.io/age"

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
//
// Every input goes through the same steps: its containers are unwrapped (unwrap.go),
// the layouts in it are recognised (layout.go), and the remaining files are classified
// by content (survey.go). An archive or database found that way is an input of its own.
func Open(ctx context.Context, paths []string, o Options) (*Set, error) {
	o.Limits = o.Limits.withDefaults()
	if o.SpoolDir == "" {
		o.SpoolDir = os.TempDir()
	}
	s := &Set{Shared: &Node{}, spoolDir: o.SpoolDir, spool: &spool{dir: o.SpoolDir, limit: o.Limits.Spool}}
	paths = distinct(paths)
	op := &opener{ctx: ctx, set: s, o: o, alone: len(paths) == 1}
	var bad []*InputError
	// A -wal file comes last, because its database may have read it by then.
	wals := slices.DeleteFunc(slices.Clone(paths), func(p string) bool { return !namedWAL(p) })
	for _, p := range append(slices.DeleteFunc(slices.Clone(paths), namedWAL), wals...) {
		if slices.Contains(op.wals, cleanAbs(p)) {
			continue
		}
		s.spool.err = nil
		err := op.given(p)
		if ie := (*InputError)(nil); ctx.Err() == nil && errors.As(err, &ie) {
			bad = append(bad, s.spool.blame(ie))
		} else if err = cmp.Or(ctx.Err(), err); err != nil {
			s.Close()
			return nil, err
		}
	}
	if len(s.Inputs) == 0 {
		s.Close()
		if len(bad) == 0 {
			return nil, &InputError{Path: strings.Join(paths, " "), What: "no input", Hint: "use a bundle, a node's root directory or an etcd snapshot"}
		}
		return nil, bad[0]
	}
	for _, ie := range bad {
		s.Problems = append(s.Problems, &MissingError{Evidence: ie.Path, Reason: Unsupported, Detail: ie.What, Ref: Ref{Path: ie.Path}})
	}
	op.joinLoose()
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
	ctx   context.Context
	set   *Set
	o     Options
	mem   int64 // bytes of archive entries kept in memory
	alone bool  // one path was given

	wals  []string  // paths of the -wal files that were read with their databases
	logs  []loneLog // given one by one
	piles []pile    // joined to their nodes when all inputs are open
}

// A source is a file or directory on its way to becoming an input.
type source struct {
	path  string // as given; for a nested file, below the path of what holds it
	name  string // its path inside what holds it, or its base name
	entry entry
	open  func(sibling string) (Content, error) // opens the file for "", else another in its directory

	nested bool
	depth  int    // archives around it
	spent  *spent // shared by an archive and everything nested in it
	node   *Node  // the node among whose files it was found
	named  string // the node that its place in a layout names
	backup string // where that node has it, if it is a backup in a system directory
}

// given opens a path that the user named.
func (op *opener) given(p string) error {
	fi, err := os.Stat(p)
	if err != nil {
		hint := "check the path"
		if p == "-" {
			hint = "reading from stdin is not supported. Write the stream to a file first"
		}
		if errors.Is(err, fs.ErrPermission) {
			hint = "run as a user with permission to read it"
		}
		return &InputError{p, cleanOSError(err), hint}
	}
	src := &source{path: p, name: filepath.Base(cleanAbs(p))}
	switch {
	case fi.IsDir():
		return op.dir(src)
	case !fi.Mode().IsRegular():
		return &InputError{p, "not a file or a directory (" + fi.Mode().Type().String() + ")", "use a regular file or a directory"}
	}
	src.entry = entry{mode: fi.Mode(), mtime: fi.ModTime().UTC(), uid: -1, gid: -1}
	src.open = func(sibling string) (Content, error) {
		dir, base := filepath.Split(p)
		return openDiskFile(dir + cmp.Or(sibling, base))
	}
	return op.file(src)
}

func (op *opener) dir(src *source) error {
	op.progress(src)
	root, err := os.OpenRoot(src.path)
	if err != nil {
		return &InputError{src.path, cleanOSError(err), "run as a user with permission to read it"}
	}
	op.set.closers = append(op.set.closers, root)
	t := dirTree{root: root, dirs: new(sync.Map)}
	if cleanAbs(src.path) == "/" {
		t.remote = mountinfo.Remote()
	}
	es, err := t.readdir("")
	if err != nil {
		return &InputError{src.path, cleanOSError(err), "run as a user with permission to read it"}
	}
	if len(es) == 0 {
		return &InputError{src.path, "the directory is empty", "use a node's root directory (with etc/kubernetes or var/lib/etcd), a bundle or a snapshot"}
	}
	return op.tree(src, &Input{Path: src.path, State: "read"}, t)
}

func (op *opener) file(src *source) error {
	op.progress(src)
	c, err := src.open("")
	if err != nil {
		return &InputError{src.path, cleanOSError(err), "run as a user with permission to read it"}
	}
	in := &Input{Path: src.path, State: "read", Size: c.Size()}
	digest := sync.OnceValue(func() sums { return sumsOf(op.ctx, func() (Content, error) { return src.open("") }) })
	if f, ok := c.(diskFile); ok {
		f.sums = &lazySums{digest}
		c = f
	}
	u, err := op.unwrap(src, in, c)
	if err == nil && u.keepsSource {
		op.set.closers = append(op.set.closers, c)
	} else {
		c.Close()
	}
	switch {
	case err != nil:
	case u.archive != nil && src.backup != "":
		err = op.zippedBackup(src, in, u.archive)
	case u.archive != nil:
		err = op.tree(src, in, u.archive)
	default:
		err = op.single(src, in, u)
	}
	if in.ID != "" && op.o.Digest {
		op.set.digests.Go(func() { in.SHA256 = hex.EncodeToString(digest().whole) })
	}
	return err
}

func (op *opener) progress(src *source) {
	if op.o.Progress != nil {
		op.o.Progress(src.path)
	}
}

// add lists an input in the set, once.
func (op *opener) add(in *Input, f Format) {
	if in.ID == "" {
		in.ID, in.Format = fmt.Sprintf("b%d", len(op.set.Inputs)+1), f
		op.set.Inputs = append(op.set.Inputs, in)
	}
}

// nodeNameOf names a node after the file it came from.
func nodeNameOf(base string) string {
	for {
		ext := filepath.Ext(base)
		switch ext {
		case ".db", ".snapshot", ".tar", ".zst", ".gz", ".tgz", ".snap", ".age", ".log", ".txt", ".out", ".export", ".journal", ".bz2", ".xz", ".zip", ".yaml", ".yml", ".txz", ".tbz2", ".tzst", ".md":
			base = strings.TrimSuffix(base, ext)
			continue
		}
		return base
	}
}

func cleanAbs(p string) string {
	if a, err := filepath.Abs(p); err == nil {
		return a
	}
	return filepath.Clean(p)
}

func sortedKeys[V any](m map[string]V) []string {
	out := make([]string, 0, len(m))
	for k := range m {
		out = append(out, k)
	}
	slices.Sort(out)
	return out
}
