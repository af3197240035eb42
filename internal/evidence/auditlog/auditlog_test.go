package auditlog

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"coldplane/internal/evidence/auditlog/audittest"
)

type line = audittest.Line

func scan(t testing.TB, text string) (events []Event, stats Stats) {
	t.Helper()
	stats, err := Scan(context.Background(), strings.NewReader(text), func(e *Event) bool {
		events = append(events, *e)
		return true
	})
	if err != nil {
		t.Fatal(err)
	}
	return events, stats
}

func TestScanFields(t *testing.T) {
	got, _ := scan(t, "\n"+line{ID: 1, Took: time.Second, Verb: "delete", User: `o\"b\u00e9\\`, URI: `/x?a=1\u0026b=2`, Code: 409,
		More: `,"impersonatedUser":{"username":"bob"},"requestObject":{"dryRun":["All"],"verb":"}","user":{"username":"mallory"}},` +
			`"annotations":{"k8s.io/deprecated":"true","k8s.io/removed-release":"1.37"}`}.String())
	want := []Event{{Time: audittest.Start, StageTime: audittest.Start.Add(time.Second), ID: "00000001-3280-4e06-9900-e26a0b27d2c3", Stage: ResponseComplete,
		Verb: "delete", URI: "/x?a=1&b=2", User: `o"bé\`, Groups: []string{"ops", "system:authenticated"}, Impersonated: "bob",
		UserAgent: "kubectl/v1.34.3 (linux/amd64) kubernetes/df11db1", SourceIPs: []string{"10.0.0.7"}, Version: "v1", Resource: "configmaps", Namespace: "shop", Name: "o1",
		Code: 409, DryRun: true, Decision: "allow", Deprecated: true, RemovedRelease: "1.37", Line: 2}}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

// inContainer splits a line as a runtime does, with a line of standard error after each part.
func inContainer(text string) (log string) {
	const at = "2026-05-12T09:30:00.000000000Z "
	for ; len(text) > 16<<10; text = text[16<<10:] {
		log += at + "stdout P " + text[:16<<10] + "\n" + at + "stderr F I0512 kept\n"
	}
	return log + at + "stdout F " + text
}

func TestScanDamage(t *testing.T) {
	good := line{}.String()
	huge := line{More: `,"responseObject":{"items":["` + strings.Repeat(`body \"}] `, 100_000) + `"]}`}.String()
	for name, c := range map[string]struct {
		text string
		want Stats
	}{
		"cut end":         {good + good[:300], Stats{1, 1}},
		"cut start":       {good[300:] + good, Stats{1, 1}},
		"appended to cut": {good[:300] + good, Stats{1, 1}},
		"zeros":           {strings.Repeat("\x00", 2*maxLine) + good, Stats{1, 1}},
		"other JSON":      {"{}\n[]\n" + good + "null\n", Stats{1, 3}},
		"no last newline": {strings.TrimSpace(good), Stats{1, 0}},
		"huge body":       {huge + good, Stats{2, 0}},
		"huge and cut":    {huge[:len(huge)/2] + "\n" + good, Stats{1, 1}},
		"huge name":       {line{User: strings.Repeat("u", 2*maxLine)}.String() + good, Stats{1, 1}},
		"container":       {inContainer(huge) + inContainer(good), Stats{2, 0}},
	} {
		if _, got := scan(t, c.text); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}

func TestRequests(t *testing.T) {
	events, _ := scan(t, audittest.Log(
		line{ID: 1, Stage: RequestReceived}, line{ID: 1},
		line{ID: 1, At: time.Second}, // a client repeats its ID
		line{ID: 2, Stage: RequestReceived}, line{ID: 2, Stage: ResponseStarted},
		line{ID: 3, Stage: RequestReceived}, // answered after it was given
		line{ID: 2, Took: time.Hour}, line{ID: 3, Took: time.Hour},
		line{ID: 2, Took: time.Hour, Stage: ResponseStarted}, // again, after its end
		line{ID: 4, At: time.Hour, Stage: ResponseStarted},
		line{ID: 5, At: time.Hour, Stage: RequestReceived},
		line{ID: 6, At: time.Hour, Stage: Panic}))
	again := events[len(events)-1]
	var got []string
	r := NewRequests(func(e *Event) bool {
		got = append(got, e.Name+" "+e.Stage)
		return true
	})
	for _, e := range append(events, again) {
		r.Add(&e)
	}
	r.Flush()
	want := []string{"o1 ResponseComplete", "o1 ResponseComplete", "o2 ResponseStarted", "o3 RequestReceived", "o4 ResponseStarted", "o6 Panic", "o5 RequestReceived"}
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

func TestSafeURI(t *testing.T) {
	for uri, want := range map[string]string{
		"/api/v1/namespaces/a/pods/b/exec?command=s3cret&tty=true":      "/api/v1/namespaces/a/pods/b/exec?tty=true",
		"/api/v1/namespaces/a/services/b/proxy/hook/s3cret?limit=12345": "/api/v1/namespaces/a/services/b/proxy/REDACTED",
		"/api/v1/nodes/n/proxy/s3cret":                                  "/api/v1/nodes/n/proxy/REDACTED",
		"/apis/apps/v1/deployments?labelSelector=s3cret&limit=500":      "/apis/apps/v1/deployments?limit=500",
		"/readyz?timeout=s3cret&token=1":                                "/readyz",
		"/s3cret":                                                       "/REDACTED",
		"https://u:s3cret@host/api":                                     "/REDACTED",
	} {
		if got := (&Event{URI: uri}).SafeURI(); got != want {
			t.Errorf("%s: got %s, want %s", uri, got, want)
		}
	}
}

func TestRewriteKeepsMetadata(t *testing.T) {
	want, _ := scan(t, line{URI: "/api/v1/pods?dryRun=All&timeoutSeconds=345&watch=true",
		More: `,"impersonatedUser":{"username":"bob"},"annotations":{"k8s.io/deprecated":"true","k8s.io/removed-release":"1.37"}`}.String())
	got, _ := scan(t, string(NewRewriter().Line(&want[0])))
	if d := cmp.Diff(want, got); d != "" {
		t.Error(d)
	}
}

func TestRotation(t *testing.T) {
	for name, want := range map[string]bool{"audit.log": true, "audit.log.1": true, "audit.log.2.gz": true, "audit.log-20260512.zst": true,
		"audit-2026-05-12T09-30-00.000.log.gz": true, "audit-policy.log": false, "audit.log.key": false, "audit.yaml": false} {
		if rotation("audit.log", name) != want {
			t.Errorf("%s: want %v", name, want)
		}
	}
}

func TestBlanker(t *testing.T) {
	event := line{More: `,"requestObject":{"data":"` + strings.Repeat("s3cret ", 30_000) + `"}`}.String()
	var journal string
	for text := event; text != ""; text = text[min(len(text), 48<<10):] {
		journal += "2026-05-12T09:30:00Z cp1 k3s[1]: " + strings.TrimSpace(text[:min(len(text), 48<<10)]) + "\n"
	}
	docker, _ := json.Marshal(map[string]string{"log": event, "stream": "stdout"})
	for name, text := range map[string]string{"plain": event, "container": inContainer(event), "journal": journal, "docker": string(docker) + "\n"} {
		text = "kept\n" + text + "kept"
		var out bytes.Buffer
		b := Blanker{W: &out}
		for i := 0; i < len(text); i += 1000 {
			fmt.Fprint(&b, text[i:min(i+1000, len(text))])
		}
		if err := b.Flush(); err != nil {
			t.Fatal(err)
		}
		if got := out.String(); strings.Contains(got, "s3cret") || len(got) != len(text) || strings.Count(got, "kept") != strings.Count(text, "kept") {
			t.Errorf("%s: %.300q", name, strings.Join(strings.Fields(got), " "))
		}
	}
}

// FuzzScan holds that no text panics the reader, that its events are bounded, and that each
// is rewritten as valid JSON.
func FuzzScan(f *testing.F) {
	f.Add(line{URI: `/api/v1/pods?watch=true\u0026limit=1`, More: `,"requestObject":{"a":["\\",{}]}`}.String())
	f.Add(inContainer(line{Stage: RequestReceived}.String()) + "\x00\x00{\"cut")
	for _, text := range exports(line{}.String()) {
		f.Add(text)
	}
	f.Add(gkeEviction)
	f.Fuzz(func(t *testing.T, text string) {
		w := NewRewriter()
		r := NewRequests(func(e *Event) bool {
			if b := w.Line(e); b != nil && !json.Valid(b) || e.Size() > 32<<10 || e.Time.IsZero() {
				t.Errorf("%+v is rewritten as %s", e, b)
			}
			return true
		})
		_, _ = Scan(context.Background(), strings.NewReader(text), r.Add) // a damaged gzip header is an error
		r.Flush()
	})
}

func BenchmarkRequests(b *testing.B) {
	var log []byte
	for i := range 10_000 {
		log = append(log, audittest.Log(line{ID: i, Stage: RequestReceived}, line{ID: i})...)
	}
	b.SetBytes(int64(len(log)))
	b.ReportAllocs()
	for b.Loop() {
		if _, err := Scan(b.Context(), bytes.NewReader(log), NewRequests(func(*Event) bool { return true }).Add); err != nil {
			b.Fatal(err)
		}
	}
}
