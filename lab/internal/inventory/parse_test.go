package inventory

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"net"
	"slices"
	"testing"
)

// changedKeys returns the items in which two files differ.
func changedKeys(t *testing.T, parse func([]byte) (Source, error), before, after string) (changed []string) {
	t.Helper()
	read := func(text string) Source {
		s, err := parse([]byte(text))
		if err != nil {
			t.Fatal(err)
		}
		return s
	}
	for _, d := range compareSource(nil, read(before), read(after), true) {
		changed = append(changed, d.Key)
	}
	return changed
}

func certificate(t *testing.T, template x509.Certificate) string {
	t.Helper()
	public, private, err := ed25519.GenerateKey(nil)
	if err != nil {
		t.Fatal(err)
	}
	der, err := x509.CreateCertificate(rand.Reader, &template, &x509.Certificate{}, public, private)
	if err != nil {
		t.Fatal(err)
	}
	return string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
}

func TestFilesDifferOnlyInWhatTheySay(t *testing.T) {
	const pod = `spec: {containers: [{name: etcd, image: "etcd:1", command: [etcd, --a=1, --b], env: [{name: A, value: "1"}, {name: B, value: "2"}]}]}`
	full := certificate(t, x509.Certificate{Subject: pkix.Name{CommonName: "admin", Organization: []string{"masters"}}, IPAddresses: []net.IP{{10, 0, 0, 1}}})
	bare := certificate(t, x509.Certificate{Subject: pkix.Name{CommonName: "admin"}})
	kubeconfig := func(server, cert string) string {
		return "clusters: [{cluster: {server: " + server + "}}]\nusers: [{user: {client-certificate-data: " + base64.StdEncoding.EncodeToString([]byte(cert)) + "}}]"
	}
	other := func(data []byte) (Source, error) { return parseOther("policy.yaml", data) }
	for name, c := range map[string]struct {
		parse         func([]byte) (Source, error)
		before, after string
		want          []string
	}{
		"order in a manifest": {parseManifest, pod, `# comment
spec: {containers: [{name: etcd, image: "etcd:1", command: [etcd], args: [--b=true, "--a=1"], resources: {}, env: [{name: B, value: "2"}, {name: A, value: "1"}]}]}`, nil},
		"manifest": {parseManifest, pod, `spec: {containers: [{name: etcd, image: "etcd:2", command: [etcd, --a=1, --a=2, --b], env: [{name: B, value: "2"}]}]}`,
			[]string{"--a", "container.env[A].value", "image"}},
		"extraArgs":     {parseYAML, "extraArgs: [{name: a, value: x}, {name: b, value: z}]", "extraArgs: [{name: b, value: z}]", []string{"extraArgs[a].value"}},
		"containerd":    {parseTOML, "[a]\nb = 1\nc = ['x']", "a.b = 1", []string{"a.c[x]"}},
		"environment":   {parseEnvironment, "ARGS=\"--a=1 --b=2\"\nETCD_NAME=x", "# comment\nARGS=--b=2\nETCD_NAME=y", []string{"--a", "ETCD_NAME"}},
		"unit":          {parseUnit, "[Service]\nEnvironment=A=1\nEnvironment=B=2", "[Service]\nEnvironment=B=2", []string{"Service.Environment"}},
		"certificate":   {parseCertificate, full, bare, []string{"SAN 10.0.0.1", "renewed", "subject O masters"}},
		"kubeconfig":    {parseKubeconfig, kubeconfig("a", full), kubeconfig("b", bare), []string{"SAN 10.0.0.1", "renewed", "server", "subject O masters"}},
		"other, layout": {other, "{a: 1, keys: [p, q]}", "keys: [p, q]\na: 1", nil},
		"other, order":  {other, "keys: [p, q]", "keys: [q, p]", []string{"content"}},
	} {
		if got := changedKeys(t, c.parse, c.before, c.after); !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}
