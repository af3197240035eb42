package bench

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/largecluster"
)

// BenchmarkCluster analyzes a healthy cluster at Kubernetes' limits, and a tenth of it.
func BenchmarkCluster(t *testing.B) {
	const nodes = 5000
	bin := clitest.Program(t)
	analyze := func(input string) []string { return []string{bin, "analyze", "--fail-on", "none", input} }
	text := func(input string) string {
		out, err := exec.Command(bin, analyze(input)[1:]...).Output()
		if err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return string(out)
	}
	varying := regexp.MustCompile(`\s+coldplane logs \S+|\d+ checks passed`) // more checks apply to a larger cluster
	findingsAndGaps := func(report string) string {
		_, rest, _ := strings.Cut(report, "\nFindings\n")
		findings, counts, _ := strings.Cut(rest, "\n\n")
		return findings + "\n" + varying.ReplaceAllString(counts, "")
	}
	want := findingsAndGaps(text(filepath.Join("../../..", largecluster.Base)))
	var sizes []*peer
	for _, n := range []int{nodes / 10, nodes} {
		input := largeCluster(t, largecluster.Options{Nodes: n})
		if got := text(input); !strings.HasPrefix(got, "OK") || findingsAndGaps(got) != want {
			t.Errorf("%d Nodes:\n%s\nwant OK, and as in the small cluster:\n%s", n, got, want)
		}
		sizes = append(sizes, &peer{name: fmt.Sprintf("%d Nodes, %d pods", n, 30*n), args: analyze(input)})
	}
	timeInTurn(t, "coldplane analyze", sizes)
	t.Logf("ratio of CPU times: %.1f", median(sizes[1].cpu).Seconds()/median(sizes[0].cpu).Seconds())
	if got := text(largeCluster(t, largecluster.Options{Nodes: nodes, StuckPod: true})); !strings.Contains(got, "ADM202") {
		t.Errorf("the last pod is stuck:\n%s", got)
	}
}

// largeCluster returns the path of a generated bundle.
func largeCluster(t *testing.B, o largecluster.Options) string {
	name := filepath.Join(t.TempDir(), "cp1.tar.zst")
	if err := largecluster.Write(name, filepath.Join("../../..", largecluster.Base), o); err != nil {
		t.Fatal(err)
	}
	return name
}
