package probe

import (
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"
)

func TestOutages(t *testing.T) {
	at := func(second int) time.Time { return time.Date(2026, 5, 1, 3, 0, second, 0, time.UTC) }
	record := Record{
		{Time: at(10), Node: "cp1", Check: API, Error: "refused"},
		{Time: at(20), Node: "cp2", Check: API},
		{Time: at(40), Node: "cp1", Check: API},
		{Time: at(60), Node: "cp1", Check: Scheduling, Error: "not renewed"},
		{Time: at(70), Node: "cp1", Check: Scheduling},
		{Time: at(200), Node: "cp2", Check: API, Error: "refused"},
	}
	if got, want := record.Outages(at(230)), []Span{{at(10), at(70)}, {at(200), at(230)}}; !slices.Equal(got, want) {
		t.Errorf("all checks: got %v, want %v", got, want)
	}
	if got, want := record.Outages(at(230), Scheduling), []Span{{at(60), at(70)}}; !slices.Equal(got, want) {
		t.Errorf("scheduling: got %v, want %v", got, want)
	}
}

func TestReadLeavesOutALineThatIsBeingWritten(t *testing.T) {
	file := filepath.Join(t.TempDir(), "probes")
	if err := os.WriteFile(file, []byte(`{"node": "cp1", "check": "api", "error": "refused"}`+"\n"+`{"node": "c`), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := Read(file); err != nil || len(got) != 1 || got[0].Check != API {
		t.Errorf("got %v, %v", got, err)
	}
}
