package logs

import (
	"bytes"
	"compress/gzip"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/analyze"
	"coldplane/bundle/bundletest"
)

var start = time.Date(2026, 5, 12, 3, 0, 0, 0, time.UTC)

func after(seconds int) time.Time { return start.Add(time.Duration(seconds) * time.Second) }

func pod(node, name, file string) string {
	return fmt.Sprintf("nodes/%s/var/log/pods/kube-system_%s-%[1]s_0a1b/%[2]s/%[3]s", node, name, file)
}

func criLine(seconds int, text string) string {
	return after(seconds).Format(time.RFC3339) + " stderr F " + text + "\n"
}

func klog(seconds int, level, text string) string {
	return level + after(seconds).Format("0102 15:04:05.000000") + "       1 a.go:1] " + text
}

func logged(seconds int, level, text string) string {
	return criLine(seconds, klog(seconds, level, text))
}

func unitLine(seconds int, ident, text string) string {
	return after(seconds).Format("2006-01-02T15:04:05-0700") + " cp1 " + ident + ": " + text + "\n"
}

func gzipped(text string) string {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	io.WriteString(w, text)
	w.Close()
	return b.String()
}

func open(t *testing.T, files map[string]string) *Set {
	t.Helper()
	s, err := Find(analyze.New(t.Context(), bundletest.Open(t, files), analyze.Options{}), start)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

func items[T any](t *testing.T, q *Query, write func(io.Writer) ([]string, error)) []T {
	t.Helper()
	if err := q.Compile(); err != nil {
		t.Fatal(err)
	}
	var b bytes.Buffer
	var doc struct{ Items []T }
	if _, err := write(&b); err != nil || json.Unmarshal(b.Bytes(), &doc) != nil {
		t.Fatalf("%v: %s", err, &b)
	}
	return doc.Items
}

func search(t *testing.T, s *Set, q Query) []record {
	t.Helper()
	return items[record](t, &q, func(w io.Writer) ([]string, error) { return s.WriteEntries(t.Context(), w, &q, "json") })
}

func expect(t *testing.T, records []record, want ...string) {
	t.Helper()
	var got []string
	for _, r := range records {
		got = append(got, fmt.Sprintf("%.0f %s %s:%d %s %s", r.Time.Sub(start).Seconds(), r.Node, r.Component, r.Line, r.Level, r.Message))
	}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

func TestFormatsAreMergedByTime(t *testing.T) {
	micros := func(s int) int64 { return after(s).UnixMicro() }
	s := open(t, map[string]string{
		pod("cp1", "etcd", "0.log.20260512-030002.gz"): gzipped(criLine(1, `{"level":"warn","ts":"2026-05-12T03:00:01Z","msg":"slow","took":"2s","error":"a \"b\""}`)),
		pod("cp1", "etcd", "0.log"):                    criLine(9, "panic: boom") + criLine(9, "") + criLine(9, "goroutine 1 [running]:") + criLine(9, "main.f(0x1)"),
		pod("cp2", "kube-scheduler", "0.log"):          strings.Replace(logged(2, "E", "spl"), " F ", " P ", 1) + criLine(2, "it"),
		"nodes/cp1/journal/kubelet.log":                "May 12 03:00:03 cp1 kubelet[7]: " + klog(3, "I", `"Ready" node="cp1"`),
		"nodes/cp2/journal/containerd.export":          fmt.Sprintf("__REALTIME_TIMESTAMP=%d\nSYSLOG_IDENTIFIER=containerd\nMESSAGE=level=error msg=\"no shim\"\n\n", micros(4)),
		"nodes/cp2/journal/kernel.json":                fmt.Sprintf(`{"__REALTIME_TIMESTAMP":"%d","_TRANSPORT":"kernel","MESSAGE":"Out of memory"}`, micros(5)),
		"nodes/cp2/journal/kubelet.json":               fmt.Sprintf("{\n\t\"__REALTIME_TIMESTAMP\" : \"%d\",\n\t\"MESSAGE\" : \"pretty\"\n}\n", micros(6)),
		"nodes/cp1/journal/k0s.log":                    unitLine(7, "k0s[3]", `time="2026-05-12 03:00:07" level=info msg="`+klog(7, "E", "wrapped")+`"`),
	})
	expect(t, search(t, s, Query{}),
		`1 cp1 etcd:1 warning slow: a "b" took=2s`, "2 cp2 kube-scheduler:1 error split", "3 cp1 kubelet:1 info Ready node=cp1",
		"4 cp2 containerd:1 error no shim", "5 cp2 kernel:1 error Out of memory", "6 cp2 kubelet:1 info pretty", "7 cp1 k0s:1 error wrapped",
		"9 cp1 etcd:1 fatal panic: boom\n\ngoroutine 1 [running]:\nmain.f(0x1)")
	expect(t, search(t, s, Query{Nodes: []string{"CP2"}, Components: []string{"scheduler", "etcd"}}), "2 cp2 kube-scheduler:1 error split")
	if got := s.AsOf(t.Context()); !got.Equal(after(9)) {
		t.Errorf("the reference time is %s", got)
	}
}

func TestJournalFile(t *testing.T) {
	const dir = "../../../../bundle/decode/journal/testdata/"
	export, err := os.ReadFile(dir + "entries.export")
	if err != nil {
		t.Fatal(err)
	}
	got := search(t, open(t, map[string]string{"nodes/cp1/var/log/journal/a/system.journal": string(bundletest.Unpack(t, dir+"compact.journal.zst"))}), Query{})
	want := search(t, open(t, map[string]string{"nodes/cp1/journal/all.export": string(export)}), Query{})
	if len(got) == 0 || !slices.EqualFunc(got, want, func(a, b record) bool {
		return a.Time.Equal(b.Time) && a.Component == b.Component && fmt.Sprintf("%.99s", a.Message) == fmt.Sprintf("%.99s", b.Message)
	}) {
		t.Errorf("the journal's %d entries differ from the %d of its export", len(got), len(want))
	}
}

func TestCopiesAreShownOnce(t *testing.T) {
	twice := unitLine(5, "kubelet[7]", "again") + unitLine(5, "kubelet[7]", "again")
	got := map[string]int{}
	for _, r := range search(t, open(t, map[string]string{
		pod("cp1", "etcd", "0.log"):            logged(1, "I", "saved") + criLine(1, "each run"),
		pod("cp1", "etcd", "1.log"):            criLine(2, "each run"),
		pod("cp2", "etcd", "1.log"):            criLine(2, "each run"),
		"nodes/cp1/crictl/logs/etcd-0-abc.log": klog(1, "I", "saved"),
		"nodes/cp1/journal/kubelet.log":        twice,
		"nodes/cp1/var/log/syslog":             twice + unitLine(6, "cron[8]", "only here"),
	}), Query{}) {
		got[r.Message]++
	}
	if d := cmp.Diff(map[string]int{"saved": 1, "each run": 3, "again": 2, "only here": 1}, got); d != "" {
		t.Error(d)
	}
}

// With context nothing is skipped, so the matches must be the same with and without it.
func TestSkippingLosesNothing(t *testing.T) {
	const rounds = 700 // several blocks
	var log strings.Builder
	for i := range rounds {
		log.WriteString(logged(i, "I", "filler "+strings.Repeat("x", i%97)) + logged(i, "E", `"Sync" err=<`) + criLine(i, "\tdeep Reason") + criLine(i, " >") +
			strings.Replace(logged(i, "W", "hal"), " F ", " P ", 1) + criLine(i, "ves Trace[12]") +
			criLine(i, `{"level":"info","ts":"2026-05-12T03:00:01Z","msg":"read a-\u003eb \"key\"","took":"2s"}`))
	}
	s := open(t, map[string]string{pod("cp1", "etcd", "0.log"): log.String()})
	grep := func(values ...string) Query { return Query{Grep: values} }
	for _, c := range []struct {
		q    Query
		want int
	}{
		{grep("deep reason"), rounds}, {grep("Deep"), 0}, {Query{Grep: []string{"Deep"}, IgnoreCase: true}, rounds},
		{grep("halves"), rounds}, {grep("Trace[12]"), rounds}, {grep("Trace["), rounds}, {grep(`a->b "key" took=2s`), rounds},
		{grep(`fil+er x{96}$|^Sync`), rounds + 7}, {grep("deep", "filler"), 2 * rounds}, {grep(`[v-w][e-f]`), 2 * rounds},
		{Query{Level: "warn"}, 2 * rounds}, {Query{Since: after(300), Until: after(309)}, 40},
	} {
		got := search(t, s, c.q)
		c.q.Context = 1
		if want := slices.DeleteFunc(search(t, s, c.q), func(r record) bool { return r.Context }); len(got) != c.want || !slices.Equal(got, want) {
			t.Errorf("%+v: %d entries, and %d without skipping, want %d", c.q, len(got), len(want), c.want)
		}
	}
}

func TestCitations(t *testing.T) {
	log := logged(1, "I", "a") + logged(2, "I", "b") + criLine(2, " more") + logged(3, "I", "c") + logged(4, "I", "d")
	s := open(t, map[string]string{pod("cp1", "etcd", "1.log"): log, pod("cp1", "etcd", "11.log"): log, pod("cp2", "etcd", "0.log"): log})
	full := pod("cp1", "etcd", "1.log")
	for _, arg := range []string{"etcd/1.log:2", "1.log:3", "cp1:etcd/1.log:2", full + ":2 +80", "cp1:" + strings.TrimPrefix(full, "nodes/cp1") + ":2"} {
		for _, args := range [][]string{{arg}, strings.Fields(arg)} {
			_, cited := SplitArgs(append(args, "."))
			expect(t, search(t, s, Query{Cited: cited, Context: 1}), "1 cp1 etcd:1 info a", "2 cp1 etcd:2 info b\n more", "3 cp1 etcd:4 info c")
		}
	}
}

func TestHostileAndDamagedLogs(t *testing.T) {
	packed := gzipped(strings.Repeat(logged(1, "I", "old"), 9))
	s := open(t, map[string]string{
		pod("cp1", "etcd", "0.log.1.gz"): packed[:len(packed)-4],
		pod("cp1", "etcd", "0.log"):      logged(2, "E", "\x1b[2J password=hunter22") + logged(3, "E", strings.Repeat("y", 3*blockSize)) + logged(4, "I", "last"),
	})
	expect(t, search(t, s, Query{Grep: []string{"last"}}), "4 cp1 etcd:3 info last")
	for _, format := range Formats {
		var b strings.Builder
		_, entriesErr := s.WriteEntries(t.Context(), &b, &Query{}, format)
		_, err := s.WriteErrors(t.Context(), &b, &Query{}, format, 0)
		if out := b.String(); errors.Join(entriesErr, err) != nil || strings.Contains(out, "\x1b") || strings.Contains(out, "hunter22") || !strings.Contains(out, "old") {
			t.Errorf("%s: %v, %v: %.2000q", format, entriesErr, err, out)
		}
	}
	if u := s.Unread(); len(u) != 1 || !strings.Contains(u[0], "0.log.1.gz") {
		t.Errorf("unread: %q", u)
	}
	r, w := io.Pipe()
	r.Close()
	if _, err := s.WriteEntries(t.Context(), w, &Query{}, "text"); !errors.Is(err, io.ErrClosedPipe) {
		t.Errorf("writing to a closed pipe: %v", err)
	}
}
