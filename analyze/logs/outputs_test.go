package logs

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/model/event"
)

// given returns the logs of files that are each an input, and that must be of one node.
func given(t *testing.T, files map[string]string) *Node {
	t.Helper()
	var paths []string
	dir := filepath.Join(t.TempDir(), "logs")
	if err := os.Mkdir(dir, 0o700); err != nil {
		t.Fatal(err)
	}
	for name, text := range files {
		paths = append(paths, filepath.Join(dir, name))
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		saved := newYear.AddDate(0, 0, 7) // a line without a year gets it from the file's time
		if err := os.Chtimes(filepath.Join(dir, name), saved, saved); err != nil {
			t.Fatal(err)
		}
	}
	s, err := bundle.Open(t.Context(), paths, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { s.Close() })
	n, err := OnNode.Get(analyze.New(t.Context(), s, analyze.Options{}).Ctx(s.Nodes[0]))
	if err != nil || len(s.Nodes) != 1 {
		t.Fatalf("%d nodes: %v", len(s.Nodes), err)
	}
	return n
}

var newYear = time.Date(2024, 1, 1, 0, 0, 0, 0, time.UTC)

// journalctl prints an error of the kubelet for each of some seconds after newYear.
func journalctl(format string, seconds ...int) string {
	var b strings.Builder
	for _, s := range seconds {
		at := newYear.Add(time.Duration(s) * time.Second)
		text := fmt.Sprintf(`E%s       7 run.go:72] "command failed" err="number %d"`, at.Format("0102 15:04:05.000000"), s)
		signed := " cp1 kubelet[7]: " + text + "\n"
		object := fmt.Sprintf("{\n\t\"__REALTIME_TIMESTAMP\" : \"%d\",\n\t\"SYSLOG_IDENTIFIER\" : \"kubelet\",\n\t\"MESSAGE\" : %q\n}", at.UnixMicro(), text)
		b.WriteString(map[string]string{
			"short":           at.Format("Jan 02 15:04:05") + signed,
			"short-iso":       at.Format("2006-01-02T15:04:05-0700") + signed + "     continued\n",
			"short-full":      at.Format("Mon 2006-01-02 15:04:05 MST") + signed,
			"short-unix":      fmt.Sprintf("%d.000000%s", at.Unix(), signed),
			"short-monotonic": fmt.Sprintf("[%5d.000000]%s", s+100, signed),
			"cat":             text + "\n",
			"json":            strings.NewReplacer("\n", "", "\t", "", " : ", ":").Replace(object) + "\n",
			"json-pretty":     object + "\n",
			"export":          fmt.Sprintf("__REALTIME_TIMESTAMP=%d\nSYSLOG_IDENTIFIER=kubelet\nMESSAGE=%s\n\n", at.UnixMicro(), text),
		}[format])
	}
	return b.String()
}

func TestNewestFirst(t *testing.T) {
	var seconds []int // over New Year, and more than is read at once
	for s := 2500; s > -3; s-- {
		seconds = append(seconds, s)
	}
	for format, lines := range map[string]int{"short": 1, "short-iso": 2, "short-full": 1, "short-unix": 1, "short-monotonic": 1, "cat": 1, "json": 1, "json-pretty": 5, "export": 4} {
		n := given(t, map[string]string{"kubelet.log": strings.TrimSpace(journalctl(format, seconds...))})
		hits := n.Events(0, event.CommandFailed)
		if n.CountEvents(0, event.CommandFailed) != len(seconds) || !slices.IsSortedFunc(hits, func(a, b At) int { return a.Line - b.Line }) {
			t.Errorf("%s: entries are missing or out of order", format)
		} else if first, last := hits[0].Ref().Line, hits[len(hits)-1].Ref().Line; first != 1+lines*(len(seconds)-1) || last != 1 {
			t.Errorf("%s: cites lines %d and %d", format, first, last)
		}
	}
}

func TestStatedYearAndZone(t *testing.T) {
	log := journalctl("short", -1, 0)
	for _, c := range []struct {
		files map[string]string
		zone  time.Duration
	}{
		{map[string]string{"kubelet.log": "-- Logs begin at Mon 2021-02-01 08:00:00 UTC, end at Mon 2024-01-01 00:00:05 UTC. --\n" + log}, 0},
		{map[string]string{"kubelet.log": "$ journalctl -r\n-- Journal begins at Fri 2023-12-01 08:00:00 KST. --\n" + journalctl("short", 0, -1)}, 9},
		{map[string]string{"kubelet.log": log, "runtime.log": `Jan 01 00:00:00 cp1 containerd[3]: time="2024-01-01T00:00:00-04:00" level=info msg="x"` + "\n"}, -4},
	} {
		hits, want := given(t, c.files).Events(0, event.CommandFailed), newYear.Add(-c.zone*time.Hour)
		if len(hits) != 2 || !hits[0].Time.Equal(want.Add(-time.Second)) || !hits[1].Time.Equal(want) {
			t.Errorf("%v: got %v, want the last at %v", c.files, hits, want)
		}
	}
}

func TestSharedLinesCountOnce(t *testing.T) {
	for want, files := range map[int]map[string]string{
		4: {"a.log": journalctl("short", 10, 20, 30), "b.log": journalctl("short", 20, 30, 40)},
		5: {"syslog": journalctl("short", 10, 20, 20, 30), "units.export": journalctl("export", 20, 30, 40)},
		6: {"a.log": journalctl("short", 10, 30, 50), "b.log": journalctl("json", 20, 40, 60)},
		3: {"term.txt": "$ journalctl\n" + journalctl("short", 10, 20, 30) + "$ journalctl -n 2\n" + journalctl("short", 20, 30)},
	} {
		if got := given(t, files).CountEvents(0, event.CommandFailed); got != want {
			t.Errorf("counted %d lines, want %d", got, want)
		}
	}
}

func TestNodesAreNotNamedAfterFiles(t *testing.T) {
	files := map[string]string{"init.txt": "[preflight] Running pre-flight checks\n", "broken.log": journalctl("cat", 1)}
	if n := given(t, files).Node; n.Name != "unnamed" || n.Named {
		t.Errorf("named %s", n.Name)
	}
	files["uname.txt"] = "Linux alpha 6.8.0 #1 SMP Mon Jan 1 00:00:00 UTC 2024 x86_64\n"
	if n := given(t, files).Node; n.Name != "alpha" {
		t.Errorf("named %s", n.Name)
	}
}
