package spki

import (
	"bytes"
	"crypto/sha256"
	"crypto/x509"
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"math/big"
	"slices"
	"strings"
	"time"

	"coldplane/bundle/decode/bound"
)

// Limits of one PEM file.
var (
	MaxBytes  = bound.Size("pem-bytes", 1<<20, "size of one certificate or key file")
	MaxBlocks = bound.New("pem-blocks", 256, "certificates and keys in one file")
)

// A Kind is what a PEM block holds.
type Kind int

// Kinds of a block. A certificate under another label than CERTIFICATE, which
// openssl reads and Go does not (crypto/tls.X509KeyPair), is Other.
const (
	Other Kind = iota
	Certificate
	PublicKey
	PrivateKey
)

// A Block is one PEM block. Of a private key it holds the public fingerprint
// only.
type Block struct {
	Kind      Kind
	Label     string // the PEM type, "CERTIFICATE"
	Line      int    // 1-based line of BEGIN
	SPKI      Fingerprint
	Algorithm string // "RSA-2048"; "" when not known
	Encrypted bool   // a private key under a passphrase
	Headers   bool   // it has PEM headers: pools of CAs pass over it (crypto/x509.CertPool, client-go cert.ParseCertsPEM)
	Skipped   bool   // no valid PEM: Go's reader passes over it to the next block
	Size      int    // bytes of the region in the file

	// Placeholder: words in the region say that its content was taken out.
	Placeholder bool

	// Cert is set for a certificate Go can parse. When it cannot, Err says
	// why, and Partial holds what could be read all the same.
	Cert    *x509.Certificate
	Partial *Partial
	Err     error
}

// minKeyBytes is below what any private key in PEM takes (Ed25519: 119 bytes).
// Shorter regions are placeholders for a key that was taken out.
const minKeyBytes = 100

// BrokenKey reports a private key that is there and cannot be loaded.
func (b Block) BrokenKey() bool {
	return b.Kind == PrivateKey && b.Err != nil && b.Size >= minKeyBytes && !b.Placeholder
}

// Partial is what can be read of a certificate that crypto/x509 refuses, for
// instance because of a negative serial number.
type Partial struct {
	Serial              *big.Int
	NotBefore, NotAfter time.Time
}

// A File is the content of one PEM file.
type File struct {
	Blocks    []Block
	Truncated *bound.Limit // the limit behind which nothing was read; nil when all was
	Marker    string       // the text that stands in place of a removed key; "" otherwise
	Empty     bool         // nothing but white space
	Form      string       // what the file is when it holds a certificate in a form that is no PEM
	DER       *Block       // that certificate, if the form is DER. It is not in Blocks: no component loads it
}

var (
	beginMark = []byte("-----BEGIN ")
	endMark   = []byte("-----END ")
	dashes    = []byte("-----")
)

// Parse reads a PEM file. It never fails: a block that is not what its label
// says is returned with Err. Private key bytes decoded on the way are wiped.
func Parse(data []byte) File {
	var f File
	if m := MaxBytes.Get(); len(data) > m {
		data, f.Truncated = data[:m], MaxBytes
	}
	if marker, ok := Marker(data); ok {
		f.Marker = marker
		return f
	}
	f.Empty, f.Form = len(bytes.TrimSpace(data)) == 0, form(data)
	if f.Form == formDER {
		f.DER = &Block{Kind: Certificate, Label: "CERTIFICATE", Size: len(data)}
		f.DER.certificate(bytes.Clone(data)) // callers wipe data
		return f
	}
	line, open := 0, -1 // open: offset of a BEGIN without END
	openLine := 0
	flush := func(end int, closed bool) {
		if open < 0 {
			return
		}
		f.Blocks = append(f.Blocks, block(data[open:end], closed))
		f.Blocks[len(f.Blocks)-1].Line = openLine
		open = -1
	}
	for off := 0; off < len(data); {
		line++
		next := len(data)
		if i := bytes.IndexByte(data[off:], '\n'); i >= 0 {
			next = off + i + 1
		}
		text := bytes.TrimSpace(data[off:next])
		switch {
		case bytes.HasPrefix(text, beginMark):
			flush(off, false)
			if len(f.Blocks) >= MaxBlocks.Get() {
				f.Truncated = MaxBlocks
				return f
			}
			open, openLine = off, line
		case bytes.HasPrefix(text, endMark):
			flush(next, true)
		}
		off = next
	}
	flush(len(data), false)
	return f
}

const formDER = "DER, the binary form"

// form tells the forms in which people leave certificates although nobody but
// their tool reads them.
func form(data []byte) string {
	switch {
	case bytes.HasPrefix(data, []byte("\xff\xfe")), bytes.HasPrefix(data, []byte("\xfe\xff")):
		return "UTF-16 text"
	case bytes.HasPrefix(data, []byte("\xef\xbb\xbf"+string(beginMark))):
		return "text with a byte order mark before its first line"
	case bytes.HasPrefix(data, []byte("LS0tLS1CRUdJTi")):
		return "PEM in base64, as a Secret has it"
	case len(data) > 0 && data[0] == 0x30: // an ASN.1 sequence
		if _, err := x509.ParseCertificate(data); err == nil {
			return formDER
		}
	}
	return ""
}

func label(raw []byte) string {
	s := bytes.TrimSpace(raw)
	if i := bytes.IndexByte(s, '\n'); i >= 0 {
		s = bytes.TrimSpace(s[:i])
	}
	s = bytes.TrimSuffix(bytes.TrimPrefix(s, beginMark), dashes)
	return string(s[:min(len(s), 64)])
}

// block decodes one BEGIN..END region.
func block(raw []byte, closed bool) Block {
	b := Block{Label: label(raw), Size: len(raw)}
	b.Placeholder = saysRemoved(string(raw[:min(len(raw), maxMarker)]))
	switch {
	case b.Label == "CERTIFICATE":
		b.Kind = Certificate
	case b.Label == "PUBLIC KEY" || b.Label == "RSA PUBLIC KEY":
		b.Kind = PublicKey
	case strings.HasSuffix(b.Label, "PRIVATE KEY"):
		b.Kind = PrivateKey
	}
	if !closed {
		b.Err, b.Skipped = errors.New("PEM block has no END line"), true
		return b
	}
	p, _ := pem.Decode(raw)
	if p == nil {
		b.Err, b.Skipped = errors.New("not valid PEM: base64 or headers are damaged"), true
		return b
	}
	b.Headers = len(p.Headers) > 0
	switch b.Kind {
	case Certificate:
		b.certificate(p.Bytes)
	case PublicKey:
		b.publicKey(p)
	case PrivateKey:
		b.privateKey(p)
	}
	return b
}

func (b *Block) certificate(der []byte) {
	c, err := x509.ParseCertificate(der)
	if err != nil {
		b.Err = err
		b.Partial, b.SPKI = partial(der)
		return
	}
	b.Cert, b.SPKI, b.Algorithm = c, OfCertificate(c), Algorithm(c.PublicKey)
	if b.Algorithm == "" {
		b.Algorithm = c.PublicKeyAlgorithm.String()
	}
}

func (b *Block) publicKey(p *pem.Block) {
	var pub any
	var err error
	if p.Type == "RSA PUBLIC KEY" {
		pub, err = x509.ParsePKCS1PublicKey(p.Bytes)
	} else {
		pub, err = x509.ParsePKIXPublicKey(p.Bytes)
	}
	if err == nil {
		b.SPKI, err = Of(pub)
		b.Algorithm = Algorithm(pub)
	}
	b.Err = err
}

func (b *Block) privateKey(p *pem.Block) {
	pub, err := publicHalf(p)
	clear(p.Bytes)
	switch {
	case errors.Is(err, errEncrypted):
		b.Encrypted = true
		return
	case err == nil:
		b.Algorithm = Algorithm(pub)
		b.SPKI, err = Of(pub)
	}
	if err != nil {
		// The text of a parser may quote what it read: say less.
		b.Err = errors.New("not a readable private key")
	}
}

// partial reads serial, dates and key of a certificate without judging it.
func partial(der []byte) (*Partial, Fingerprint) {
	var c struct {
		TBS struct {
			Version  asn1.RawValue `asn1:"optional,explicit,tag:0"`
			Serial   *big.Int
			SigAlg   asn1.RawValue
			Issuer   asn1.RawValue
			Validity struct{ NotBefore, NotAfter time.Time }
			Subject  asn1.RawValue
			Key      asn1.RawValue
		}
	}
	if _, err := asn1.Unmarshal(der, &c); err != nil {
		return nil, Fingerprint{}
	}
	t := c.TBS
	return &Partial{Serial: t.Serial, NotBefore: t.Validity.NotBefore.UTC(), NotAfter: t.Validity.NotAfter.UTC()},
		sha256.Sum256(t.Key.FullBytes)
}

// maxMarker bounds how long a text in place of a key may be.
const maxMarker = 512

// Marker reports whether data is a short text that stands in place of a
// secret that was taken out before the evidence was handed over, and returns
// it.
func Marker(data []byte) (string, bool) {
	s := strings.TrimSpace(string(data[:min(len(data), maxMarker+1)]))
	if len(s) == 0 || len(s) > maxMarker || strings.Count(s, "\n") > 2 || strings.Contains(s, "-----BEGIN") {
		return "", false
	}
	if !saysRemoved(s) {
		return "", false
	}
	return s, true
}

func saysRemoved(s string) bool {
	low := strings.ToLower(s)
	return slices.ContainsFunc([]string{"redact", "removed", "scrubbed", "omitted", "stripped", "<hidden>"}, func(w string) bool { return strings.Contains(low, w) })
}
