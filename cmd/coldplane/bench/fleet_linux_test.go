package bench

import (
	"fmt"
	"os"
	"strings"
	"syscall"
	"testing"
	"text/tabwriter"
	"time"

	"coldplane/cmd/coldplane/internal/clitest"
)

// BenchmarkFleet analyzes generated fleets of two sizes.
func BenchmarkFleet(t *testing.B) {
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintln(w, "program\tclusters\trun\twall s\tms per cluster\tCPU s\tparent MiB\tlargest process MiB\t")
	for _, n := range []int{100, 1000} {
		source := clitest.GenerateFleet(t, n)
		for _, p := range contenders(t) {
			timeFleet(t, w, p, source, n)
		}
	}
	w.Flush()
	t.Log("\n" + b.String())
}

// timeFleet prints a row for the first analysis of n clusters, and one for a run with nothing to do.
func timeFleet(t *testing.B, w *tabwriter.Writer, p contender, source string, n int) {
	dest := t.TempDir()
	for _, run := range []string{"first", "again"} {
		c := clitest.Fleet(t, source, dest, "--exit-zero")
		c.Path, c.Args[0] = p.bin, p.bin
		begin := time.Now()
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		parent := peakUntilExit(c.Process.Pid)
		wall := time.Since(begin)
		if err := c.Wait(); err != nil {
			t.Fatal(err)
		}
		if records, _ := os.ReadDir(dest); len(records) != n {
			t.Fatalf("%d records of %d clusters", len(records), n)
		}
		fmt.Fprintf(w, "%s\t%d\t%s\t%.2f\t%.1f\t%.2f\t%d\t%d\t\n", p.name, n, run, wall.Seconds(), wall.Seconds()*1000/float64(n),
			(c.ProcessState.UserTime() + c.ProcessState.SystemTime()).Seconds(), parent>>10, c.ProcessState.SysUsage().(*syscall.Rusage).Maxrss>>10)
	}
}

// peakUntilExit follows a process's own peak memory in KiB, which rusage does not
// tell from that of its children.
func peakUntilExit(pid int) (peak int64) {
	for ; ; time.Sleep(10 * time.Millisecond) {
		status, _ := os.ReadFile(fmt.Sprintf("/proc/%d/status", pid))
		_, value, alive := strings.Cut(string(status), "VmHWM:")
		if !alive {
			return peak
		}
		_, _ = fmt.Sscan(value, &peak) // the kernel writes a number
	}
}
