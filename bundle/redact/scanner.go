package redact

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"

	"coldplane/internal/text/lazyregexp"
)

// ErrLeak is what a Scanner's error wraps when something must not leave the node.
var ErrLeak = errors.New("a secret would have been written to the bundle")

// overlap is how much of a chunk is looked at again with the next one, so that
// nothing is cut in two.
const overlap = 4 << 10

// A Scanner looks at the finished stream for shapes of secrets and for the
// secrets that were overwritten. Of the values of Secrets it holds only digests,
// and its errors name the entry and the shape only.
type Scanner struct {
	// Files has the secrets of the node's files, for Conceal.
	Files Redactor

	known *knownSet
	words wordSet
	path  string
	text  []byte // of the entry, without its long runs, that was not looked at yet
	err   error
}

// NewScanner returns a scanner that knows no secrets yet.
func NewScanner() *Scanner {
	return &Scanner{known: newKnownSet()}
}

// Secret remembers an entry of a Secret's data, as it is and in base64. Public values,
// values too short or too even to be told apart, and names of things under a key that
// does not call them secret are not remembered: they stand in what is kept too.
func (s *Scanner) Secret(name, b []byte) {
	b = bytes.TrimSpace(b)
	if bytes.Contains(b, []byte("-----BEGIN CERTIFICATE")) && !bytes.Contains(b, []byte("PRIVATE KEY")) || address(b) {
		return
	}
	if len(b) <= mostShort {
		for _, secret := range Named(b) { // a configuration, or an address with a password
			s.Password(secret)
		}
		if !callsSecret(name) && nameForm.Match(b) {
			return
		}
		s.Password(b)
	}
	if len(b) < window || uidForm.Match(b) {
		return
	}
	b = b[:min(len(b), 64<<10)]
	// The line that ends a key is no secret, and ends masked ones too.
	if bytes.HasSuffix(b, []byte("-----")) {
		if i := bytes.LastIndex(b, []byte("-----END")); i >= window {
			b = bytes.TrimSpace(b[:i])
		}
	}
	s.add(b[max(0, len(b)-window):])
	if bytes.Contains(b, []byte("PRIVATE KEY")) {
		for line := range bytes.Lines(b) { // its lines may turn up one by one
			if line = bytes.TrimSpace(line); len(line) >= 48 && base64Line(line) {
				s.add(line[:window])
			}
		}
	}
	if n := len(b) / 3 * 3; n >= window/4*3 { // what the last characters stand for
		s.add(base64.StdEncoding.AppendEncode(nil, b[n-window/4*3:n]))
	}
}

func (s *Scanner) add(b []byte) {
	var seen [256]bool
	n := 0
	for _, c := range b {
		if !seen[c] {
			seen[c] = true
			n++
		}
	}
	if n < 9 || common(b) {
		return
	}
	s.known.add(b)
}

// base64Line reports whether a line is base64 and nothing else.
func base64Line(b []byte) bool {
	for _, c := range b {
		if !runByte(c) && c != '=' {
			return false
		}
	}
	return true
}

var addressForm = lazyregexp.New(`^(?:[a-z][a-z0-9+.-]*://[A-Za-z0-9.:\[\]-]+/?|[A-Za-z0-9.-]+\.[A-Za-z0-9.-]+:[0-9]{1,5})$`)

// address reports whether a content is the address of something and no more, as
// the server in a Secret of Argo CD: manifests and kubeadm's configuration name
// the same one.
func address(b []byte) bool {
	return len(b) < 300 && (addressForm.Match(b) || net.ParseIP(string(b)) != nil)
}

// common are ends of secrets' values that also end what is kept: names, hosts,
// versions, words.
func common(b []byte) bool {
	for _, w := range []string{"kubernetes", ".svc", "cluster.local", "apiVersion", "-----END", "default", "kube-system"} {
		if bytes.Contains(b, []byte(w)) {
			return true
		}
	}
	return wordy(b) || bytes.IndexByte(b, '"') >= 0 // prose, or the end of a document
}

// Screen returns the error that r would cause as the entry path, and leaves the scanner
// as it is. An archive cannot take an entry back, so this is the way to leave one out.
func (s *Scanner) Screen(path string, r io.Reader) error {
	trial := &Scanner{known: s.known, path: path}
	if _, err := io.Copy(trial, r); err != nil {
		return err
	}
	return trial.End()
}

// Begin starts an entry.
func (s *Scanner) Begin(path string) {
	s.path, s.text = path, s.text[:0]
}

// Write looks at a piece of the entry.
func (s *Scanner) Write(p []byte) (int, error) {
	s.text = squeeze(s.text, p)
	if len(s.text) >= 256<<10 {
		s.look()
		s.text = s.text[:copy(s.text, s.text[len(s.text)-overlap:])]
	}
	return len(p), nil
}

// End ends the entry and returns what was found in any entry so far.
func (s *Scanner) End() error {
	s.look()
	s.text = s.text[:0]
	return s.err
}

func (s *Scanner) hit(what string) {
	if s.err == nil {
		s.err = fmt.Errorf("%w: %s in %s", ErrLeak, what, s.path)
	}
}

func (s *Scanner) look() {
	alarming(s.text, func(_ []byte, shape string) { s.hit(shape) })
	s.known.find(s.text, func([]byte) { s.hit("the value of a Secret") })
}

// alarming yields what in a finished text raises the alarm.
func alarming(text []byte, yield func(secret []byte, shape string)) {
	find(text, true, func(start, end int, shape string) {
		if b := text[start:end]; !Masked(b) && digitsOrLetters(b) >= 6 && !bytes.HasPrefix(b, []byte(Marker)) {
			yield(b, shape)
		}
	})
}

// settle ends the treatment of a text. Parts that each may stay can have the shape of a
// secret together, or beside what was overwritten: that costs them, not the bundle.
func settle(text []byte) {
	for again := true; again; {
		again = false
		alarming(text, func(secret []byte, _ string) { maskText(secret); again = true })
	}
}

// squeeze appends b to dst without most of what repeats one byte: a scrubbed
// database is mostly that. At least 64 bytes of a run stay, which is more than any
// window and tells neighbours apart.
func squeeze(dst, b []byte) []byte {
	const block, stay, stride = 16, 4, 512
	from, last, run := 0, uint64(0), 0
	for i := 0; i+block <= len(b); i += block {
		x := binary.LittleEndian.Uint64(b[i:])
		if x != binary.LittleEndian.Uint64(b[i+8:]) || x != x&0xff*0x0101010101010101 {
			run = 0
			continue
		}
		if x != last {
			last, run = x, 0
		}
		if run++; run > stay {
			dst = append(dst, b[from:i]...)
			for i+block+stride <= len(b) && bytes.Equal(b[i:i+stride], b[i+block:i+block+stride]) {
				i += stride
			}
			from = i + block
		}
	}
	return append(dst, b[from:]...)
}

func digitsOrLetters(b []byte) (n int) {
	for _, c := range b {
		if letter(c) || c >= '0' && c <= '9' {
			n++
		}
	}
	return n
}
