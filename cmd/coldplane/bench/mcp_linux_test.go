package bench

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"coldplane/analyze/etcdstore/storetest"
	"coldplane/cmd/coldplane/internal/clitest"
)

func timeAnalysis(b *testing.B, args ...string) time.Duration {
	c := exec.Command(clitest.Program(b), append([]string{"analyze", "--fail-on", "none"}, args...)...)
	start := time.Now()
	if err := c.Run(); err != nil {
		b.Fatal(err)
	}
	return time.Since(start)
}

// BenchmarkMCP makes 1,000 calls about a raw database of 250 MiB. The budget of the median call is 0.2 of an analysis.
func BenchmarkMCP(b *testing.B) {
	db := filepath.Join(b.TempDir(), "snapshot.db")
	if err := storetest.Write(db, validSpec(250)); err != nil {
		b.Fatal(err)
	}
	calls := [][2]string{{"digest"}, {"findings"}, {"timeline"}, {"etcd"}, {"objects", `"type":"pods","namespace":"app-1"`}, {"objects", `"type":"configmaps","namespace":"app-2","output":"yaml"`}}
	for b.Loop() {
		analysis := median([]time.Duration{timeAnalysis(b, db), timeAnalysis(b, db), timeAnalysis(b, db)})
		start := time.Now()
		c := clitest.StartMCP(b, db)
		b.ReportMetric(time.Since(start).Seconds(), "s/initialize")
		c.Call("digest", "")
		b.ReportMetric(time.Since(start).Seconds(), "s/open")
		times := make([][]time.Duration, len(calls))
		for i := range 1000 {
			start, k := time.Now(), i%len(calls)
			if text, failed := c.Call(calls[k][0], calls[k][1]); failed || strings.Contains(text, "No resources found") {
				b.Fatal(text)
			}
			if times[k] = append(times[k], time.Since(start)); i == 99 || i == 999 {
				b.ReportMetric(float64(sandboxed(b, c.Server.Process.Pid).VmRSS>>20), fmt.Sprintf("MiB-after-%d", i+1))
			}
		}
		b.ReportMetric(median(slices.Concat(times...)).Seconds()/analysis.Seconds(), "ratio")
		for k, call := range calls {
			b.Logf("%s: %.3f of an analysis of %s", call, median(times[k]).Seconds()/analysis.Seconds(), analysis)
		}
	}
}

// sandboxed returns the status of the process that does the work.
func sandboxed(b *testing.B, parent int) procfs.ProcStatus {
	all, err := procfs.AllProcs()
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && stat.PPID == parent {
			if status, err := p.NewStatus(); err == nil {
				return status
			}
		}
	}
	b.Fatal("no sandboxed process", err)
	return procfs.ProcStatus{}
}
