package redact

import (
	"bytes"
	"encoding/binary"
	"slices"
	"strings"
	"sync"
)

// A trigger is a text that is searched for, and the shapes it calls.
type trigger struct {
	text   string // in lower case unless cased
	cased  bool   // stands so and not otherwise
	at     int    // where the pair that found it lies in the text
	shapes uint64
}

// A triggerIndex finds triggers by pairs of bytes at even places: of three bytes
// in a row two lie at such a place, so that half of all places need no look.
type triggerIndex struct {
	has   [1 << 16]bool   // pairs that have a list
	list  [1 << 16]uint16 // of a pair, in lists
	lists [][]trigger
	near  [1 << 16]uint8 // 1 at the hashOf each such pair with the bytes on both sides of it
	short []trigger      // of fewer than three bytes
}

// A call is a place where a trigger stands, and the shapes it calls.
type call struct {
	at     int
	shapes uint64
}

var (
	allTriggers   = sync.OnceValue(func() *triggerIndex { return indexTriggers(func(s *shape) bool { return true }) })
	alarmTriggers = sync.OnceValue(func() *triggerIndex { return indexTriggers(func(s *shape) bool { return s.alarm }) })
)

func indexTriggers(want func(*shape) bool) *triggerIndex {
	x := &triggerIndex{}
	for i := range shapes {
		if !want(&shapes[i]) {
			continue
		}
		for _, text := range shapes[i].triggers {
			if len(text) < 3 {
				x.short = append(x.short, trigger{text: text, shapes: 1 << i})
				continue
			}
			for odd := range 2 {
				x.add(trigger{text, shapes[i].cased, rarest(text, odd), 1 << i})
			}
		}
	}
	return x
}

// commonPairs are the pairs of bytes that logs, manifests and stored objects hold
// most often, the most frequent first, as counted over some of each.
const commonPairs = `  er":etteesme: re -nantstbeam"ff:ubkuoncoe"leatnese--fial- tcuetr-cluruiernenvetie-rtelceclliorlsurtausealdnds:/e:"ecva` +
	`cageinulthedtlparocrt-kie:isturvdeadllpoagckiocdsuheapprol/kemodtps/0t cc/ss-as0riilr-anrs:vicouchpkjbda."".maut/pexquke` +
	`unrclaujno.cts:f:nlo ndsac0.pehoitqxxddi.0efmpimmo ki/pihtrfryeynns"ttaspsd"fr1c-prbe==/fqtyudvvd0we posu1uuf3nfcymdv1z0` +
	`-s2.owbmyssvvkqvvmaubdufvrd-uzqwfedbdqlb3ssymvsatvrkkrqmotdzxteedjy--fevjnscspjqvjumjurlfndoddyur..1fo hdridbzr:ivk1lrjr`

// rarest returns where the pair of a text begins that other texts hold least often,
// at an even place or at an odd one.
func rarest(text string, odd int) int {
	best, most := odd, -1
	for at := odd; at+2 <= len(text); at += 2 {
		rank := 0
		for rank < len(commonPairs) && !strings.EqualFold(commonPairs[rank:rank+2], text[at:at+2]) {
			rank += 2
		}
		if at == 0 || at+2 == len(text) {
			rank /= 16 // one with both its neighbours rules out more
		}
		if rank > most {
			best, most = at, rank
		}
	}
	return best
}

// hashOf takes four bytes, and ignores their case.
func hashOf(four uint32) uint16 { return uint16((four | 0x20202020) * 0x9e3779b1 >> 16) }

func (x *triggerIndex) add(t trigger) {
	padded := []byte(" " + t.text + " ") // of three bytes or more, a pair lacks one neighbour at most
	for c := range 256 {
		padded[0], padded[len(padded)-1] = byte(c), byte(c)
		x.near[hashOf(binary.LittleEndian.Uint32(padded[t.at:]))] = 1
	}
	first, second := t.text[t.at], t.text[t.at+1]
	if t.cased {
		x.addPair(uint16(first)|uint16(second)<<8, t)
		return
	}
	for _, a := range cases(first) {
		for _, b := range cases(second) {
			x.addPair(uint16(a)|uint16(b)<<8, t)
		}
	}
}

func (x *triggerIndex) addPair(k uint16, t trigger) {
	if !x.has[k] {
		x.has[k] = true
		x.list[k] = uint16(len(x.lists))
		x.lists = append(x.lists, nil)
	}
	l := &x.lists[x.list[k]]
	for i := range *l {
		if have := &(*l)[i]; have.text == t.text && have.cased == t.cased && have.at == t.at {
			have.shapes |= t.shapes
			return
		}
	}
	*l = append(*l, t)
}

// cases are a lower-case byte and its upper case, when it has one.
func cases(c byte) []byte {
	if c >= 'a' && c <= 'z' {
		return []byte{c, c - 'a' + 'A'}
	}
	return []byte{c}
}

// in returns which shapes can occur in b at all, as a bitmap, and the places that
// call them, in order. Triggers of fewer than three bytes are not among the latter.
func (x *triggerIndex) in(b []byte) (m uint64, calls []call) {
	for _, t := range x.short {
		if bytes.Contains(b, []byte(t.text)) {
			m |= t.shapes
		}
	}
	i := 2
	if len(b) >= i {
		calls = x.at(b, 0, calls)
	}
	for ; i+7 <= len(b); i += 6 {
		w := binary.LittleEndian.Uint64(b[i-1:])
		hits := x.near[hashOf(uint32(w))] | x.near[hashOf(uint32(w>>16))]<<1 | x.near[hashOf(uint32(w>>32))]<<2
		for j := i; hits != 0; j, hits = j+2, hits>>1 {
			if hits&1 != 0 {
				calls = x.at(b, j, calls)
			}
		}
	}
	for ; i+2 <= len(b); i += 2 {
		calls = x.at(b, i, calls)
	}
	for _, c := range calls {
		m |= c.shapes
	}
	slices.SortFunc(calls, func(a, b call) int { return a.at - b.at })
	return m, calls
}

// at adds the triggers that the pair at i belongs to.
func (x *triggerIndex) at(b []byte, i int, calls []call) []call {
	k := binary.LittleEndian.Uint16(b[i:])
	if !x.has[k] {
		return calls
	}
	for _, t := range x.lists[x.list[k]] {
		if i < t.at {
			continue
		}
		if from := b[i-t.at:]; t.cased && bytes.HasPrefix(from, []byte(t.text)) || !t.cased && hasLower(from, t.text) {
			calls = append(calls, call{i - t.at, t.shapes})
		}
	}
	return calls
}

var lowerByte = func() (t [256]byte) {
	for i := range t {
		t[i] = byte(i)
		if i >= 'A' && i <= 'Z' {
			t[i] = byte(i) + 'a' - 'A'
		}
	}
	return t
}()

// hasLower reports whether b begins with text, which is in lower case.
func hasLower(b []byte, text string) bool {
	if len(b) < len(text) {
		return false
	}
	for i := range len(text) {
		if lowerByte[b[i]] != text[i] {
			return false
		}
	}
	return true
}

// holdsLower reports whether text, which is in lower case, lies anywhere in b.
func holdsLower(b []byte, text string) bool {
	for i, c := range b {
		if lowerByte[c] == text[0] && hasLower(b[i:], text) {
			return true
		}
	}
	return false
}
