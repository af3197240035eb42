// Package cli has the commands of coldplane, one file for each.
package cli

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/signal"
	"syscall"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"

	"coldplane/cmd/coldplane/confine"
)

// An env is everything a command takes from the process it runs in.
type env struct {
	in       io.Reader
	out, err io.Writer
	now      func() time.Time
	getenv   func(string) string
	outTTY   bool // stdout is a terminal
	errTTY   bool
	width    int // columns of stdout; 0 when not a terminal
	height   int // lines of it
	root     bool
	args     []string // the command line
	alone    bool     // the command has the process to itself, so it may tune the garbage collector
	plugin   bool     // started as kubectl coldplane

	// child is set in a confined child; spawn starts one and is nil where commands
	// run in this process.
	child *child
	spawn func(ctx context.Context, scratchIn string, cpu time.Duration) (confine.End, bool)

	atExit func() // set by a command; called when it, or its child, has ended in any way
}

// warn prints a line that is no error.
func (e *env) warn(s string) { fmt.Fprintf(e.err, "coldplane: warning: %s\n", s) }

// A Console stands in for the process of a command that runs without one, and so without its sandbox.
type Console struct {
	In            io.Reader
	Out, Err      io.Writer
	Now           func() time.Time
	Getenv        func(string) string
	ErrTTY        bool
	Width, Height int // of the terminal; 0 without one
}

// Run executes a command line in this process, and returns its exit code.
func Run(ctx context.Context, c Console, args []string) int {
	return run(ctx, &env{in: c.In, out: c.Out, err: c.Err, now: c.Now, getenv: c.Getenv, errTTY: c.ErrTTY, width: c.Width, height: c.Height}, args)
}

// Commands returns the tree of commands and flags.
func Commands() *cobra.Command {
	return newRoot(&env{out: io.Discard, err: io.Discard, getenv: os.Getenv})
}

// Main runs the command line of the process, and exits. It takes what the build has stamped into the program.
func Main(builtVersion, builtStamp string) {
	version, stamp = builtVersion, builtStamp
	ends := []os.Signal{os.Interrupt, syscall.SIGTERM}
	if !signal.Ignored(syscall.SIGHUP) { // nohup
		ends = append(ends, syscall.SIGHUP)
	}
	ctx, stop := signal.NotifyContext(context.Background(), ends...)
	e := &env{
		in: os.Stdin, out: os.Stdout, err: os.Stderr, now: time.Now, getenv: os.Getenv, alone: true,
		outTTY: term.IsTerminal(int(os.Stdout.Fd())), errTTY: term.IsTerminal(int(os.Stderr.Fd())),
	}
	if e.outTTY {
		if w, h, err := term.GetSize(int(os.Stdout.Fd())); err == nil {
			e.width, e.height = w, h
		}
	}
	e.root = os.Geteuid() == 0
	var args []string
	if e.child, args = childArgs(os.Args[1:]); e.child != nil {
		e.err = confine.NoteCrash(e.child.scratch)
	} else {
		e.spawn = func(ctx context.Context, scratchIn string, cpu time.Duration) (confine.End, bool) {
			return confine.Spawn(ctx, args, scratchIn, cpu)
		}
	}
	e.plugin, args = kubectlPlugin(os.Args[0], args)
	code := run(ctx, e, args)
	stop()
	if e.child != nil {
		code = confine.Exit(code)
	}
	os.Exit(code)
}
