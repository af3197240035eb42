package redact

import (
	"bytes"
	"encoding/base64"
	"hash/maphash"
	"io"
	"math/bits"
	"net/url"
	"slices"
	"sync"

	"coldplane/internal/text/lazyregexp"
)

// Bytes of a password that is looked for where nothing names it. A shorter one is too
// often a part of something else; a longer one is told by its looks.
const (
	shortestWord = 8
	longestWord  = shortestWord + 63
)

// nameForm is what Kubernetes takes for a name, a uid, an image, a path or a time.
var nameForm = lazyregexp.New(`^(?:[A-Z]?[a-z0-9._:/-]+|[0-9-]{10}T[0-9:.+Z-]+)$`)

var uidForm = lazyregexp.New(`^[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}$`)

// callsSecret reports that a key of a Secret says more of its value than the Secret does.
func callsSecret(key []byte) bool {
	key = bytes.ToLower(key)
	ends := func(word string) bool { return bytes.HasSuffix(key, []byte(word)) }
	return passwordName(key) || slices.ContainsFunc([]string{"secret", "token", "key", "credential", "credentials", "auth"}, ends)
}

// wordy reports a text that may be a part of any message: it has a blank, or neither a digit
// nor letters of both cases in like numbers.
func wordy(b []byte) bool {
	var upper, lower int
	for _, c := range b {
		if c >= 'A' && c <= 'Z' {
			upper++
		} else if letter(c) {
			lower++
		}
	}
	return bytes.ContainsAny(b, whiteSpace) || digits(b) == 0 && 10*min(upper, lower) < 3*len(b)
}

// Named returns copies of the passwords and tokens that a text names as such.
func Named(b []byte) (secrets [][]byte) {
	const most = 1000
	found := func(start, end int, shape string) {
		secret := bytes.Trim(b[start:end], whiteSpace+`"'`)
		if shape == "url-user" {
			secret = secret[bytes.IndexByte(secret, ':')+1:]
		}
		if len(secret) <= longestSecret && shape != "secret-data" && shape != "nearby" && shape != "variable" && len(secrets) < most {
			secrets = append(secrets, bytes.Clone(secret))
		}
	}
	findShapes(b, false, found)
	serverAccounts(b, found)
	return secrets
}

// Password remembers a password for Conceal, also as JSON, a URL and base64 spell it. One
// that comes from a URL is remembered with and without its percent-encoding. A word or a
// sentence is not remembered: whoever may make a Secret could erase any message.
func (s *Scanner) Password(b []byte) {
	s.remember(b)
	if bytes.IndexByte(b, '%') < 0 {
		return
	}
	if decoded, err := url.PathUnescape(string(b)); err == nil && s.remember([]byte(decoded)) {
		s.words.add(b[:min(len(b), longestWord)])
	}
}

// remember adds the spellings of b, and reports whether b is distinctive enough for that.
func (s *Scanner) remember(b []byte) bool {
	if len(b) < shortestWord || len(b) > longestWord || wordy(b) || digits(b) > 0 && plain.Match(b) || Masked(b) {
		return false
	}
	for _, w := range append(withEscaped(commonEscapers, string(b)), base64.RawStdEncoding.EncodeToString(b)) {
		s.words.add([]byte(w[:min(len(w), longestWord)]))
	}
	return true
}

// A File is read and written in place.
type File interface {
	io.ReaderAt
	io.WriterAt
}

// Conceal overwrites what was remembered in size bytes of f from off on, and returns in
// how many places.
func (s *Scanner) Conceal(f File, off, size int64) (places int, err error) {
	const piece = 256 << 10
	buf := make([]byte, min(size, piece+longestWord))
	for at := int64(0); at < size && err == nil; at += piece {
		b, before := buf[:min(int64(len(buf)), size-at)], places
		if _, err := f.ReadAt(b, off+at); err != nil {
			return places, err
		}
		hide := func(secret []byte) { maskText(secret); places++ }
		places += s.Files.Conceal(b)
		s.words.find(b, hide)
		s.known.find(b, hide)
		if places > before {
			settle(b)
			_, err = f.WriteAt(b, off+at)
		}
	}
	return places, err
}

// A wordSet remembers short texts by their digests.
type wordSet struct {
	mu      sync.Mutex
	seed    maphash.Seed
	sums    map[uint64]struct{}
	lengths []uint64 // by the hash of their first bytes: bit n for shortestWord+n
}

const slotBits = 16

func slot(b []byte) uint64 { return wordBit(b) >> (wordBits - slotBits) }

func (w *wordSet) add(b []byte) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.sums == nil {
		w.seed, w.sums, w.lengths = maphash.MakeSeed(), map[uint64]struct{}{}, make([]uint64, 1<<slotBits)
	}
	if len(w.sums) < maxSecrets {
		w.sums[maphash.Bytes(w.seed, b)] = struct{}{}
		w.lengths[slot(b)] |= 1 << (len(b) - shortestWord)
	}
}

// find yields the known texts in b, of those that begin at one place the longest.
func (w *wordSet) find(b []byte, yield func([]byte)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for ; w.sums != nil && len(b) >= shortestWord; b = b[1:] {
		for lengths := w.lengths[slot(b)]; lengths != 0; {
			n := bits.Len64(lengths) - 1
			lengths &^= 1 << n
			word := b[:min(len(b), shortestWord+n)]
			if _, ok := w.sums[maphash.Bytes(w.seed, word)]; ok {
				yield(word)
				break
			}
		}
	}
}
