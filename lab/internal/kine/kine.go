// Package kine records the files of a real kine below a real kube-apiserver, and checks coldplane against them.
package kine

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"

	"coldplane/lab/internal/bare"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/programs"
)

// Name says which versions a record is of.
const Name = programs.KineVersion + "-" + programs.New

var (
	//go:embed record.sh
	record string
	//go:embed check.sh
	check string
)

// Record replaces dir with three states of one database: healthy, stalled and compacted.
func Record(ctx context.Context, dir string) error {
	kubernetes, err := programs.Install(ctx, programs.New)
	if err != nil {
		return err
	}
	kine, err := programs.Kine(ctx)
	if err != nil {
		return err
	}
	if err := errors.Join(os.RemoveAll(dir), os.MkdirAll(dir, 0o700)); err != nil {
		return err
	}
	_, err = bare.Run(ctx, dir, record, kubernetes, kine)
	return err
}

// Check prints a line for each check of a record.
func Check(ctx context.Context, w io.Writer, coldplane, dir string) error {
	out, err := bare.Run(ctx, dir, "coldplane() { "+command.Quote(coldplane)+` "$@"; }`+"\n"+check)
	fmt.Fprint(w, out)
	return err
}
