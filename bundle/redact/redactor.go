package redact

import (
	"bytes"
	"encoding/base64"
	"encoding/binary"
	"net/url"
	"slices"
	"strings"
	"sync"

	"coldplane/internal/text/lazyregexp"
)

// A Redactor is Text for a node whose files hold secrets. It also finds those where nothing names them,
// and where a program has cut, escaped or encoded them. A nil Redactor knows none.
type Redactor struct {
	mu      sync.RWMutex
	learned map[string]bool
	anchors map[uint32][]anchor // by their bytes
	filter  []uint64            // bitmap over the keys of anchors
	size    int
}

// A spelling is one way to write a secret.
type spelling struct {
	text    string
	encoded bool
}

// An anchor is four bytes of a spelling.
type anchor struct {
	*spelling
	at int
}

const (
	anchorSize   = 4
	shortestPart = 6 // of a secret that is looked for
	longPart     = 12
	// stride is the distance of the places that are looked at. Every part has an anchor at one of them.
	stride     = shortestPart - anchorSize + 1
	filterBits = 18

	longestSecret = 256 // bytes that are learned. The rest of a longer one is told by its looks.
	maxAnchors    = 1 << 18
	maxAlike      = 256 // anchors with the same bytes
)

func filterBit(key uint32) uint32 { return key * 0x9e3779b1 >> (32 - filterBits) }

// Learn remembers a secret as a file spells it. A short word is not remembered, because it is also a part of messages.
func (r *Redactor) Learn(secret []byte) {
	r.mu.Lock()
	defer r.mu.Unlock()
	text := string(secret)
	readings := []string{text, strings.ReplaceAll(text, "''", "'")}
	if unit, err := url.PathUnescape(strings.ReplaceAll(text, "%%", "%")); err == nil && strings.Contains(text, "%%") { // systemd doubles the sign
		readings = append(readings, strings.ReplaceAll(text, "%%", "%"), unit)
	}
	inJSON(func(b []byte) { readings = append(readings, string(b)) })(bytes.Clone(secret))
	if decoded, err := url.PathUnescape(text); err == nil {
		if readings = append(readings, decoded); !distinctive([]byte(decoded)) {
			return
		}
	}
	if decoded, err := base64.StdEncoding.DecodeString(text); err == nil && distinctive(secret) {
		if bytes.ContainsFunc(decoded, func(r rune) bool { return r < ' ' && r != '\n' || r > '~' }) {
			r.add(true, encodings(decoded[:min(len(decoded), longestSecret)])[:2]...) // a key
		} else { // Docker's "auth" has the user first
			readings = append(readings, string(bytes.TrimSpace(decoded[bytes.IndexByte(decoded, ':')+1:])))
		}
	}
	for _, s := range readings {
		if s = s[:min(len(s), longestSecret)]; !r.learned[s] && distinctive([]byte(s)) {
			r.add(false, withEscaped(commonEscapers[:3], withEscaped(escapers, s)...)...)
			r.add(true, strings.ToUpper(s), strings.ToLower(s)) // as a program normalizes a host name or a key
			r.add(true, encodings([]byte(s))...)
		}
	}
}

// substitution names a secret that is elsewhere.
var substitution = lazyregexp.New(`^\$[({]?[A-Z_][A-Z0-9_]*[)}]?$`)

func distinctive(b []byte) bool {
	switch g := gradeOf(b); {
	case g == blank, len(b) < shortestPart, Masked(b), address(b), b[0] == '$' && substitution.Match(b):
		return false
	case g == unusual:
		return true
	case bytes.ContainsAny(b, whiteSpace):
		return digits(b) > 0 && len(b) >= shortestWord || len(bytes.Fields(b)) > 2 && len(b) >= 2*shortestWord
	case g == named:
		return len(b) >= shortestWord
	}
	return len(b) >= longPart && !bytes.ContainsAny(b, "/:") || len(b) >= shortestWord && digits(b) == 0 && !wordy(b)
}

func (r *Redactor) add(encoded bool, texts ...string) {
	if r.learned == nil {
		r.learned, r.anchors, r.filter = map[string]bool{}, map[uint32][]anchor{}, make([]uint64, 1<<filterBits/64)
	}
	for _, text := range texts {
		if r.learned[text] || r.size > maxAnchors {
			continue
		}
		r.learned[text] = true
		s, last := &spelling{text, encoded}, len(text)-anchorSize
		if encoded { // only its beginning leads to it
			last = min(last, longPart)
		}
		for at := range last + 1 {
			if key := binary.LittleEndian.Uint32([]byte(text[at : at+anchorSize])); len(r.anchors[key]) < maxAlike {
				r.anchors[key] = append(r.anchors[key], anchor{s, at})
				r.filter[filterBit(key)/64] |= 1 << (filterBit(key) % 64)
				r.size++
			}
		}
	}
}

// Text overwrites the learned secrets and what looks like a secret, in place.
func (r *Redactor) Text(b []byte) {
	Text(b)
	r.Conceal(b)
}

// String is Text for a string.
func (r *Redactor) String(s string) string {
	b := []byte(s)
	r.Text(b)
	return string(b)
}

// Conceal overwrites only the learned secrets, and returns in how many places. It is fast enough for whole logs.
func (r *Redactor) Conceal(b []byte) (places int) {
	if r == nil {
		return 0
	}
	r.mu.RLock()
	defer r.mu.RUnlock()
	if r.size == 0 {
		return 0
	}
	filter := (*[1 << filterBits / 64]uint64)(r.filter)
	for i := 0; i+anchorSize <= len(b); i += stride {
		key := binary.LittleEndian.Uint32(b[i:])
		if bit := filterBit(key); filter[bit/64]&(1<<(bit%64)) == 0 {
			continue
		}
		from, to := i, i
		for _, a := range r.anchors[key] {
			if start, end, ok := a.match(b, i); ok {
				from, to = min(from, start), max(to, end)
			}
		}
		if to > from && !Masked(b[from:to]) {
			maskText(b[from:to])
			places++
		}
	}
	return places
}

// match returns what a text has of the spelling around an anchor, and whether that is more than chance.
func (a anchor) match(b []byte, at int) (start, end int, ok bool) {
	offset := at - a.at
	same := func(i int) bool {
		if i < max(offset, 0) || i >= min(offset+len(a.text), len(b)) {
			return false
		}
		return b[i] == a.text[i-offset] || b[i] == maskOf(a.text[i-offset]) // a part may be overwritten already
	}
	for start = at; same(start - 1); start-- {
	}
	for end = at + anchorSize; same(end); end++ {
	}
	if end-start < shortestPart {
		return 0, 0, false
	}
	part, whole := []byte(a.text[start-offset:end-offset]), end-start == len(a.text)
	switch {
	case whole && len(part) >= shortestWord:
		return start, end, true
	case a.encoded:
		return start, end, len(part) >= 2*shortestWord
	case len(part) >= longPart && (gradeOf(part) == unusual || !nameForm.Match(part) || 4*len(part) >= 3*len(a.text)):
		return start, end, true
	}
	// A short or ordinary part counts only as a word of its own.
	inWord := func(i int) bool { return i > 0 && wordAt(b, i-1) && wordAt(b, i) && (i < 2 || b[i-2] != '\\') }
	if inWord(start) || inWord(end) {
		return 0, 0, false
	}
	elided := slices.ContainsFunc([]string{"...", "…", "**"}, func(mark string) bool {
		return bytes.HasPrefix(b[end:], []byte(mark)) || bytes.HasSuffix(b[:start], []byte(mark))
	})
	return start, end, whole || elided || gradeOf(part) == unusual || len(part) >= shortestWord && !ordinary(part)
}

// ordinary reports a part of a secret that may as well be the name of a node, a number or a word of a message.
func ordinary(part []byte) bool {
	part = bytes.TrimFunc(part, notAlnum)
	return len(part) < shortestWord || part[0] >= 'a' && nameForm.Match(part) || !bytes.ContainsFunc(part, func(r rune) bool { return r > ':' }) ||
		slices.ContainsFunc(usualWords, func(w string) bool { return bytes.EqualFold(part, []byte(w)) })
}

// usualWords are in people's passwords, and in the messages that a diagnosis reads.
var usualWords = strings.Fields(`kubernetes password postgres database container registry certificate connection controller scheduler bootstrap production`)
