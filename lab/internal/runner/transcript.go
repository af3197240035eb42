package runner

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"time"
)

// A transcript records what was run where, and what it printed.
type transcript struct {
	mu    sync.Mutex
	w     io.Writer
	start time.Time
}

func (t *transcript) heading(format string, args ...any) {
	t.mu.Lock()
	defer t.mu.Unlock()
	fmt.Fprintf(t.w, "\n== %.0fs: %s\n", time.Since(t.start).Seconds(), fmt.Sprintf(format, args...))
}

func (t *transcript) command(node, lines, output string) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for line := range strings.Lines(strings.TrimSpace(lines) + "\n") {
		fmt.Fprintf(t.w, "%s# %s", node, line)
	}
	if output = strings.TrimRight(output, "\n"); output != "" {
		fmt.Fprintln(t.w, output)
	}
}
