package adm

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
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/etcdstore/storetest"
	"coldplane/bundle"
	"coldplane/report"
)

var asOf = time.Date(2026, 6, 1, 0, 0, 0, 0, time.UTC)

// A signer is a CA or a certificate made by one, with what it takes to sign.
type signer struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
	pem  string // base64 of the PEM
}

// issue makes a certificate; by nil signs itself and is a CA.
func issue(t *testing.T, by *signer, cn string, sans []string, from, to time.Time, usages ...x509.ExtKeyUsage) *signer {
	t.Helper()
	k, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	serial, err := rand.Int(rand.Reader, big.NewInt(1<<62))
	if err != nil {
		t.Fatal(err)
	}
	c := &x509.Certificate{SerialNumber: serial, Subject: pkix.Name{CommonName: cn}, DNSNames: sans, NotBefore: from, NotAfter: to,
		BasicConstraintsValid: true, IsCA: by == nil, KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: usages}
	parent, key := c, k
	if by != nil {
		parent, key = by.cert, by.key
	}
	der, err := x509.CreateCertificate(rand.Reader, c, parent, k.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	cert, err := x509.ParseCertificate(der)
	if err != nil {
		t.Fatal(err)
	}
	return &signer{cert, k, base64.StdEncoding.EncodeToString(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))}
}

// TestServed holds what ADM104 says of a caBundle beside the certificate of the
// service's TLS Secret: by signature, dates, names and use, in doubt nothing.
func TestServed(t *testing.T) {
	day := 24 * time.Hour
	from, to := asOf.Add(-100*day), asOf.Add(265*day)
	ca, other := issue(t, nil, "guard-ca", nil, from, to), issue(t, nil, "other-ca", nil, from, to)
	ended := issue(t, nil, "ended-ca", nil, from, asOf.Add(-day))
	name := []string{"web.guard.svc"}
	good := issue(t, ca, "web", name, from, to, x509.ExtKeyUsageServerAuth)
	both := base64.StdEncoding.EncodeToString(slices.Concat(decode(t, other.pem), decode(t, ca.pem)))
	secret := func(ns, n, typ, crt string) string {
		return fmt.Sprintf("object\napiVersion: v1\nkind: Secret\nmetadata: {name: %s, namespace: %s}\ntype: %s\ndata: {tls.crt: %s}\nend\n", n, ns, typ, crt)
	}
	tls := func(crt string) string { return secret("guard", "web-tls", "kubernetes.io/tls", crt) }
	const mounted = `object
apiVersion: v1
kind: Pod
metadata: {name: web-0, namespace: guard, labels: {app: web}}
spec: {containers: [{name: web, image: web}], volumes: [{name: c, projected: {sources: [{secret: {name: web-tls}}]}}]}
end
`
	for _, c := range []struct {
		name, bundle, more string
		want               string // regular expression; "" is no finding
		sure               report.Confidence
	}{
		{"signed", ca.pem, tls(good.pem), "", ""},
		{"either of two", both, tls(good.pem), "", ""},
		{"the certificate itself", good.pem, tls(good.pem), "", ""},
		{"other CA", other.pem, tls(good.pem), `did not sign its serving certificate. The certificate in Secret guard/web-tls was issued by "CN=guard-ca". The caBundle contains "CN=other-ca" \(key [0-9a-f]{12}\)`, report.Probable},
		{"other CA, mounted", other.pem, tls(good.pem) + mounted, `did not sign its serving certificate. The certificate in Secret guard/web-tls`, report.Certain},
		{"a second Secret fits", other.pem, tls(good.pem) + secret("guard", "web-new", "Opaque", issue(t, other, "web", name, from, to).pem), "", ""},
		{"a second Secret fits, the first is mounted", other.pem, tls(good.pem) + secret("guard", "web-new", "Opaque", issue(t, other, "web", name, from, to).pem) + mounted, `Secret guard/web-tls`, report.Certain},
		{"ended", ca.pem, tls(issue(t, ca, "web", name, from, asOf.Add(-day)).pem), `serves a certificate that expired on 2026-05-31. The certificate is in Secret guard/web-tls`, report.Probable},
		{"not yet", ca.pem, tls(issue(t, ca, "web", name, asOf.Add(day), to).pem), `not valid before 2026-06-02 00:00:00Z`, report.Probable},
		{"CA of several ended", base64.StdEncoding.EncodeToString(slices.Concat(decode(t, ended.pem), decode(t, other.pem))), tls(issue(t, ended, "web", name, from, to).pem),
			`CA in its caBundle that expired on 2026-05-31. That CA, "CN=ended-ca" \(key [0-9a-f]{12}\), signed the certificate in Secret guard/web-tls`, report.Probable},
		{"common name only", ca.pem, tls(issue(t, ca, "web.guard.svc", nil, from, to).pem), `names the Service only in its common name. Since 1.23, kube-apiserver requires the SAN web.guard.svc`, report.Probable},
		{"for clients", ca.pem, tls(issue(t, ca, "web", name, from, to, x509.ExtKeyUsageClientAuth).pem), `not valid for server authentication`, report.Probable},
		{"just rotated", other.pem, tls(issue(t, ca, "web", name, asOf.Add(-time.Minute), to).pem), "", ""},
		{"of another service", other.pem, tls(issue(t, ca, "db", []string{"db.guard.svc"}, from, to).pem), "", ""},
		{"of another namespace", other.pem, secret("else", "web-tls", "kubernetes.io/tls", good.pem), "", ""},
	} {
		t.Run(c.name, func(t *testing.T) {
			spec := fmt.Sprintf(`object
apiVersion: v1
kind: Service
metadata: {name: web, namespace: guard}
spec: {selector: {app: web}, ports: [{port: 443}]}
end
object
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingWebhookConfiguration
metadata: {name: guard}
webhooks:
- {name: a.example, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: guard, name: web}, caBundle: %s}, rules: [{operations: [CREATE], apiGroups: [""], apiVersions: [v1], resources: [pods]}]}
end
object key=/registry/apiregistration.k8s.io/apiservices/v1.guard.example
apiVersion: apiregistration.k8s.io/v1
kind: APIService
metadata: {name: v1.guard.example}
spec: {group: guard.example, version: v1, caBundle: %[1]s, service: {namespace: guard, name: web}}
end
`, c.bundle) + c.more
			var got []report.Finding
			for _, f := range ask(t, spec) {
				if f.Rule == "ADM104" {
					got = append(got, f)
				}
			}
			if c.want == "" {
				if len(got) > 0 {
					t.Fatalf("%s", got[0].Message)
				}
				return
			}
			if len(got) != 2 {
				t.Fatalf("%d findings, want the webhook's and the APIService's: %+v", len(got), got)
			}
			for _, f := range got {
				if !regexp.MustCompile(c.want).MatchString(f.Message) || f.Severity != report.High || f.Confidence != c.sure || len(f.Evidence) != 2 {
					t.Errorf("%s %s: %s", f.Severity, f.Confidence, f.Message)
				}
				for _, e := range f.Evidence {
					if strings.Contains(e.Excerpt, "BEGIN") {
						t.Errorf("the certificate itself is shown: %s", e.Excerpt)
					}
				}
			}
		})
	}
	t.Run("encrypted", func(t *testing.T) {
		spec := fmt.Sprintf("object\napiVersion: admissionregistration.k8s.io/v1\nkind: ValidatingWebhookConfiguration\nmetadata: {name: guard}\nwebhooks:\n- {name: a.example, sideEffects: None, admissionReviewVersions: [v1], clientConfig: {service: {namespace: guard, name: web}, caBundle: %s}}\nend\nput /registry/secrets/guard/web-tls enc=aescbc:key1 size=100\n", other.pem)
		set := open(t, spec)
		_, rs, err := analyze.New(t.Context(), set, analyze.Options{AsOf: asOf}).Evaluate(Rules.List())
		if err != nil {
			t.Fatal(err)
		}
		for _, r := range rs {
			if r.Rule == "ADM104" && (r.Outcome != report.Unknown || r.Gaps[0].Reason != string(bundle.Redacted)) {
				t.Errorf("%s %v", r.Outcome, r.Gaps)
			}
		}
	})
}

func decode(t *testing.T, b64 string) []byte {
	t.Helper()
	b, err := base64.StdEncoding.DecodeString(b64)
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func open(t *testing.T, spec string) *bundle.Set {
	t.Helper()
	files := map[string][]byte{"etcd/snapshot.db!etcd": []byte(spec)}
	if err := storetest.Make(files); err != nil {
		t.Fatal(err)
	}
	set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { set.Close() })
	return set
}

func ask(t *testing.T, spec string) []report.Finding {
	t.Helper()
	fs, _, err := analyze.New(t.Context(), open(t, spec), analyze.Options{AsOf: asOf}).Evaluate(Rules.List())
	if err != nil {
		t.Fatal(err)
	}
	return fs
}
