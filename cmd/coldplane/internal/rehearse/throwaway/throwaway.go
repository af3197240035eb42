// Package throwaway makes a copy of a PKI with new keys. Each key gets one replacement, and each certificate keeps
// its names, usages and issuer. So what fitted together still does, and what did not still does not.
package throwaway

import (
	"bytes"
	"crypto"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/rsa"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"math/big"
	"net"
	"net/netip"
	"slices"
	"strings"
	"time"

	"coldplane/bundle/decode/spki"
)

// A PKI holds the replacements. The zero value is empty.
type PKI struct {
	Issuers []*x509.Certificate // the originals among which the signer of a certificate is looked for
	Shift   time.Duration       // moves all validity, so that a certificate is as old as it was when it was collected

	keys map[spki.Fingerprint]crypto.Signer
}

// must is for operations on keys and templates of our own making.
func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// signer stays with RSA where the original has it, because cipher suites depend on that.
func (p *PKI) signer(original spki.Fingerprint, algorithm string) crypto.Signer {
	if p.keys == nil {
		p.keys = map[spki.Fingerprint]crypto.Signer{}
	}
	if p.keys[original] == nil && strings.HasPrefix(algorithm, "RSA") {
		p.keys[original] = must(rsa.GenerateKey(rand.Reader, 2048))
	} else if p.keys[original] == nil {
		p.keys[original] = must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader))
	}
	return p.keys[original]
}

func (p *PKI) signerOf(c *x509.Certificate) crypto.Signer {
	return p.signer(spki.OfCertificate(c), spki.Algorithm(c.PublicKey))
}

func encode(label string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: label, Bytes: der})
}

// Key returns the replacement of a private key, as PEM.
func (p *PKI) Key(original spki.Fingerprint, algorithm string) []byte {
	key := p.signer(original, algorithm)
	if k, ok := key.(*ecdsa.PrivateKey); ok { // kube-apiserver reads no public half from one in PKCS #8
		return encode("EC PRIVATE KEY", must(x509.MarshalECPrivateKey(k)))
	}
	return encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(key)))
}

// Replace returns a PEM file with the replacement of each key and certificate. A file with none that can be read stays as it is.
func (p *PKI) Replace(text []byte) (out []byte, err error) {
	blocks := spki.Parse(text).Blocks
	for _, b := range blocks {
		if b.Cert != nil && b.Cert.IsCA {
			p.Issuers = append(p.Issuers, b.Cert)
		}
	}
	if !slices.ContainsFunc(blocks, func(b spki.Block) bool { return !b.SPKI.IsZero() }) {
		return text, nil
	}
	for _, b := range blocks {
		switch {
		case b.Cert != nil:
			der, err := p.certificate(b.Cert)
			if err != nil {
				return nil, err
			}
			out = append(out, encode(b.Label, der)...)
		case b.Skipped:
		case b.SPKI.IsZero():
			out = append(out, encode(b.Label, []byte("invalid"))...)
		case b.Kind == spki.PrivateKey:
			out = append(out, p.Key(b.SPKI, b.Algorithm)...)
		default:
			out = append(out, encode("PUBLIC KEY", must(x509.MarshalPKIXPublicKey(p.signer(b.SPKI, b.Algorithm).Public())))...)
		}
	}
	return out, nil
}

func (p *PKI) certificate(c *x509.Certificate) ([]byte, error) {
	issuer := p.signer(sha256.Sum256(c.RawIssuer), "") // one that nobody trusts
	for _, candidate := range append([]*x509.Certificate{c}, p.Issuers...) {
		if bytes.Equal(candidate.RawSubject, c.RawIssuer) && candidate.CheckSignature(c.SignatureAlgorithm, c.RawTBSCertificate, c.Signature) == nil {
			issuer = p.signerOf(candidate)
		}
	}
	template := *c
	template.SignatureAlgorithm, template.NotBefore, template.NotAfter = 0, c.NotBefore.Add(p.Shift), c.NotAfter.Add(p.Shift)
	return x509.CreateCertificate(rand.Reader, &template, &x509.Certificate{RawSubject: c.RawIssuer, SubjectKeyId: c.AuthorityKeyId}, p.signerOf(c).Public(), issuer)
}

func administrator() *x509.Certificate {
	return &x509.Certificate{Subject: pkix.Name{CommonName: "coldplane-rehearsal", Organization: []string{"system:masters"}},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().AddDate(0, 1, 0), KeyUsage: x509.KeyUsageDigitalSignature}
}

// StandIn returns a certificate and its key, as PEM, for where the input has none. It serves as a CA, as a server at some addresses and as an administrator.
func (p *PKI) StandIn(addresses ...netip.Addr) (certificate, key []byte) {
	c, signer := administrator(), p.signer(spki.Fingerprint{}, "RSA")
	c.IsCA, c.BasicConstraintsValid, c.KeyUsage, c.SerialNumber = true, true, c.KeyUsage|x509.KeyUsageCertSign, big.NewInt(1)
	c.NotBefore, c.NotAfter = time.Unix(0, 0), time.Unix(1<<33, 0) // every call gives the same bytes
	c.DNSNames, c.IPAddresses = []string{"localhost"}, []net.IP{net.IPv4(127, 0, 0, 1), net.IPv6loopback}
	for _, a := range addresses {
		c.IPAddresses = append(c.IPAddresses, a.AsSlice())
	}
	return encode("CERTIFICATE", must(x509.CreateCertificate(rand.Reader, c, c, signer.Public(), signer))), p.Key(spki.Fingerprint{}, "RSA")
}

// Administrator returns a client certificate from the last CA in a file that Replace or StandIn has made, or none.
func (p *PKI) Administrator(cas []byte) (out []tls.Certificate) {
	for _, b := range spki.Parse(cas).Blocks {
		for _, key := range p.keys {
			if b.Cert == nil || must(spki.Of(key.Public())) != b.SPKI {
				continue
			}
			own, c := must(ecdsa.GenerateKey(elliptic.P256(), rand.Reader)), administrator()
			c.Subject.CommonName += "-client"
			if der, err := x509.CreateCertificate(rand.Reader, c, b.Cert, own.Public(), key); err == nil {
				out = []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: own}}
			}
		}
	}
	return out
}

// Encode returns a result of Administrator as PEM.
func Encode(c tls.Certificate) (certificate, key []byte) {
	return encode("CERTIFICATE", c.Certificate[0]), encode("PRIVATE KEY", must(x509.MarshalPKCS8PrivateKey(c.PrivateKey)))
}
