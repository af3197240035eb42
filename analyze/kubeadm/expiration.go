package kubeadm

import (
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/layout"
	"coldplane/internal/text/lazyregexp"
)

// An Expiry is a row of "kubeadm certs check-expiration", or what openssl printed of
// one certificate, as somebody saved it.
type Expiry struct {
	Name     string // "apiserver", "admin.conf"
	OpenSSL  bool   // it is openssl's
	NotAfter time.Time
	Text     string
	Ref      bundle.Ref
}

var expiryRow = lazyregexp.New(`^(\S+) +([A-Z][a-z]{2} \d\d, \d{4} \d\d:\d\d) UTC +(?:<invalid>|\d+[smhdy]\S*) `)

// Expirations are the leaf certificates of such tables. The CAs follow in a
// table of their own and are left out.
var Expirations = &analyze.Fact[[]Expiry]{
	Name:  "kubeadm.expirations",
	Kinds: []bundle.Kind{bundle.KindPKI},
	Compute: func(c *analyze.Ctx) ([]Expiry, error) {
		n := c.Node()
		var out []Expiry
		for f, lines := range n.Saved() {
			for i, line := range lines {
				if strings.HasPrefix(line, "CERTIFICATE AUTHORITY ") {
					break
				}
				if m := expiryRow.FindStringSubmatch(line + " "); m != nil {
					if t, err := time.Parse("Jan 02, 2006 15:04", m[2]); err == nil {
						out = append(out, Expiry{Name: m[1], NotAfter: t, Text: strings.Join(strings.Fields(line), " "), Ref: f.Line(i + 1)})
					}
				}
			}
			out = append(out, ofOpenSSL(f, lines)...)
		}
		if len(out) == 0 && !layout.Of(n).Kubeadm {
			return nil, analyze.Missing(bundle.KindPKI, n.Name, bundle.NotCollected, "")
		}
		if len(out) == 0 {
			return nil, analyze.Missing(bundle.KindPKI, n.Name, bundle.NotCollected, "no saved output of kubeadm certs check-expiration")
		}
		return out, nil
	},
}

var (
	notAfter    = lazyregexp.New(`(?i)not ?after ?[:=] ?([A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d \d{4}) GMT`)
	certFile    = lazyregexp.New(`([\w./-]+\.(?:crt|pem|cer))\b`)
	certSubject = lazyregexp.New(`(?i)^\s*subject ?[:=].*CN ?= ?([^,/]+)`)
)

// ofOpenSSL reads what "openssl x509" prints: the end of a certificate, below the
// command or a line that names its file, or beside its subject. CAs are left out.
func ofOpenSSL(f *bundle.File, lines []string) (out []Expiry) {
	file, subject := "", ""
	for i, line := range lines {
		if m := certFile.FindStringSubmatch(line); m != nil {
			file, subject = m[1], ""
		}
		if m := certSubject.FindStringSubmatch(line); m != nil {
			subject = strings.TrimSpace(m[1])
			if n := len(out) - 1; n >= 0 && out[n].Name == "" { // -text prints it after the dates
				out[n].Name = subject
			}
		}
		m := notAfter.FindStringSubmatch(line)
		if m == nil {
			continue
		}
		t, err := time.Parse("Jan _2 15:04:05 2006", m[1])
		if err != nil {
			continue
		}
		name := subject
		if file != "" {
			name = strings.TrimSuffix(path.Base(file), path.Ext(file))
			if path.Base(path.Dir(file)) == "etcd" {
				name = "etcd-" + name
			}
		}
		out = append(out, Expiry{Name: name, OpenSSL: true, NotAfter: t, Text: strings.TrimSpace(line), Ref: f.Line(i + 1)})
	}
	return slices.DeleteFunc(out, func(e Expiry) bool {
		return e.Name == "" || e.Name == "ca" || strings.HasSuffix(e.Name, "-ca") || e.Name == "kubernetes"
	})
}
