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
	"slices"

	"filippo.io/age"
	"github.com/spf13/cobra"

	"coldplane/bundle"
	"coldplane/bundle/archive"
)

const verifyExitHelp = `Exit codes:
  0    intact or unsealed
  2    invalid usage, or the file is not a bundle or a snapshot
  3    incomplete, altered or ambiguous
  4    coldplane failed
  130  interrupted`

func newVerify(e *env, g *globals) *cobra.Command {
	var identity, cluster []string
	var jobs int
	c := &cobra.Command{
		Use:   "verify BUNDLE|SNAPSHOT...",
		Short: "Check the integrity of a bundle or an etcd snapshot",
		Long: `Check a bundle against its manifest, or a snapshot against the SHA-256 that etcdctl
appended to it. For a snapshot, also check every page and record, and show whether
and how it can be restored. The result is one of:

  intact      the file is complete and unchanged
  incomplete  the file is truncated, or the collection was interrupted
  ambiguous   the file has a duplicate entry or trailing data, so other tools may
              read it differently
  altered     the content differs from what was written
  unsealed    a copy of member/snap/db with valid pages and no SHA-256

Use - to read a bundle from stdin. To confirm that a bundle was not replaced,
compare its fingerprint with the one that collect printed.

` + verifyExitHelp,
		Example: `  coldplane verify cp1.tar.zst
  coldplane verify /var/backups/etcd.db --cluster cp1.tar.zst,cp2.tar.zst,cp3.tar.zst
  coldplane verify --identity key.txt cp1.tar.zst.age
  ssh cp1 coldplane collect -o - | tee cp1.tar.zst | coldplane verify -`,
		Args: cobra.MinimumNArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			if jobs < 0 {
				return usagef("use 1 or more, or omit the flag", "invalid --jobs %d: must not be negative", jobs)
			}
			ids, err := identities(identity)
			if err != nil {
				return err
			}
			if len(cluster) > 0 && len(args) > 1 {
				return usagef("give one snapshot, and separate the bundles with commas", "--cluster takes one snapshot, and %d files are given", len(args))
			}
			e.enter(g, slices.Concat(args, cluster))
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
			if worst == nil && len(cluster) > 0 {
				return printRollBack(c.Context(), e, g, args[0], cluster, &source{ids: ids})
			}
			return worst
		},
	}
	identityFlag(c, &identity)
	c.Flags().StringSliceVar(&cluster, "cluster", nil, "bundles of all nodes of a cluster: also print the steps that replace its data with the snapshot")
	c.Flags().IntVar(&jobs, "jobs", 0, "number of parallel workers for a snapshot (default: number of CPUs)")
	return c
}

func identityFlag(c *cobra.Command, v *[]string) {
	c.Flags().StringArrayVar(v, "identity", nil, "age identity file or SSH private key to decrypt bundles (repeatable)")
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
			return nil, usagef("use an age identity file (age-keygen) or an SSH private key without a passphrase", "--identity %s: %s", p, err.Error())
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
		return usagef("pass the key with --identity FILE", "%s: encrypted with age", p)
	case errors.As(err, &other):
		return usagef("use the private key of one of the bundle's recipients", "%s: encrypted with age for a different identity", p)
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
		return false, &bundle.InputError{Path: p, What: "neither a bundle nor an etcd snapshot", Hint: "a bundle is a .tar.zst, .tar.gz or .tar file, optionally encrypted (.age)"}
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
			return false, &bundle.InputError{Path: p, What: "an etcd database cannot be verified from a stream", Hint: "write it to a file and verify the file"}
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
		return false, &bundle.InputError{Path: p, What: "not a coldplane bundle: " + v.Detail(), Hint: "only bundles from coldplane collect have checksums to verify"}
	}
	return printVerification(e, p, v), nil
}

// printVerification prints what checking a bundle found, and reports whether it is intact.
func printVerification(e *env, p string, v *archive.Verification) bool {
	fmt.Fprintf(e.out, "%s: %s\n", visible(p), v.State)
	if h := v.Header; h != nil {
		fmt.Fprintf(e.out, "  node         %s, collected %s\n", visible(h.Node), bundle.FormatTime(h.CollectedAt))
		if h.CaseID != "" {
			fmt.Fprintf(e.out, "  case         %s\n", visible(h.CaseID))
		}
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
		return nil, 0, &bundle.InputError{Path: p, What: "is a directory", Hint: "use a bundle or a snapshot. In an etcd data directory, the database is member/snap/db"}
	case !fi.Mode().IsRegular():
		return nil, 0, &bundle.InputError{Path: p, What: "not a regular file", Hint: "use a bundle or a snapshot"}
	case fi.Size() == 0:
		return nil, 0, &bundle.InputError{Path: p, What: "the file is empty (0 bytes)", Hint: "copy the original again"}
	}
	f, err := os.Open(p)
	if err != nil {
		return nil, 0, &bundle.InputError{Path: p, What: pathError(err), Hint: "run as a user with permission to read it"}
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
