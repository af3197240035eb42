package auditview

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/auditlog"
	"coldplane/internal/evidence/auditlog/audittest"
	"coldplane/internal/model/audittrail"
)

type line = audittest.Line

func trailOf(t *testing.T, files map[string]string) *audittrail.Trail {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		name = filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	trail, err := audittrail.Of(analyze.New(t.Context(), set, analyze.Options{}))
	if err != nil {
		t.Fatal(err)
	}
	return trail
}

func list(t *testing.T, trail *audittrail.Trail, terms Terms) (rows []request, sum Summary) {
	t.Helper()
	f, err := terms.Compile()
	if err != nil {
		t.Fatal(err)
	}
	var b strings.Builder
	var doc struct{ Items []request }
	if sum, err = List(t.Context(), &b, trail, f, Output{Format: "json"}); err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal([]byte(b.String()), &doc); err != nil {
		t.Fatal(err)
	}
	return doc.Items, sum
}

func TestListMergesNodes(t *testing.T) {
	at := func(i int) line { return line{ID: i, At: time.Duration(i) * time.Second} }
	slow := at(0)
	slow.Took = time.Minute
	const rotated = "audit-2026-05-12T09-30-02.000.log"
	for name, c := range map[string]struct{ old, cp1, cp2, mark string }{
		"roots":       {"nodes/cp1/var/log/kubernetes/" + rotated, "nodes/cp1/var/log/kubernetes/audit.log", "nodes/cp2/var/log/kube-apiserver/audit.log", "README"},
		"loose":       {"cp1/" + rotated, "cp1/audit.log", "cp2/audit.log", "README"},
		"must-gather": {"audit_logs/kube-apiserver/cp1-" + rotated, "audit_logs/kube-apiserver/cp1-audit.log", "audit_logs/kube-apiserver/cp2-audit.log", "cluster-scoped-resources/x"},
	} {
		rows, sum := list(t, trailOf(t, map[string]string{c.mark: "x",
			c.old: audittest.Log(at(1)), c.cp1: audittest.Log(at(3), slow) + `{"cut`, c.cp2: audittest.Log(at(2), at(4))}), Terms{})
		var got string
		for _, r := range rows {
			got += fmt.Sprintf("%s@%s ", r.Name, r.Node)
		}
		if got != "o0@cp1 o1@cp1 o2@cp2 o3@cp1 o4@cp2 " || sum.Skipped != 1 {
			t.Errorf("%s: got %s, %+v", name, got, sum)
		}
	}
}

func TestFilter(t *testing.T) {
	trail := trailOf(t, map[string]string{"any.txt": audittest.Log(
		line{ID: 1, Verb: "delete", Resource: "namespaces"},
		line{ID: 2, Verb: "deletecollection", Resource: "networkpolicies", Code: 403, User: "system:node:a"},
		line{ID: 3, More: `,"impersonatedUser":{"username":"bob"},"objectRef":{"apiGroup":"networking.k8s.io","resource":"ingresses","subresource":"status"}`})})
	for _, c := range []struct {
		terms Terms
		want  string
	}{
		{Terms{Verbs: []string{"DELETE"}}, "o1o2"},
		{Terms{Verbs: []string{"delete"}, Codes: []string{"4xx", "500"}}, "o2"},
		{Terms{Resources: []string{"ns", "NetworkPolicy"}}, "o1o2"},
		{Terms{Resources: []string{"ingress.networking/status"}}, "o3"},
		{Terms{Resources: []string{"ingresses.apps", "ns/status"}}, ""},
		{Terms{Users: []string{"bob", "system:node:*"}}, "o2o3"},
		{Terms{Names: []string{"o1"}, Namespaces: []string{"shop"}}, "o1"},
	} {
		var got string
		rows, _ := list(t, trail, c.terms)
		for _, r := range rows {
			got += r.Name
		}
		if got != c.want {
			t.Errorf("%+v: got %q, want %q", c.terms, got, c.want)
		}
	}
	for _, bad := range []Terms{{Verbs: []string{"remove"}}, {Codes: []string{"40x"}}, {Resources: []string{"/exec"}}, {Users: []string{""}}} {
		if _, err := bad.Compile(); err == nil {
			t.Errorf("%+v is accepted", bad)
		}
	}
}

func TestTopEscapes(t *testing.T) {
	const user = `=cmd\u001b[2J`
	trail := trailOf(t, map[string]string{"audit.log": audittest.Log(line{ID: 1}, line{ID: 2, User: user, Verb: "create"}, line{ID: 3, User: user, Code: 500})})
	for format, want := range map[string]string{"csv": "\r\n'=cmd", "text": "66.7%", "json": `"requests":2,"writes":1,"errors":1`} {
		var b strings.Builder
		sum, err := Top(t.Context(), &b, trail, &Filter{}, "user", 1, Output{Format: format})
		if got := b.String(); err != nil || sum.MoreRows != 1 || !strings.Contains(got, want) || strings.ContainsRune(got, 0x1b) {
			t.Errorf("%s: %v, %+v:\n%s", format, err, sum, got)
		}
	}
}

func TestRankingIsBounded(t *testing.T) {
	g, e, long := ranking{byKey: map[string]*rank{}}, &auditlog.Event{}, strings.Repeat("k", 1000)
	for i := range 40_000 {
		if g.add(fmt.Sprint(long, i), e); i >= 20_000 && i%100 == 0 {
			g.add("late", e)
		}
	}
	if top := g.sorted()[0]; g.size > maxRanksSize+2000 || g.undercount == 0 || top.Key != "late" || top.Requests+g.undercount < 200 {
		t.Errorf("%d bytes, undercount %d, %.10s has %d", g.size, g.undercount, top.Key, top.Requests)
	}
}
