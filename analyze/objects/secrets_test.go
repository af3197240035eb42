package objects

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/base64"
	"encoding/pem"
	"fmt"
	"math/big"
	"strings"
	"testing"
	"time"

	"coldplane/bundle/decode/spki"
)

// pair makes a self-signed certificate and its key, both PEM in base64.
func pair(t *testing.T) (crt, key string, fp spki.Fingerprint) {
	t.Helper()
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: big.NewInt(7), Subject: pkix.Name{CommonName: "hook.policy.svc"},
		NotBefore: time.Now(), NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, c, c, k.Public(), k)
	if err != nil {
		t.Fatal(err)
	}
	kd, err := x509.MarshalPKCS8PrivateKey(k)
	if err != nil {
		t.Fatal(err)
	}
	if fp, err = spki.Of(k.Public()); err != nil {
		t.Fatal(err)
	}
	b64 := func(label string, der []byte) string {
		return base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der}))
	}
	return b64("CERTIFICATE", der), b64("PRIVATE KEY", kd), fp
}

func TestTLSSecrets(t *testing.T) {
	crt, key, fp := pair(t)
	_, other, _ := pair(t)
	secret := func(name, typ, crt, key string) string {
		return fmt.Sprintf(`
object
apiVersion: v1
kind: Secret
metadata: {name: %s, namespace: policy}
type: %s
data: {tls.crt: %s, tls.key: %s, ca.crt: %s}
end
`, name, typ, crt, key, crt)
	}
	l := set(t, secret("hook", "kubernetes.io/tls", crt, key)+secret("opaque", "Opaque", crt, other)+secret("bare", "Opaque", `""`, `""`)).TLSSecrets()
	if len(l.Items) != 2 || l.Total != 3 {
		t.Fatalf("%d of %d Secrets: %+v", len(l.Items), l.Total, l)
	}
	a, b := l.Items[0].Value, l.Items[1].Value
	if a.Namespace != "policy" || a.Name != "hook" || a.Key != fp || len(a.CA.Blocks) != 1 || a.Certificate.Blocks[0].Cert.Subject.CommonName != "hook.policy.svc" {
		t.Errorf("%+v", a)
	}
	if b.Name != "opaque" || b.Key == fp || b.Certificate.Blocks[0].SPKI != fp {
		t.Errorf("a key that is not the certificate's: %+v", b)
	}
}

// TestSecretIsNotShownElsewhere: not as a tool's copy of it, not as what damage made a name.
func TestSecretIsNotShownElsewhere(t *testing.T) {
	d, err := NewDecoder()
	if err != nil {
		t.Fatal(err)
	}
	o, err := d.Object("", []byte(`{"apiVersion":"v1","kind":"Secret","metadata":{"annotations":{"tool.example/original":"CANARY","kubernetes.io/service-account.name":"sa"}}}`))
	if got, want := fmt.Sprint(o["metadata"]), "map[annotations:map[kubernetes.io/service-account.name:sa tool.example/original:<6 characters, not shown>]]"; got != want {
		t.Errorf("%s, %v", got, err)
	}
	if o, err := d.Object("", []byte("k8s\x00\n\f\n\x02v1\x12\x06Secret\x12\x0d\x1a\x0b\n\x01a\x12\x06CANARY")); err == nil || !strings.Contains(err.Error(), "Secret is corrupt") {
		t.Errorf("%v, %v", o, err)
	}
}

func TestObjectOfOddValues(t *testing.T) {
	d, err := NewDecoder()
	if err != nil {
		t.Fatal(err)
	}
	if o, err := d.Object("secrets", []byte(`{"kind":"Secrat","Data":{"a":"CANARY"}}`)); err != nil || strings.Contains(fmt.Sprint(o), "CANARY") {
		t.Errorf("%v, %v", o, err)
	}
	if _, err := d.Object("", []byte(strings.Repeat(`{"a":`, 4000)+"1"+strings.Repeat("}", 4000))); err == nil {
		t.Error("an object that is 1,000 times its size in print is accepted")
	}
}
