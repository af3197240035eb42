package cli

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"syscall"

	"coldplane/bundle"
)

// Exit codes, the same for every format.
const (
	exitOK          = 0   // nothing at or above --fail-on
	exitFindings    = 1   // findings at or above it
	exitUsage       = 2   // the command line is wrong, or an input is nothing we know
	exitIncomplete  = 3   // evidence damaged or incomplete, only with --strict
	exitFailure     = 4   // the tool failed
	exitInterrupted = 130 // a signal
)

const exitHelp = `Exit codes:
  0    no findings at or above --fail-on (default high)
  1    findings at or above --fail-on
  2    invalid usage, or an input is missing or not recognized (the other inputs
       are still analyzed, and exit code 1 takes precedence)
  3    with --strict: the input is damaged or incomplete
  4    coldplane failed
  130  interrupted`

const gateHelp = `

With --gate, the exit code is 0 for READY, 1 for BLOCKED and 3 for INCOMPLETE.
Other findings then count only if --fail-on is given.`

// A usageError means the command line is wrong; hint says what to try.
type usageError struct {
	msg, hint string
}

func (e *usageError) Error() string { return e.msg }

func usagef(hint, format string, args ...any) error {
	return &usageError{fmt.Sprintf(format, args...), hint}
}

// An exitError ends the command with a code and no message: the result was
// printed already.
type exitError int

func (e exitError) Error() string { return fmt.Sprintf("exit %d", int(e)) }

// A damagedError means that the evidence is of a known kind and too damaged for an
// answer.
type damagedError struct{ msg, hint string }

func (e *damagedError) Error() string { return e.msg }

// finish prints an error as one line, with a hint below it, and returns the
// exit code.
func finish(e *env, err error) int {
	if err == nil {
		return exitOK
	}
	var code exitError
	if errors.As(err, &code) {
		return int(code)
	}
	if errors.Is(err, context.Canceled) {
		fmt.Fprintln(e.err, "coldplane: interrupted")
		return exitInterrupted
	}
	line := func(s string) string { return strings.ReplaceAll(visible(s), "\n", " ") }
	var ue *usageError
	var ie *bundle.InputError
	var de *damagedError
	var se *sidesError
	switch {
	case errors.As(err, &se):
		fmt.Fprintf(e.err, "coldplane: error: %s\n", line(se.Error()))
		se.writeSides(e.err, e)
		return exitUsage
	case errors.As(err, &ue):
		fmt.Fprintf(e.err, "coldplane: error: %s\n", line(ue.msg))
		if ue.hint != "" {
			fmt.Fprintf(e.err, "coldplane: %s\n", line(ue.hint))
		}
		return exitUsage
	case errors.As(err, &ie):
		fmt.Fprintf(e.err, "coldplane: error: %s\ncoldplane: %s\n", line(ie.Error()), line(ie.Hint))
		return exitUsage
	case errors.As(err, &de):
		fmt.Fprintf(e.err, "coldplane: error: %s\ncoldplane: %s\n", line(de.msg), line(de.hint))
		return exitIncomplete
	}
	fmt.Fprintf(e.err, "coldplane: error: %s\n", line(err.Error()))
	if errors.Is(err, syscall.EFBIG) {
		fmt.Fprintln(e.err, "coldplane: the file size limit was reached. Raise it with --limit file=SIZE")
	}
	return exitFailure
}
