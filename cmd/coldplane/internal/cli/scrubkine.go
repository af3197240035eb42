package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"math"
	"os"

	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/kine"
)

// scrubKine writes a scrubbed copy of the SQLite database src, whose name is in.
func scrubKine(ctx context.Context, e *env, g *globals, level redact.Level, src io.ReaderAt, in, out string) error {
	var wal io.ReaderAt
	if _, err := os.Stat(in + kine.WALSuffix); !errors.Is(err, fs.ErrNotExist) {
		if sameFile(in+kine.WALSuffix, out) {
			return usagef("choose another name for the copy", "output %s would overwrite the input", out)
		}
		f, _, err := openInput(in + kine.WALSuffix)
		if err != nil {
			return err
		}
		defer f.Close()
		wal = f
	}
	dir := ""
	if out != "-" {
		dir = dirOf(out)
	}
	c, err := kine.Open(ctx, dir, src, wal)
	if err != nil {
		return kineError(in, err)
	}
	defer c.Close()
	scrubbed, err := c.Scrub(ctx, dir, redact.NewValues(level, nil).ScrubRow)
	if err != nil {
		return kineError(in, err)
	}
	defer os.Remove(scrubbed.Name()) // on Windows it still has a name
	defer scrubbed.Close()
	if err := publish(e, out, ctxReader{ctx, io.NewSectionReader(scrubbed, 0, math.MaxInt64)}); err != nil {
		return err
	}
	if !g.quiet {
		fmt.Fprintf(e.err, "coldplane: %s, up to revision %d\n", counted(c.Info.Rows, "row"), c.Info.Revision)
		if c.Info.WALDamage != "" {
			e.warn(c.Info.WALDamage)
		}
	}
	return nil
}

func kineError(in string, err error) error {
	switch {
	case errors.Is(err, kine.ErrNotKine):
		return &bundle.InputError{Path: in, What: "a SQLite database without kine's table", Hint: "use the state.db of k3s or k0s"}
	case errors.Is(err, kine.ErrDamaged):
		return &damagedError{in + ": " + err.Error(), "sqlite3's .recover command may save part of a copy"}
	}
	return fmt.Errorf("%s: %w", in, err)
}

// publish writes r to stdout, or to a file that gets its name when it is complete.
func publish(e *env, out string, r io.Reader) (err error) {
	if out == "-" {
		_, err = io.Copy(e.out, r)
		return err
	}
	f, err := createData(out)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, f.Remove()) }()
	if _, err = io.Copy(f, r); err == nil {
		_, err = f.Publish(false)
	}
	return err
}
