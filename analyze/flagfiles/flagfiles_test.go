package flagfiles

import (
	"strings"
	"testing"
)

func TestSumGoesByMeaning(t *testing.T) {
	a, _ := sum([]byte("kind: Policy\nrules:\n- level: None   # comment\n"))
	b, _ := sum([]byte("{\"rules\": [{\"level\": \"None\"}], \"kind\": \"Policy\"}"))
	c, _ := sum([]byte("kind: Policy\nrules:\n- level: Metadata\n"))
	if a != b {
		t.Error("spelling changes the sum")
	}
	if a == c {
		t.Error("another level has the same sum")
	}
	if d, _ := sum([]byte("not: [yaml")); d == "" {
		t.Error("what is no YAML has no sum")
	}
}

func TestRedaction(t *testing.T) {
	for s, want := range map[string]bool{
		"keys:\n- secret: REDACTED\n": true, "keys:\n- secret: <removed>\n": true, "keys:\n- secret: '****'\n": true,
		"keys:\n- secret: c2VjcmV0\n": false, "kind: x\n": false,
	} {
		if _, got := sum([]byte(s)); got != want {
			t.Errorf("%q: redacted %v", s, got)
		}
	}
}

func TestFaults(t *testing.T) {
	const policy, encryption = "audit-policy-file", "encryption-provider-config"
	head := "apiVersion: audit.k8s.io/v1\nkind: Policy\n"
	for _, c := range []struct {
		flag, file, want string
		line             int
	}{
		{policy, head + "rules:\n- level: Metadata\n", "", 0},
		{policy, "---\n" + head + "rules: [{level: None}]\n", "", 0},
		{policy, "rules: [{level: None}]\n", "has no kind (expected Policy)", 1},
		{policy, "kind: Pod\napiVersion: v1\n", "has kind Pod instead of Policy", 1},
		{policy, "# nothing\n", "is empty (expected kind Policy)", 1},
		{policy, "REDACTED\n", "", 0},
		{encryption, "kind: EncryptionConfig\napiVersion: v1\nresources: []\n", "", 0},
		{"authentication-config", "{}\n", "has no kind (expected AuthenticationConfiguration)", 1},
		{"client-ca-file", "whatever\n", "", 0},
	} {
		got := faultOf(c.flag, []byte(c.file))
		if got == nil {
			got = &Fault{}
		}
		if got.Says != c.want || got.Line != c.line {
			t.Errorf("%s %q: line %d %q, want line %d %q", c.flag, c.file, got.Line, got.Says, c.line, c.want)
		}
	}
	if got := faultOf(policy, []byte("kind: Policy\n rules: x\n- a\n")); got == nil || !strings.HasPrefix(got.Says, "is not valid YAML (") {
		t.Errorf("broken YAML: %+v", got)
	}
}
