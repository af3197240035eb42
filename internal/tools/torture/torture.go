// Package torture counts what becomes of bad inputs. Tests that feed coldplane
// damaged or hostile input note one Row per class of input; the command in
// torture/run runs them all and prints the rows as one table. Only tests and that
// command import it.
package torture

import (
	"encoding/json"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"
)

// Variables of the environment through which the command speaks to the tests.
const (
	ScaleVar = "COLDPLANE_TORTURE"      // how much is tried: "", short or full
	RowsVar  = "COLDPLANE_TORTURE_ROWS" // the file that rows are appended to
)

// Count returns how many inputs to try: few in a plain run of the tests, a part in
// the short programme, all in the full one.
func Count(few, short, full int) int {
	switch os.Getenv(ScaleVar) {
	case "short":
		return short
	case "full":
		return full
	}
	return few
}

// An Outcome is what became of one input.
type Outcome int

// Outcomes, from good to bad.
const (
	Right   Outcome = iota // the answer is that of the undamaged input
	Flagged                // another answer, and it says what is wrong with the input
	Refused                // one clear error
	Limited                // ended at a named limit
	Blind                  // bytes changed where the format has no checksum and no rule: nobody can see it
	Silent                 // something is lost or wrong and nothing says so
	Panic
	Hang
	Breach // written elsewhere, read from elsewhere, a secret shown, half a bundle under a final name
	outcomes
)

var names = [outcomes]string{"right", "flagged", "refused", "limit", "blind", "silent", "panic", "hang", "breach"}

func (o Outcome) String() string { return names[o] }

// Names are the outcomes' names, in order.
func Names() []string { return names[:] }

// A Row is one class of inputs.
type Row struct {
	Group   string // of the table, e.g. "damaged stores"
	Class   string
	Counts  [outcomes]int
	Slowest time.Duration // of one input, processor time where it is known, else wall
}

// Add counts one input.
func (r *Row) Add(o Outcome, took time.Duration) {
	r.Counts[o]++
	r.Slowest = max(r.Slowest, took)
}

// Runs is the number of inputs.
func (r *Row) Runs() (n int) {
	for _, c := range r.Counts {
		n += c
	}
	return n
}

// Bad says what must not be in rows of one group, or "": a panic, a hang, a breach,
// or more silent losses than one in a thousand.
func Bad(rows ...Row) string {
	var sum Row
	for _, r := range rows {
		for o, n := range r.Counts {
			sum.Counts[o] += n
		}
	}
	var bad []string
	for _, o := range []Outcome{Panic, Hang, Breach} {
		if n := sum.Counts[o]; n > 0 {
			bad = append(bad, fmt.Sprintf("%d × %s", n, o))
		}
	}
	if n := sum.Counts[Silent]; n*1000 > sum.Runs() {
		bad = append(bad, fmt.Sprintf("%d of %d silently wrong", n, sum.Runs()))
	}
	return strings.Join(bad, ", ")
}

func (r *Row) String() string {
	s := fmt.Sprintf("%s: %d", r.Class, r.Runs())
	for o, n := range r.Counts {
		if n > 0 {
			s += fmt.Sprintf(", %d %s", n, Outcome(o))
		}
	}
	return s + ", slowest " + r.Slowest.Round(time.Millisecond).String()
}

// Note logs the rows of one group, passes them to the command, and fails the test
// when they are bad.
func Note(t testing.TB, rows ...Row) {
	t.Helper()
	for i := range rows {
		t.Log(&rows[i])
	}
	if bad := Bad(rows...); bad != "" {
		t.Error(bad)
	}
	file := os.Getenv(RowsVar)
	if file == "" {
		return
	}
	f, err := os.OpenFile(file, os.O_APPEND|os.O_CREATE|os.O_WRONLY, 0o600)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	enc := json.NewEncoder(f)
	for _, r := range rows {
		if err := enc.Encode(r); err != nil {
			t.Error(err)
		}
	}
}
