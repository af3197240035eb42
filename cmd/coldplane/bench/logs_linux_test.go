package bench

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/archive"
	"coldplane/bundle/bundletest"
	"coldplane/cmd/coldplane/internal/clitest"
)

// BenchmarkLogs runs `logs` beside zstd and grep.
func BenchmarkLogs(t *testing.B) {
	const mib = 512
	dir, bin, input := t.TempDir(), clitest.Program(t), logBundle(t, mib)
	// grep stops at the first match if it writes to /dev/null.
	shell := func(name, line string) *peer {
		return &peer{name: name, args: []string{"sh", "-c", line + ` >"$3" && test -s "$3"`, bin, input, "elected leader", filepath.Join(dir, "out")}}
	}
	timePeers(t, input,
		shell("zstd -dc | grep -F", `zstd -dc "$1" | grep -aF "$2"`),
		shell("coldplane logs --grep", `"$0" logs -q "$1" --grep "$2"`),
		shell("coldplane logs --errors", `"$0" logs -q "$1" --errors`))
}

// logBundle returns a bundle with the logs of an outage.
func logBundle(t *testing.B, mib int) string {
	name := filepath.Join(inputDir(t), fmt.Sprintf("logs-%d.tar.zst", mib))
	if _, err := os.Stat(name); err != nil {
		writeLogBundle(t, name, mib<<20)
	}
	return name
}

// writeLogBundle writes a bundle with a day of logs. Their lines are drawn from those of the demo's
// incident, with new times and IDs. Containers' logs are rotated at 10 MiB, as the kubelet does.
func writeLogBundle(t *testing.B, name string, size int) {
	const rotateAt = 10 << 20
	real := bundletest.Members(t, "../../../testdata/demo/cp1.tar.zst", func(name string) bool { return path.Ext(name) == ".log" })
	total := 0
	for _, b := range real {
		total += len(b)
	}
	f, err := os.Create(name)
	if err != nil {
		t.Fatal(err)
	}
	w, err := archive.NewWriter(f, archive.Header{}, archive.Options{})
	if err != nil {
		t.Fatal(err)
	}
	random := rand.New(rand.NewPCG(1, 2))
	for _, log := range slices.Sorted(maps.Keys(real)) {
		lines, share := samplesOf(real[log]), len(real[log])*size/total
		var b []byte
		for done := 0; done+len(b) < share; {
			at := time.Date(2026, 5, 12, 0, 0, 0, 0, time.UTC).Add(24*time.Hour/time.Duration(share)*time.Duration(done+len(b)) + time.Duration(random.IntN(1000)))
			if b = lines[random.IntN(len(lines))].appendAt(b, at, random); len(b) >= rotateAt && strings.Contains(log, "/pods/") {
				err = cmp.Or(err, w.AddBytes(archive.Entry{Path: log + at.Format(".20060102-150405")}, b))
				done, b = done+len(b), b[:0]
			}
		}
		err = cmp.Or(err, w.AddBytes(archive.Entry{Path: log}, b))
	}
	_, closed := w.Close(w.Status(), archive.Clock{})
	if err := errors.Join(err, closed, f.Close()); err != nil {
		t.Fatal(err)
	}
}

// A sampleLine is a real line, and where it has times and IDs.
type sampleLine struct {
	text    []byte
	varying [][]int
}

func samplesOf(log []byte) (lines []sampleLine) {
	varying := regexp.MustCompile(`\d{4}-\d\d-\d\dT[\d:.]{8,18}|\d{4} \d\d:[\d:.]{12}|\b[0-9a-f]{64}\b`)
	for line := range bytes.Lines(log) {
		lines = append(lines, sampleLine{line, varying.FindAllIndex(line, -1)})
	}
	return lines
}

func (l sampleLine) appendAt(b []byte, at time.Time, random *rand.Rand) []byte {
	b = append(b, l.text...)
	for _, m := range l.varying {
		switch part := b[len(b)-len(l.text):][m[0]:m[1]]; part[4] {
		case '-':
			copy(part, at.Format("2006-01-02T15:04:05.000000000"))
		case ' ':
			copy(part, at.Format("0102 15:04:05.000000"))
		default:
			copy(part, fmt.Sprintf("%016x", random.Uint64()))
		}
	}
	return b
}
