package auditlog

import (
	"fmt"
	"strings"
	"testing"
)

func TestRowsOfAKSAudit(t *testing.T) {
	const rows = `[{
  "TimeGenerated": "2026-05-12T09:30:01Z", "AuditId": "1", "Stage": "ResponseComplete", "Verb": "delete", "RequestUri": "/api/v1/namespaces/shop/pods/web",
  "User": "{\"username\":\"alice\"}", "ObjectRef": {"resource": "pods", "namespace": "shop", "name": "web"}, "ResponseStatus": "{\"code\":200}",
  "RequestObject": "", "UserAgent": "[1]", "RequestReceivedTime": "2026-05-12T09:30:00Z"}]`
	var got []string
	stats, err := Scan(t.Context(), strings.NewReader(rows), func(e *Event) bool {
		got = append(got, fmt.Sprint(e.Time.UTC(), " ", e.User, " ", e.Verb, " ", e.Namespace, "/", e.Name, " ", e.Code))
		return true
	})
	if want := "2026-05-12 09:30:00 +0000 UTC alice delete shop/web 200"; err != nil || stats.Skipped != 0 || len(got) != 1 || got[0] != want {
		t.Errorf("got %q, %+v, %v", got, stats, err)
	}
}
