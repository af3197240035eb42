package main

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
)

func timeAnalysis(b *testing.B, args ...string) time.Duration {
	c := exec.Command(program(b), append([]string{"analyze", "--fail-on", "none"}, args...)...)
	start := time.Now()
	if err := c.Run(); err != nil {
		b.Fatal(err)
	}
	return time.Since(start)
}

// BenchmarkDigest reports the time of a digest as a ratio to the default report. The budget is 1.2.
func BenchmarkDigest(b *testing.B) {
	var text, digest []time.Duration
	for b.Loop() {
		text, digest = append(text, timeAnalysis(b, "../../testdata/demo")), append(digest, timeAnalysis(b, "../../testdata/demo", "-o", "digest"))
	}
	b.ReportMetric(median(digest).Seconds()/median(text).Seconds(), "ratio")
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
		c := startMCP(b, db)
		b.ReportMetric(time.Since(start).Seconds(), "s/initialize")
		c.call("digest", "")
		b.ReportMetric(time.Since(start).Seconds(), "s/open")
		times := make([][]time.Duration, len(calls))
		for i := range 1000 {
			start, k := time.Now(), i%len(calls)
			if text, failed := c.call(calls[k][0], calls[k][1]); failed || strings.Contains(text, "No resources found") {
				b.Fatal(text)
			}
			if times[k] = append(times[k], time.Since(start)); i == 99 || i == 999 {
				b.ReportMetric(childMiB(b, c.server.Process.Pid), fmt.Sprintf("MiB-after-%d", i+1))
			}
		}
		b.ReportMetric(median(slices.Concat(times...)).Seconds()/analysis.Seconds(), "ratio")
		for k, call := range calls {
			b.Logf("%s: %.3f of an analysis of %s", call, median(times[k]).Seconds()/analysis.Seconds(), analysis)
		}
	}
}

// childMiB is the resident memory of the sandboxed process.
func childMiB(b *testing.B, parent int) float64 {
	all, err := procfs.AllProcs()
	for _, p := range all {
		if stat, err := p.Stat(); err == nil && stat.PPID == parent {
			return float64(stat.ResidentMemory() >> 20)
		}
	}
	b.Fatal("no sandboxed process", err)
	return 0
}
