package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"
)

// An Analysis is how analyze ended for one cluster.
type Analysis struct {
	Report   []byte // nil if it wrote none
	Error    string // why it wrote none
	ExitCode int
}

// An Analyzer analyzes the file or folder input in dir. It may write in scratch.
// An error ends the run.
type Analyzer func(ctx context.Context, dir, input, scratch string) (Analysis, error)

// stopTimeout is how long analyze may take to end its own child when told to stop.
const stopTimeout = 15 * time.Second

// Command is an Analyzer that runs exe analyze, which confines itself. It runs
// in dir, so that a report does not depend on where the input was fetched to.
// Paths in exe and flags must therefore be absolute.
func Command(exe string, flags []string) Analyzer {
	return func(ctx context.Context, dir, input, scratch string) (Analysis, error) {
		out := filepath.Join(scratch, "report.json")
		c := exec.CommandContext(ctx, exe, slices.Concat([]string{"analyze", "--quiet", "--output=json", "--out=" + out}, flags, []string{"--", input})...)
		var stderr strings.Builder
		c.Dir, c.Stderr = dir, &stderr
		c.Env = append(withoutCredentials(os.Environ()), "TMPDIR="+scratch)
		c.WaitDelay = stopTimeout
		c.Cancel = func() error {
			if c.Process.Signal(syscall.SIGTERM) != nil { // Windows has no signals
				return c.Process.Kill()
			}
			return nil
		}
		ended := c.Run()
		if c.ProcessState == nil || ctx.Err() != nil {
			return Analysis{}, cmp.Or(ctx.Err(), ended)
		}
		a := Analysis{ExitCode: c.ProcessState.ExitCode()}
		fi, err := os.Lstat(out)
		switch {
		case errors.Is(err, fs.ErrNotExist):
			a.Error = cmp.Or(oneLine(stderr.String()), "the analysis ended without a report: "+c.ProcessState.String())
			return a, nil
		case err == nil && (!fi.Mode().IsRegular() || fi.Size() > maxReportBytes):
			a.Error = fmt.Sprintf("the report is larger than %d MiB", maxReportBytes>>20)
			return a, nil
		}
		a.Report, err = os.ReadFile(out)
		return a, err
	}
}

// oneLine joins the first lines that analyze printed: the error and its hint.
func oneLine(stderr string) string {
	var parts []string
	for line := range strings.Lines(stderr) {
		line = strings.TrimPrefix(strings.TrimPrefix(line, "coldplane: "), "error: ")
		if line = strings.TrimSpace(line); line != "" && len(parts) < 2 {
			parts = append(parts, line)
		}
	}
	return strings.Join(parts, "; ")
}
