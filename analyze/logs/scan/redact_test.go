package scan

import "testing"

func TestRedactFlags(t *testing.T) {
	for in, want := range map[string]string{
		"started with [/worker --token=abcd1234 -v]":                "started with [/worker --token=[removed] -v]",
		`exec "kubeadm" "--bootstrap-token abcdefgh"`:               `exec "kubeadm" "--bootstrap-token [removed]"`,
		"--service-account-key-file=/etc/sa.pub --token-ttl=24h":    "--service-account-key-file=/etc/sa.pub --token-ttl=24h",
		"secret default-token missing, service-account-token stale": "secret default-token missing, service-account-token stale",
		"PA\u017f\u017fWORD=hunter22":                               "PA\u017f\u017fWORD=[removed]",
	} {
		if got := Redact(in); got != want {
			t.Errorf("%q: %q, want %q", in, got, want)
		}
	}
}

// FuzzRedact: looking for the words first changes nothing, however a text is made.
func FuzzRedact(f *testing.F) {
	for _, s := range []string{
		"Authorization: Bearer abcdefghijklmnop0123", "PASSWORD = hunter22", "join --token ab12cd.0123456789abcdef now",
		"x.ab12cd.0123456789abcdef.y", "https://user:secret@host/path?Token=1", "GET /hook?key=abc&sig=d",
		"-----BEGIN EC" + " PRIVATE KEY-----abc", "eyJhbGciOiJSUzI1NiJ9.eyJpc3MiOiJr.c2ln", "\u212Aey \xff Basic QUJDREVGR0hJSktMTU5P",
	} {
		f.Add(s)
	}
	f.Fuzz(func(t *testing.T, s string) {
		want := s
		for _, p := range secrets {
			want = p.re.ReplaceAllString(want, p.by)
		}
		if got := Redact(s); got != want {
			t.Errorf("%q: %q, want %q", s, got, want)
		}
	})
}

// kube-apiserver quotes the key of an EncryptionConfiguration that it refuses.
func TestRedactQuotedSecret(t *testing.T) {
	for in, want := range map[string]string{
		`{"Name":"key1","Secret":"c2VjcmV0IGtleQ=="}`:         `{"Name":"key1","Secret":"[removed]"}`,
		`{\"Name\":\"key1\",\"Secret\":\"c2VjcmV0IGtleQ==\"}`: `{\"Name\":\"key1\",\"Secret\":\"[removed]\"}`,
	} {
		if got := Redact(in); got != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
