package e2e

import (
	"bytes"
	"compress/gzip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/internal/evidence/auditlog/audittest"
)

func TestAuditLogInOtherForms(t *testing.T) {
	line := audittest.Log(audittest.Line{ID: 1, Verb: "delete"})
	write := func(name, text string) string {
		p := filepath.Join(t.TempDir(), name)
		if err := os.WriteFile(p, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return p
	}
	for name, text := range map[string]string{
		"indented.log": strings.ReplaceAll(strings.Replace(line, "{", "{\n  ", 1), `,"`, ",\n  \""),
		"events.json":  `{"kind":"EventList","apiVersion":"audit.k8s.io/v1","items":[` + strings.TrimSpace(line) + "]}\n",
	} {
		if code, out, errs := command(t, "audit", write(name, text), "--verb", "delete"); code != exitOK || !strings.Contains(out, "o1") {
			t.Errorf("%s: exit %d: %s%s", name, code, out, errs)
		}
	}
	if code, _, errs := command(t, "audit", write("gke.txt", "protoPayload:\n  methodName: io.k8s.core.v1.pods.get\n")); code != exitUsage || !strings.Contains(errs, "gke.txt has audit events") || !strings.Contains(errs, "--format json") {
		t.Errorf("exit %d: %s", code, errs)
	}
	drain := audittest.Log(audittest.Line{ID: 1, Verb: "create", Resource: "pods"}, audittest.Line{ID: 2, Verb: "create", Resource: "pods", More: `,"objectRef":{"subresource":"eviction"}`})
	if _, out, _ := command(t, "audit", write("drain.log", drain), "--verb", "delete", "--resource", "pods"); !strings.Contains(out, "pods/eviction") || strings.Contains(out, "o1") {
		t.Errorf("want the eviction alone: %s", out)
	}
	if _, out, _ := command(t, "analyze", write("audit.log", line), "-o", "wide"); !strings.Contains(out, "ADM406") || strings.Contains(out, "no recognized") {
		t.Error(out)
	}
}

func TestEvidenceIsEscapedOnce(t *testing.T) {
	log := filepath.Join(t.TempDir(), "audit.log")
	line := `{"kind":"Event","apiVersion":"audit.k8s.io/v1","stage":"ResponseComplete","verb":"delete","user":{"username":"a\u001bb"},` +
		`"objectRef":{"resource":"namespaces","name":"shop"},"responseStatus":{"code":200},"requestReceivedTimestamp":"2026-05-31T23:00:00Z"}`
	if err := os.WriteFile(log, []byte(line+"\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, out, _ := command(t, "analyze", log, "-o", "wide"); !strings.Contains(out, `shop by a\x1bb,`) {
		t.Error(out)
	}
}

func TestAuditCommand(t *testing.T) {
	text := audittest.Log(audittest.Line{ID: 1, User: "bob"}, audittest.Line{ID: 2, At: 3 * time.Hour, Verb: "delete"}) + `{"cut`
	var packed bytes.Buffer
	z := gzip.NewWriter(&packed)
	z.Write([]byte(text))
	z.Close()
	log, damaged := filepath.Join(t.TempDir(), "events"), t.TempDir()
	for name, b := range map[string][]byte{log: []byte(text), filepath.Join(damaged, "audit.log.1.gz"): packed.Bytes()[:packed.Len()-9]} {
		if err := os.WriteFile(name, b, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, c := range []struct {
		args      []string
		code      int
		want, not string
	}{
		{[]string{log}, exitOK, "skipped 1 cut or damaged line", "could not read"},
		{[]string{log, log}, exitOK, "2 of 2 requests matched", "could not read"},
		{[]string{log, "--since", "2h"}, exitOK, "shop/o2", "bob"},
		{[]string{log, "--until", "2026-05-12 10:00", "--top", "user", "-o", "csv"}, exitOK, "bob,1,0,0,", "alice"},
		{[]string{log, "-n", "other"}, exitOK, "0 of 2 requests matched", "alice"},
		{[]string{damaged}, exitIncomplete, "could not read all of audit.log.1.gz", "error"},
		{[]string{log, "--since", "1h", "--until", "2h"}, exitUsage, "--since is later than --until", "alice"},
		{[]string{log, "--user", ""}, exitUsage, "--user is empty", "alice"},
		{[]string{log, "--code", "forbidden"}, exitUsage, "examples: 404, 5xx", "alice"},
		{[]string{sampleDir}, exitUsage, "--audit-log-path", "matched"},
	} {
		code, out, errs := command(t, append([]string{"audit"}, c.args...)...)
		if code != c.code || !strings.Contains(out+errs, c.want) || strings.Contains(out+errs, c.not) {
			t.Errorf("%q: exit %d:\n%s%s", c.args, code, out, errs)
		}
	}
}
