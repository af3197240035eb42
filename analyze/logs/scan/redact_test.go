package scan

import (
	"cmp"
	"fmt"
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
)

func TestRedact(t *testing.T) {
	for in, want := range map[string]string{
		"started with [/worker --token=abcd1234 -v]":                "started with [/worker --token=xxxx1111 -v]",
		`exec "kubeadm" "--bootstrap-token abcdefgh"`:               `exec "kubeadm" "--bootstrap-token xxxxxxxx"`,
		`{\"Name\":\"key1\",\"Secret\":\"c2VjcmV0IGtleQ==\"}`:       `{\"Name\":\"key1\",\"Secret\":\"x1xxxxx1xxxxxx==\"}`,
		`Authorization: Bearer abcdefghijklmnopqrst.u`:              `Authorization: Bearer xxxxxxxxxxxxxxxxxxxx.x`,
		`POST https://hook/x?token=abc&y=1`:                         `POST https://hook/x?token=xxx&y=1`,
		`sent basic QUJDREVGR0hJSktMTU5P`:                           `sent basic xxxxxxxxx1xxxxxxxx1x`,
		`join --token abcdef.qwrtzpsdfghjklyv now`:                  `join --token xxxxxx.xxxxxxxxxxxxxxxx now`,
		`err="[invalid bearer token, square/go-jose: bad]"`:         "",
		`--authorization-mode=Node,RBAC`:                            "",
		"--service-account-key-file=/etc/sa.pub --token-ttl=24h":    "",
		"secret default-token missing, service-account-token stale": "",
		"&Event{ObjectMeta:{k8s-master.1898f3a2b4c5d6e7  default}}": "",
	} {
		if got := Redact(in); got != cmp.Or(want, in) {
			t.Errorf("got %s, want %s", got, cmp.Or(want, in))
		}
	}
}

// A pattern captures a value without the name that marks it.
func TestValuesAreRedactedWithTheirLine(t *testing.T) {
	s, err := New([]signature.Signature{{ID: "login", Means: "a login failed", Source: "this test", Versions: "all",
		By: signature.Any, Texts: []string{"login failed"}, Pattern: `user=(?P<user>\S+) password=(?P<word>\S+)`}})
	if err != nil {
		t.Fatal(err)
	}
	r, err := s.Scan(t.Context(), strings.NewReader("login failed for user=ann password=Winter26\n"), Options{})
	if err != nil {
		t.Fatal(err)
	}
	if st := r.Stat("login"); fmt.Sprint(st.Hits[0].Values, st.Values) != "[ann xxxxxx11] map[user:map[ann:1] word:map[xxxxxx11:1]]" {
		t.Error(st.Hits, st.Values)
	}
}
