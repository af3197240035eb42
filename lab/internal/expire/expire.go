// Package expire signs certificates again with dates in the past, so that a scenario
// need not change the clock.
package expire

import (
	"bytes"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strings"
	"time"
)

var (
	pemCertificate    = regexp.MustCompile(`(?s)-----BEGIN CERTIFICATE-----.*?-----END CERTIFICATE-----\n`)
	clientCertificate = regexp.MustCompile(`client-certificate-data: (\S+)`)
)

// File makes the first certificate of a PEM file, or the client certificate of a
// kubeconfig, one that was valid for a year until end. Its issuer must be among
// authorities: files NAME.crt with NAME.key beside them.
func File(path string, end time.Time, authorities []string) error {
	data, err := os.ReadFile(path)
	if err != nil {
		return err
	}
	old, encode := pemCertificate.Find(data), func(b []byte) []byte { return b }
	if m := clientCertificate.FindSubmatch(data); m != nil {
		if old, err = base64.StdEncoding.AppendDecode(nil, m[1]); err != nil {
			return fmt.Errorf("%s: %w", path, err)
		}
		encode = func(b []byte) []byte { return base64.StdEncoding.AppendEncode(nil, b) }
	}
	expired, err := sign(old, end, authorities)
	if err != nil {
		return fmt.Errorf("%s: %w", path, err)
	}
	return os.WriteFile(path, bytes.Replace(data, encode(old), encode(expired), 1), 0o600)
}

func sign(certificate []byte, end time.Time, authorities []string) ([]byte, error) {
	block, _ := pem.Decode(certificate)
	if block == nil {
		return nil, errors.New("no certificate")
	}
	cert, err := x509.ParseCertificate(block.Bytes)
	if err != nil {
		return nil, err
	}
	for _, path := range authorities {
		ca, err := tls.LoadX509KeyPair(path, strings.TrimSuffix(path, ".crt")+".key")
		if err != nil || cert.CheckSignatureFrom(ca.Leaf) != nil {
			continue
		}
		cert.NotBefore, cert.NotAfter = end.AddDate(-1, 0, 0), end
		if block.Bytes, err = x509.CreateCertificate(rand.Reader, cert, ca.Leaf, cert.PublicKey, ca.PrivateKey); err != nil {
			return nil, err
		}
		return pem.EncodeToMemory(block), nil
	}
	return nil, fmt.Errorf("the key of its issuer, %s, was not found", cert.Issuer)
}
