package e2e

import (
	"fmt"
	"path/filepath"
	"runtime"
	"strings"
	"testing"

	"github.com/prometheus/procfs"

	"coldplane/analyze/analyzetest"
	"coldplane/internal/tools/testenv"
)

// cost counts the bytes that this process reads, and its allocations, while it runs a command. No other test may run beside it.
func cost(t *testing.T, args ...string) (read, allocations float64) {
	count := func() (float64, float64) {
		self, _ := procfs.Self() // IO fails then
		stat, err := self.IO()
		if err != nil {
			testenv.Missing(t, "the kernel does not count reads: %v", err)
		}
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		return float64(stat.RChar), float64(memory.Mallocs)
	}
	readBefore, allocatedBefore := count()
	if code, _, errs := command(t, args...); code > exitFindings {
		t.Fatalf("%v: exit %d: %s", args, code, errs)
	}
	read, allocations = count()
	return read - readBefore, allocations - allocatedBefore
}

// The guards of speed compare two sizes of an input, so that they count only what grows with it.
// Decoding an object or parsing a line takes more allocations than they allow.
func TestCostOfEachItem(t *testing.T) {
	const few, many = 10_000, 30_000
	database := func(n int) string {
		return snapshotFile(t, fmt.Sprintf("%sobject count=%d\n{apiVersion: v1, kind: ConfigMap, metadata: {name: 'm-#####', namespace: shop}, data: {a: %s}}\nend\n", smallCluster, n, strings.Repeat("a", 700)))
	}
	log := func(n int) string {
		var text []byte
		for i := range n {
			text = fmt.Appendf(text, "E0512 09:00:00.%06d       1 reflector.go:1] \"Failed to watch\" err=\"dial tcp 10.0.0.1:6443: connect: connection refused\" attempt=%[1]d\n", i)
		}
		return analyzetest.Write(t, map[string][]byte{"kubelet.log": text}) + "/kubelet.log"
	}
	databases, logs := [2]string{database(few), database(many)}, [2]string{log(few), log(many)}
	for _, c := range []struct {
		command             string
		inputs              [2]string
		passes, allocations float64
	}{
		{"analyze", databases, 3.2, 0.5},
		{"etcd top", databases, 3.2, 0.5},
		{"analyze", logs, 3.2, 1.5},
		{"logs --grep elected", logs, 2.2, 0.5},
		{"logs --errors", logs, 2.2, 0.5},
	} {
		var read, allocations [2]float64
		for _, i := range []int{0, 0, 1} { // the first run builds tables
			read[i], allocations[i] = cost(t, append(strings.Fields(c.command), c.inputs[i])...)
		}
		passes := (read[1] - read[0]) / float64(len(readFile(t, c.inputs[1]))-len(readFile(t, c.inputs[0])))
		if each := (allocations[1] - allocations[0]) / (many - few); passes > c.passes || each > c.allocations {
			t.Errorf("%s reads %s %.2f times, with %.2f allocations for each item; the limits are %g and %g", c.command, filepath.Base(c.inputs[0]), passes, each, c.passes, c.allocations)
		}
	}
}
