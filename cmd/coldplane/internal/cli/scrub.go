package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"runtime"

	"github.com/spf13/cobra"

	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/kine"
)

type scrubFlags struct{ level, out string }

func newScrub(e *env, g *globals) *cobra.Command {
	f := &scrubFlags{}
	c := &cobra.Command{
		Use:   "scrub DB OUT",
		Short: "Copy an etcd database with its values overwritten, for sharing",
		Long: `Write a copy of a snapshot or database file with its values overwritten. The copy
has the same size, pages, keys, revisions and value lengths, so its space usage,
history and structure can still be analyzed. Unreachable pages, which can contain
deleted Secrets, are zeroed. The original is never modified or locked. Do not use
the database file of a running etcd.

  --level values     (default) keep only the fields that are known to be safe
  --level secrets    overwrite only Secrets, ciphertext and password hashes; keep
                     ConfigMaps, environment variables and annotations
  --level structure  keep only each object's type, name, namespace, UID and times

Every level overwrites the /bootstrap/ value of k3s and RKE2, and the token hash
in its key. The state.db of k3s or k0s (kine on SQLite) is read together with its
-wal file and written as a new database with the same rows.

Names, labels, lengths and times are kept and may be sensitive. A scrubbed copy
cannot be restored.

Exit codes:
  0    success
  2    invalid usage, or the file is not a database
  3    the database is too damaged to copy
  4    coldplane failed (no output is written)
  130  interrupted (no output is written)`,
		Example: `  coldplane scrub snapshot.db shared.db
  coldplane scrub snapshot.db - | ssh host 'cat > shared.db'`,
		Args: cobra.RangeArgs(1, 2),
		RunE: func(c *cobra.Command, args []string) error {
			out := f.out
			switch {
			case len(args) == 2 && out == "":
				out = args[1]
			case len(args) == 2 || out == "":
				return usagef("usage: coldplane scrub DB OUT", "specify exactly one output")
			}
			return runScrub(c.Context(), e, g, f, args[0], out)
		},
	}
	c.Flags().StringVar(&f.level, "level", string(redact.LevelValues), "what to overwrite: secrets, values, structure")
	c.Flags().StringVarP(&f.out, "output", "o", "", "output file, instead of the second argument (- for stdout)")
	c.Flags().SetNormalizeFunc(outIsOutput)
	return c
}

// parseLevel parses --level and normalizes its text.
func parseLevel(s *string) (redact.Level, error) {
	err := choose("--level", s, string(redact.LevelSecrets), string(redact.LevelValues), string(redact.LevelStructure))
	return redact.Level(*s), err
}

func runScrub(ctx context.Context, e *env, g *globals, f *scrubFlags, in, out string) error {
	level, err := parseLevel(&f.level)
	if err != nil {
		return err
	}
	src, size, err := openInput(in)
	if err != nil {
		return err
	}
	defer src.Close()
	sqlite := kine.IsSQLite(src)
	if !sqlite && bundle.Sniff(src, size) != bundle.FormatDB {
		return &bundle.InputError{Path: in, What: "not an etcd database", Hint: "use a snapshot or a copy of member/snap/db. Bundles are already scrubbed by collect"}
	}
	if out != "-" && sameFile(in, out) {
		return usagef("choose another name for the copy", "output %s would overwrite the input", out)
	}
	if sqlite {
		return scrubKine(ctx, e, g, level, src, in, out)
	}
	o := redact.StoreOptions{Level: level, Workers: min(2, runtime.GOMAXPROCS(0))}
	var res redact.StoreResult
	if out == "-" {
		res, err = scrubStdout(ctx, e, src, size, o)
	} else {
		res, err = scrubFile(ctx, src, size, out, o)
	}
	if err != nil {
		if ctx.Err() != nil {
			return ctx.Err()
		}
		if errors.Is(err, redact.ErrNoPages) {
			return &damagedError{in + ": " + err.Error(), "run coldplane verify to see the damage"}
		}
		return fmt.Errorf("%s: %w", in, err)
	}
	if !g.quiet {
		fmt.Fprintf(e.err, "coldplane: %s\n", res.Describe())
		if res.Trailer == redact.WrongTrailer {
			fmt.Fprintf(e.err, "coldplane: the SHA-256 of %s does not match its content\n", visible(in))
		}
	}
	return nil
}

// scrubFile writes OUT.partial and renames it when it is whole.
func scrubFile(ctx context.Context, src io.ReaderAt, size int64, out string, o redact.StoreOptions) (res redact.StoreResult, err error) {
	f, err := createData(out)
	if err != nil {
		return res, err
	}
	defer func() { err = errors.Join(err, f.Remove()) }()
	if err := f.Truncate(size); err != nil {
		return res, err
	}
	if res, err = redact.Store(ctx, src, size, f, o); err != nil {
		return res, err
	}
	_, err = f.Publish(false)
	return res, err
}

// scrubStdout goes through an unlinked file: the copy is not written in order.
func scrubStdout(ctx context.Context, e *env, src io.ReaderAt, size int64, o redact.StoreOptions) (res redact.StoreResult, err error) {
	f, err := os.CreateTemp("", "coldplane-scrub-*")
	if err != nil {
		return res, err
	}
	defer f.Close()
	if err := os.Remove(f.Name()); err != nil {
		return res, fmt.Errorf("%s: %w", filepath.Base(f.Name()), err)
	}
	if err := f.Truncate(size); err != nil {
		return res, err
	}
	if res, err = redact.Store(ctx, src, size, f, o); err != nil {
		return res, err
	}
	_, err = io.Copy(e.out, ctxReader{ctx, io.NewSectionReader(f, 0, size)})
	return res, err
}
