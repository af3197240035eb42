// Package bench times whole commands beside other tools and the last release. See make peers.
package bench

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"text/tabwriter"
	"time"

	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/internal/tools/testenv"
)

const (
	incident = "../../../testdata/incident"
	demo     = "../../../testdata/demo"
)

func TestMain(m *testing.M) { clitest.Main(m) }

// peerRounds is how often every program runs; in each round all take their turn.
const peerRounds = 5

// timePeers runs the peers in turn and prints their times as ratios to the first one's.
func timePeers(t *testing.B, db string, peers ...*peer) {
	st, err := os.Stat(db)
	if err != nil {
		t.Fatal(err)
	}
	input := fmt.Sprintf("input of %d MiB", st.Size()>>20)
	if st.IsDir() {
		input = st.Name()
	}
	timeInTurn(t, input, withRelease(t, peers))
}

// timeInTurn is timePeers without the last release.
func timeInTurn(t *testing.B, input string, peers []*peer) {
	for range peerRounds {
		for _, p := range peers {
			p.run(t)
		}
	}
	var b strings.Builder
	w := tabwriter.NewWriter(&b, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(w, "%s\twall s\tratio\tCPU s\tpeak MiB\t\n", input)
	for _, p := range peers {
		wall := median(p.wall).Seconds()
		fmt.Fprintf(w, "%s\t%.2f\t%.2f\t%.2f\t%d\t\n", p.name, wall, wall/median(peers[0].wall).Seconds(), median(p.cpu).Seconds(), p.rss>>10)
	}
	w.Flush()
	t.Logf("medians of %d rounds\n%s", peerRounds, b.String())
}

// A peer is one program and what its runs took.
type peer struct {
	name      string
	args      []string
	before    []string // prepares each run, and is not timed
	wall, cpu []time.Duration
	rss       int64 // KiB, the most of all runs
}

func (p *peer) run(t *testing.B) {
	t.Helper()
	if p.before != nil {
		if out, err := exec.Command(p.before[0], p.before[1:]...).CombinedOutput(); err != nil {
			t.Fatalf("before %s: %v: %s", p.name, err, out)
		}
	}
	// The peak of a child of this process would be at least this process's own. GNU time is small.
	usage := filepath.Join(t.TempDir(), "usage")
	c := exec.Command(testenv.Tool(t, "time"), append([]string{"-f", "%M", "-o", usage}, p.args...)...)
	begin := time.Now()
	if err := c.Run(); err != nil {
		t.Fatalf("%s: %v", p.name, err)
	}
	p.wall = append(p.wall, time.Since(begin))
	p.cpu = append(p.cpu, c.ProcessState.UserTime()+c.ProcessState.SystemTime())
	var peak int64
	if _, err := fmt.Sscan(string(clitest.ReadFile(t, usage)), &peak); err != nil {
		t.Fatal(err)
	}
	p.rss = max(p.rss, peak)
}

func median(d []time.Duration) time.Duration {
	d = slices.Sorted(slices.Values(d))
	return d[len(d)/2]
}
