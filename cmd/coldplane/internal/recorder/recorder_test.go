package recorder

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A machine has a clock of its own, and a timer that fires every 30 seconds.
type machine struct {
	*testing.T
	dir       string
	now       time.Duration
	fails     func(minute float64) string // the checks that fail, with spaces between them; "-etcd" has no result
	budget    int64
	broken    error // of every collection
	collected int
}

func newMachine(t *testing.T, fails func(minute float64) string) *machine {
	return &machine{T: t, dir: t.TempDir(), fails: fails, budget: 1 << 20}
}

func (m *machine) Now() time.Time { return time.Unix(0, 0).UTC().Add(m.now) }

func (m *machine) Name(s State) string {
	return "coldplane-" + m.Now().Format("2T15.04") + "-" + string(s)
}

func (m *machine) Sleep(_ context.Context, d time.Duration) error {
	m.now += d
	return nil
}

func (m *machine) Health(context.Context) (map[string]error, error) {
	results := map[string]error{"api": nil, "etcd": nil}
	for name := range strings.FieldsSeq(m.fails(m.now.Minutes())) {
		if gone, ok := strings.CutPrefix(name, "-"); ok {
			delete(results, gone)
		} else {
			results[name] = errors.New("refused")
		}
	}
	return results, nil
}

func (m *machine) Collect(_ context.Context, path string, _ bool) error {
	if m.collected++; m.broken != nil {
		path += ".partial"
	}
	return errors.Join(m.broken, os.WriteFile(path, make([]byte, 100), 0o600))
}

// after returns the bundles that are there at a time.
func (m *machine) after(d time.Duration) string {
	for ; m.now < d; m.now += 30 * time.Second {
		folder, err := Open(m.dir)
		if err == nil {
			_, err = Recorder{m, folder, m.budget}.Run(m.Context())
		}
		if err != nil && m.broken == nil {
			m.Fatal(err)
		}
	}
	prefix := filepath.Join(m.dir, "coldplane-")
	files, _ := filepath.Glob(prefix + "*")
	return strings.ReplaceAll(strings.Join(files, " "), prefix, "")
}

func when(holds bool, check string) string {
	if holds {
		return " " + check
	}
	return ""
}

func TestBundlesThatAreKept(t *testing.T) {
	for name, c := range map[string]struct {
		fails func(float64) string
		hours time.Duration
		want  string
	}{
		"healthy": {func(float64) string { return "" }, 50, "3T00.00-healthy"},
		"restart": {func(m float64) string { return when(m >= 10 && m < 11.8, "etcd") + when(m >= 10 && m < 12.5, "api") }, 1, "1T00.00-healthy"},
		"repaired": {func(m float64) string { return when(m >= 10 && m < 13, "api") }, 26,
			"1T00.00-healthy 1T00.12-failing 1T00.34-recovered 2T00.34-healthy"},
		"a client flaps meanwhile": {func(m float64) string { return when(m >= 10, "etcd") + when(m >= 10 && m < 11.9, "api") }, 1,
			"1T00.00-healthy 1T00.12-failing 1T00.13-failing"},
		"another fault follows at once": {func(m float64) string { return when(m >= 10 && m < 13, "api") + when(m >= 13.2, "etcd") }, 1,
			"1T00.00-healthy 1T00.12-failing 1T00.15-failing 1T00.16-failing"},
		"a check is lost until the repair": {func(m float64) string { return when(m >= 10 && m < 13, "etcd") + when(m >= 13 && m < 55, "-etcd") }, 1,
			"1T00.00-healthy 1T00.12-failing 1T00.13-failing 1T00.55-recovered"},
		"a check is lost for good": {func(m float64) string { return when(m >= 10 && m < 13, "etcd") + when(m >= 13, "-etcd") }, 2,
			"1T00.00-healthy 1T00.12-failing 1T00.13-failing 1T01.34-recovered"},
		"lasting":    {func(m float64) string { return when(m >= 10, "api") }, 50, "1T00.00-healthy 1T00.12-failing 1T00.13-failing 3T00.13-failing"},
		"crash loop": {func(m float64) string { return when(m >= 10 && int(m*6)%4 != 2, "api") }, 2, "1T00.00-healthy 1T00.12-failing"},
		"beside an old fault": {func(m float64) string { return "api" + when(m >= 30 && m < 40, "etcd") }, 2,
			"1T00.02-failing 1T00.03-failing 1T00.32-failing 1T00.33-failing 1T01.01-recovered"},
		"days after an old fault": {func(m float64) string { return "api" + when(m >= 3000 && m < 3010, "etcd") }, 51,
			"1T00.02-failing 1T00.03-failing 3T00.03-failing 3T02.02-failing 3T02.03-failing 3T02.31-recovered"},
	} {
		if got := newMachine(t, c.fails).after(c.hours * time.Hour); got != c.want {
			t.Errorf("%s: got %s, want %s", name, got, c.want)
		}
	}
}

func TestFlappingKeepsTheFirstBundle(t *testing.T) {
	for budget, want := range map[int64]int{1 << 20: maxBundles + 1, 150: 3} {
		m := newMachine(t, func(m float64) string { return when(int(m)%10 >= 5, "api") })
		m.budget = budget
		if got := m.after(10 * time.Hour); !strings.HasPrefix(got, "1T00.00-healthy 1T00.07-failing") || len(strings.Fields(got)) != want {
			t.Errorf("with %d bytes: %s", budget, got)
		}
	}
}

func TestBudgetDeletesOnlyItsOldestEndedIncident(t *testing.T) {
	m := newMachine(t, func(m float64) string { return "api" + when(int(m)%120 >= 110, "etcd") })
	m.budget = 800
	if err := os.WriteFile(filepath.Join(m.dir, "coldplane-0-failing"), make([]byte, 9000), 0o600); err != nil {
		t.Fatal(err)
	}
	if got := m.after(7 * time.Hour); got != "0-failing 1T00.02-failing 1T00.03-failing "+
		"1T03.52-failing 1T03.53-failing 1T04.21-recovered 1T05.52-failing 1T05.53-failing 1T06.21-recovered" {
		t.Error(got)
	}
}

func TestFailedCollectionIsRetriedSlowly(t *testing.T) {
	m := newMachine(t, func(float64) string { return "api" })
	m.broken = errors.New("killed")
	if got := m.after(time.Hour); len(strings.Fields(got)) != 1 || m.collected > 7 {
		t.Errorf("%d tries left %s", m.collected, got)
	}
	m.broken = nil
	if got := m.after(2 * time.Hour); strings.Contains(got, "partial") || strings.Count(got, "-failing") != 2 {
		t.Error(got)
	}
}

func TestIndexNamesNoOtherFile(t *testing.T) {
	for _, index := range []string{`{`, `{"incidents":[null]}`, `{"healthy":[{"name":"coldplane-/../../x"}]}`, `{"pending":{"name":"notes.txt"}}`} {
		dir := t.TempDir()
		if err := os.WriteFile(filepath.Join(dir, indexFile), []byte(index), 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := Open(dir); err == nil {
			t.Errorf("%s is accepted", index)
		}
	}
}
