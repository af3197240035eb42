package auditlog

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"coldplane/internal/evidence/auditlog/audittest"
)

// exports wraps a log in each way.
func exports(log string) map[string]string {
	each := func(between string, wrap func(event string) string) string {
		var parts []string
		for event := range strings.Lines(log) {
			parts = append(parts, wrap(strings.TrimSpace(event)))
		}
		return strings.Join(parts, between) + "\n"
	}
	same := func(e string) string { return e }
	indented := func(text string) string {
		var b bytes.Buffer
		_ = json.Indent(&b, []byte(text), "", "  ") // nothing would be found
		return b.String()
	}
	return map[string]string{
		"prefix":              each("\r\n", func(e string) string { return "2026-05-12T09:30:00+00:00 audit-0 " + e }),
		"indented":            each("\n", func(e string) string { return "2026-05-12T09:30:00+00:00 audit-0\n" + indented(e) }),
		"array":               "[\n" + each(",\n", same) + "]",
		"one line":            each("\t", same),
		"CSV with semicolons": each("\n", func(e string) string { return `1;"` + strings.ReplaceAll(e, `"`, `""`) + `";2` }),
		"EventList":           `{"kind":"EventList","items":[` + each(",", same) + "]}",
		"object in object":    each("\n", func(e string) string { return `{"_id":"1","_source":` + e + "}" }),
		"string":              indented(`{"events":[` + each(",", func(e string) string { return `{"message":` + strconv.Quote(e) + `,"eventId":"1"}` }) + "]}"),
		"string in string":    each("\n", func(e string) string { return `{"properties":` + strconv.Quote(`{"log":`+strconv.Quote(e)+"}") + "}" }),
		"CSV":                 "@timestamp,@message\n" + each("\n", func(e string) string { return `2026-05-12 09:30:00,"` + strings.ReplaceAll(e, `"`, `""`) + `"` }),
		"time with space":     strings.NewReplacer("12T09", "12 09", `0Z"`, `0"`).Replace(log),
		"code as float":       strings.ReplaceAll(log, `"code":200`, `"code":200.0`),
		"code as text":        strings.ReplaceAll(log, `"code":200`, `"code":"200"`),
		"Docker": each("", func(e string) (entries string) {
			for part := range slices.Chunk([]byte(e+"\n"), 16<<10) {
				entries += `{"log":` + strconv.Quote(string(part)) + `,"stream":"stdout"}` + "\n"
			}
			return entries
		}),
	}
}

func TestExportsAreReadLikePlainLogs(t *testing.T) {
	forged := strings.TrimSpace(line{User: "mallory"}.String())
	log := audittest.Log(
		line{ID: 1, User: `o\"b {`},
		line{ID: 2, Verb: "delete", More: `,"requestObject":{"dryRun":["All"],"a":` + forged + `,"b":` + strconv.Quote(forged) + "}"},
		line{ID: 3, More: `,"responseObject":{"items":["` + strings.Repeat(`body \"}] `, 40_000) + `",` + forged + `]}`},
		line{ID: 4})
	want, _ := scan(t, log)
	for name, text := range exports(log) {
		got, stats := scan(t, text)
		if d := cmp.Diff(want, got, cmpopts.IgnoreFields(Event{}, "Line")); d != "" || stats != (Stats{4, 0}) {
			t.Errorf("%s: %+v\n%s", name, stats, d)
		}
		if _, stats := scan(t, text[:strings.LastIndex(text, "userAgent")]); stats != (Stats{3, 1}) {
			t.Errorf("%s, cut: %+v", name, stats)
		}
	}
	for name, text := range exports(line{}.String()) {
		if !Is([]byte(text)) || !Holds([]byte(text)) {
			t.Errorf("%s is not recognized", name)
		}
	}
}

func TestEventsInAProgramsLog(t *testing.T) {
	text := strings.Repeat("E0512 09:30:00.000000       1 run.go:72] \"failed\" err=\"{\n", 5) + line{}.String()
	if got, stats := scan(t, text); stats != (Stats{1, 0}) || got[0].Line != 6 || Is([]byte(text)) || !Holds([]byte(text)) {
		t.Errorf("%+v, %+v", got, stats)
	}
}

const gkeEviction = `[
{"insertId": "1", "protoPayload": {"serviceName": "container.googleapis.com", "methodName": "google.container.v1.ClusterManager.UpdateCluster"}},
{
  "labels": {"authorization.k8s.io/decision": "allow"}, "operation": {"id": "2"}, "timestamp": "2026-05-12T09:30:01Z",
  "protoPayload": {"serviceName": "k8s.io", "methodName": "io.k8s.core.v1.pods.eviction.create", "resourceName": "core/v1/namespaces/shop/pods/web/eviction",
    "authenticationInfo": {"principalEmail": "ops@example.com"}, "requestMetadata": {"callerIp": "192.0.2.1", "callerSuppliedUserAgent": "kubectl"}, "status": {"code": 8}}
}]`

func TestGKE(t *testing.T) {
	at := audittest.Start.Add(time.Second)
	want := []Event{{Time: at, StageTime: at, ID: "2", Stage: ResponseComplete, Verb: "create", URI: "/api/v1/namespaces/shop/pods/web/eviction", User: "ops@example.com", UserAgent: "kubectl",
		SourceIPs: []string{"192.0.2.1"}, Version: "v1", Resource: "pods", Subresource: "eviction", Namespace: "shop", Name: "web", Code: 429, Decision: "allow", Line: 3}}
	if got, stats := scan(t, gkeEviction); cmp.Diff(want, got) != "" || stats.Skipped > 0 {
		t.Error(stats, cmp.Diff(want, got))
	}
}
