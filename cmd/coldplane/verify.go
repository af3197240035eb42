package main

import (
	"bufio"
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"coldplane/bundle"
	"coldplane/bundle/archive"
)

const verifyExitHelp = `Exit codes:
  0    intact, or unsealed and sound
  2    wrong usage, or a file that is no bundle and no snapshot
  3    incomplete, altered or ambiguous
  4    the tool itself failed
  130  interrupted`

func newVerify(e *env, g *globals) *cobra.Command {
	var identity []string
	var jobs int
	c := &cobra.Command{
		Use:   "verify BUNDLE|SNAPSHOT...",
		Short: "Check that a bundle or a snapshot is what was written",
		Long: `Check every byte of a bundle against its own manifest; or a snapshot against the
SHA-256 that etcdctl appended to it, page by page and record by record, and say
whether it can be restored, and how. The answer is one of

  intact      everything is there and unchanged
  incomplete  cut off, or the collection was interrupted; what is there is good
  ambiguous   a name twice, or bytes after the end: two readers may see two bundles
  altered     something differs from what was written
  unsealed    a copy of member/snap/db, without a SHA-256; its pages are sound

- reads a bundle from stdin. The fingerprint of an intact bundle must be the one that collect printed: only
that comparison shows that nobody wrote the bundle anew.

` + verifyExitHelp,
		Example: `  coldplane verify cp1.tar.zst
  coldplane verify --identity key.txt cp1.tar.zst.age
  ssh cp1 coldplane collect -o - | tee cp1.tar.zst | coldplane verify -`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if jobs < 0 {
				return usagef("give 1 or more, or leave it out", "--jobs %d is negative", jobs)
			}
			ids, err := identities(identity)
			if err != nil {
				return err
			}
			e.enter(g, args)
			show := newProgress(e, g)
			defer show.done()
			worst := error(nil)
			for _, p := range args {
				ok, err := verifyOne(c.Context(), e, p, ids, jobs, show)
				if err != nil {
					return err
				}
				if !ok {
					worst = exitError(exitIncomplete)
				}
			}
			return worst
		},
	}
	identityFlag(c, &identity)
	c.Flags().IntVar(&jobs, "jobs", 0, "parallel workers for a snapshot (default: the number of processors)")
	return c
}

func identityFlag(c *cobra.Command, v *[]string) {
	c.Flags().StringArrayVar(v, "identity", nil, "age identity file or ssh private key that opens encrypted bundles; may be repeated")
}

// identities reads the files given with --identity.
func identities(files []string) (out []age.Identity, err error) {
	for _, p := range files {
		f, err := os.Open(p)
		if err != nil {
			return nil, usagef("check the path given to --identity", "%s", err.Error())
		}
		ids, err := archive.ParseIdentities(f)
		f.Close()
		if err != nil {
			return nil, usagef("an age identity file (age-keygen) or an ssh private key without a passphrase", "--identity %s: %s", p, err.Error())
		}
		out = append(out, ids...)
	}
	return out, nil
}

// keyError says of a bundle that did not open that its key is missing or another
// one; nil when that is not why.
func keyError(p string, err error) error {
	var other *age.NoIdentityMatchError
	switch {
	case errors.Is(err, archive.ErrNeedIdentity):
		return usagef("give the key: --identity FILE", "%s: encrypted with age", p)
	case errors.As(err, &other):
		return usagef("give the identity that belongs to one of its recipients", "%s: encrypted with age, and not for this identity", p)
	}
	return nil
}

// ctxReader ends a read when the context does.
type ctxReader struct {
	ctx context.Context
	r   io.Reader
}

func (c ctxReader) Read(p []byte) (int, error) {
	if err := c.ctx.Err(); err != nil {
		return 0, err
	}
	return c.r.Read(p)
}

// A writerFunc is told of bytes that pass by.
type writerFunc func(b []byte)

func (f writerFunc) Write(b []byte) (int, error) {
	f(b)
	return len(b), nil
}

func verifyOne(ctx context.Context, e *env, p string, ids []age.Identity, jobs int, show *progress) (ok bool, err error) {
	if p == "-" {
		return verifyBundle(ctx, e, "stdin", e.in, ids, show)
	}
	f, size, err := openInput(p)
	if err != nil {
		return false, err
	}
	defer f.Close()
	switch bundle.Sniff(f, size) {
	case bundle.FormatDB:
		defer show.done()
		return verifyDB(ctx, e, p, f, size, jobs, show)
	case bundle.FormatArchive, bundle.FormatEncrypted:
	default:
		return false, &bundle.InputError{Path: p, What: "neither a bundle nor an etcd snapshot", Hint: "bundles are tar.zst, tar.gz, tar or these with .age"}
	}
	var done int64
	ok, err = verifyBundle(ctx, e, p, io.TeeReader(f, writerFunc(func(b []byte) {
		done += int64(len(b))
		show.reading(p, done, size)
	})), ids, show)
	if errors.As(err, new(*bundle.InputError)) {
		return verifyInside(ctx, e, p, ids, jobs, show, err)
	}
	return ok, err
}

// verifyInside checks the snapshots and bundles in a compressed file or an archive.
// Without any it returns none.
func verifyInside(ctx context.Context, e *env, p string, ids []age.Identity, jobs int, show *progress, none error) (ok bool, err error) {
	set, err := bundle.Open(ctx, []string{p}, bundle.Options{SpoolDir: e.spoolDir(""), Identities: ids})
	if err != nil {
		return false, cmp.Or(ctx.Err(), none)
	}
	defer set.Close()
	ok = true
	for _, in := range set.Inputs {
		switch db := in.Database(); {
		case in.Verification != nil:
			ok, none = printVerification(e, in.Path, in.Verification) && ok, nil
			continue
		case db != nil:
			intact, err := verifyDB(ctx, e, in.Path, db, db.Size(), jobs, show)
			if err != nil {
				return false, err
			}
			ok, none = ok && intact, nil
		}
		if !in.Whole() {
			fmt.Fprintf(e.out, "%s: %s: %s\n", visible(in.Path), in.State, visible(in.Detail))
			ok = false
		}
	}
	return ok && none == nil, none
}

// verifyBundle checks a bundle as a stream.
func verifyBundle(ctx context.Context, e *env, p string, in io.Reader, ids []age.Identity, show *progress) (ok bool, err error) {
	r, err := archive.Unwrap(ctxReader{ctx, in}, ids)
	if kerr := keyError(p, err); kerr != nil {
		return false, kerr
	}
	v := &archive.Verification{}
	if err == nil {
		b := bufio.NewReaderSize(r, 64<<10)
		if head, _ := b.Peek(64 << 10); bundle.Sniff(bytes.NewReader(head), int64(len(head))) == bundle.FormatDB {
			return false, &bundle.InputError{Path: p, What: "an etcd database, packed or from a stream", Hint: "its pages are not read in order: write it to a file and verify that"}
		}
		r = b
	}
	if err != nil {
		v = archive.NewChecker().Finish(err, 0)
	} else {
		v = archive.Verify(r, archive.Limits{})
	}
	show.done()
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	if v.Header == nil && v.State == archive.Altered {
		return false, &bundle.InputError{Path: p, What: "not a coldplane bundle: " + v.Detail(), Hint: "only bundles of coldplane collect carry what is needed to check them"}
	}
	return printVerification(e, p, v), nil
}

// printVerification prints what checking a bundle found, and reports whether it is intact.
func printVerification(e *env, p string, v *archive.Verification) bool {
	fmt.Fprintf(e.out, "%s: %s\n", visible(p), v.State)
	if h := v.Header; h != nil {
		fmt.Fprintf(e.out, "  node         %s, collected %s\n", visible(h.Node), bundle.FormatTime(h.CollectedAt))
	}
	if m := v.Manifest; m != nil {
		fmt.Fprintf(e.out, "  status       %s, %d entries, %s\n", m.Status, m.Totals.Entries, bundle.FormatBytes(m.Totals.Bytes))
	}
	if v.Fingerprint != "" {
		fmt.Fprintf(e.out, "  fingerprint  %s\n", v.Fingerprint)
	}
	for _, x := range v.Problems {
		fmt.Fprintf(e.out, "  problem      %s\n", visible(x))
	}
	if v.Dropped > 0 {
		fmt.Fprintf(e.out, "  problem      %d more\n", v.Dropped)
	}
	return v.State == archive.Intact
}

// openInput opens a regular file.
func openInput(p string) (*os.File, int64, error) {
	fi, err := os.Stat(p)
	if err != nil {
		return nil, 0, &bundle.InputError{Path: p, What: pathError(err), Hint: "check the path"}
	}
	switch {
	case fi.IsDir():
		return nil, 0, &bundle.InputError{Path: p, What: "a directory", Hint: "name a bundle or a snapshot; the database of a data directory is its member/snap/db"}
	case !fi.Mode().IsRegular():
		return nil, 0, &bundle.InputError{Path: p, What: "not a regular file", Hint: "name a bundle or a snapshot"}
	case fi.Size() == 0:
		return nil, 0, &bundle.InputError{Path: p, What: "an empty file (0 bytes)", Hint: "there is nothing to read in it; give the original"}
	}
	f, err := os.Open(p)
	if err != nil {
		return nil, 0, &bundle.InputError{Path: p, What: pathError(err), Hint: "run as a user who may read it"}
	}
	return f, fi.Size(), nil
}

func pathError(err error) string {
	var pe *os.PathError
	if errors.As(err, &pe) {
		return pe.Err.Error()
	}
	return err.Error()
}
