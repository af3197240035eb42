package pki

import (
	"bytes"
	"encoding/pem"
	"maps"
	"slices"
	"strings"
	"testing"

	"coldplane/analyze/analyzetest"
	"coldplane/analyze/pki/pkitest"
)

// What openssl reads and the control plane does not load is a finding, and what
// the control plane passes over is none. The expectations are what
// crypto/tls.X509KeyPair and a handshake, client-go's util/cert.ParseCertsPEM
// and etcd's tlsutil.NewCertPool say of the same files.
func TestLoadedAsGoLoads(t *testing.T) {
	const pki = "etc/kubernetes/pki/"
	badDER := "-----BEGIN CERTIFICATE-----\nMIIBAAAA\n-----END CERTIFICATE-----\n"
	noPEM := "-----BEGIN CERTIFICATE-----\n!!!!\n-----END CERTIFICATE-----\n"
	relabel := func(label string) func(b []byte, all map[string][]byte) []byte {
		return func(b []byte, _ map[string][]byte) []byte {
			return bytes.ReplaceAll(b, []byte(" CERTIFICATE-"), []byte(" "+label+"-"))
		}
	}
	add := func(s string) func([]byte, map[string][]byte) []byte {
		return func(b []byte, _ map[string][]byte) []byte { return append(slices.Clip(b), s...) }
	}
	withHeaders := func(b []byte, _ map[string][]byte) []byte {
		p, _ := pem.Decode(b)
		p.Headers = map[string]string{"Name": "x"}
		return pem.EncodeToMemory(p)
	}
	copyOf := func(name string) func([]byte, map[string][]byte) []byte {
		return func(_ []byte, all map[string][]byte) []byte { return all[pki+name] }
	}
	for name, c := range map[string]struct {
		file string
		edit func(b []byte, all map[string][]byte) []byte
		want []string
	}{
		"trusted label":           {"apiserver.crt", relabel("TRUSTED CERTIFICATE"), []string{"PKI201 critical apiserver.crt"}},
		"x509 label":              {"apiserver.crt", relabel("X509 CERTIFICATE"), []string{"PKI201 critical apiserver.crt"}},
		"headers in a leaf":       {"apiserver.crt", withHeaders, nil},
		"second block unparsable": {"apiserver.crt", add(badDER), []string{"PKI201 critical apiserver.crt"}},
		"second block no PEM":     {"apiserver.crt", add(noPEM), nil},
		"CA with headers":         {"ca.crt", withHeaders, []string{"PKI202 critical ca.crt"}},
		"CA trusted label":        {"ca.crt", relabel("TRUSTED CERTIFICATE"), []string{"PKI201 critical ca.crt", "PKI202 critical ca.crt"}},
		"CA and unparsable":       {"ca.crt", add(badDER), []string{"PKI202 critical ca.crt"}},
		"CA and no PEM":           {"ca.crt", add(noPEM), nil},
		"etcd CA and unparsable":  {"etcd/ca.crt", add(badDER), []string{"PKI202 critical etcd/ca.crt"}},
		"etcd CA and a key":       {"etcd/ca.crt", func(b []byte, all map[string][]byte) []byte { return append(slices.Clip(b), all[pki+"sa.pub"]...) }, []string{"PKI202 critical etcd/ca.crt"}},
		"cluster CA and a key":    {"ca.crt", func(b []byte, all map[string][]byte) []byte { return append(slices.Clip(b), all[pki+"sa.pub"]...) }, nil},
		"key cut off":             {"apiserver.key", func(b []byte, _ map[string][]byte) []byte { return b[:len(b)-30] }, []string{"PKI201 critical apiserver.crt"}},
		"a public key for a key":  {"apiserver.key", copyOf("sa.pub"), []string{"PKI201 critical apiserver.crt"}},
		"a certificate for a key": {"apiserver.key", copyOf("apiserver.crt"), []string{"PKI201 critical apiserver.crt"}},
		"a placeholder for a key": {"apiserver.key", func([]byte, map[string][]byte) []byte {
			return pemText("(removed by the collector " + strings.Repeat(".", 200) + ")")
		}, nil},
		"a short text for a key": {"apiserver.key", func([]byte, map[string][]byte) []byte {
			return pemText("xxxx")
		}, nil},
		"key with CRLF, text, BOM": {"apiserver.key", func(b []byte, _ map[string][]byte) []byte {
			return append([]byte("Bag Attributes\r\n"), bytes.ReplaceAll(b, []byte("\n"), []byte("\r\n"))...)
		}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			files, err := analyzetest.Base("single")
			if err != nil {
				t.Fatal(err)
			}
			files["x!pki"] = []byte("keys files")
			if err := pkitest.Make(files); err != nil {
				t.Fatal(err)
			}
			at := ""
			for p := range maps.Keys(files) {
				if strings.HasSuffix(p, pki+c.file) {
					at = p
				}
			}
			if at == "" {
				t.Fatalf("no %s in the tree", c.file)
			}
			all := map[string][]byte{}
			for p, b := range files {
				if i := strings.Index(p, "etc/kubernetes"); i >= 0 {
					all[p[i:]] = b
				}
			}
			files[at] = c.edit(files[at], all)
			got := brief(ask(t, archive(t, files), analyzetest.DefaultAsOf))
			if want := append([]string{}, c.want...); !slices.Equal(got, want) {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
}

// pemText is a text between the lines of a private key; put together here so
// that nothing in the tree looks like a key.
func pemText(s string) []byte {
	const dashes, label = "-----", " PRIVATE KEY-----\n"
	return []byte(dashes + "BEGIN" + label + s + "\n" + dashes + "END" + label)
}

// A kubeconfig of which client-go makes no client stops the component it is for.
func TestUnusableKubeconfig(t *testing.T) {
	files, err := analyzetest.Base("single")
	if err != nil {
		t.Fatal(err)
	}
	files["x!pki"] = nil
	if err := pkitest.Make(files); err != nil {
		t.Fatal(err)
	}
	for p, b := range files {
		if strings.HasSuffix(p, "etc/kubernetes/scheduler.conf") {
			files[p] = bytes.Replace(b, []byte("current-context: "), []byte("current-context: x"), 1)
		}
	}
	var got []string
	for _, f := range ask(t, archive(t, files), analyzetest.DefaultAsOf) {
		if f.Rule == "PKI303" {
			got = append(got, string(f.Severity)+" "+f.Message)
		}
	}
	if want := []string{`critical scheduler.conf is not a valid kubeconfig: current-context "xsystem:kube-scheduler@kubernetes" is not defined. kube-scheduler cannot start with it.`}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}
