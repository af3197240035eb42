package redact

import (
	"bytes"

	"coldplane/bundle/decode/kubevalue"
)

// Text overwrites what looks like a secret in a text, in place and with the same
// length. It returns how many places it overwrote, by shape. It is meant for
// texts without a structure that is known: logs, messages, saved output.
func Text(b []byte) map[string]int {
	var counts map[string]int
	count := func(name string) {
		if counts == nil {
			counts = map[string]int{}
		}
		counts[name]++
	}
	for range kubevalue.MaskBootstrapHash(b) {
		count("bootstrap-key")
	}
	cutLines(b, count) // before a half is masked and not known any more
	overwrite := func(start, end int, name string) {
		if Masked(b[start:end]) {
			return
		}
		if name == "labelled" || name == "option" || name == "account" || name == "url-user" {
			maskRepeats(b, start, end)
		}
		if name == "secret-data" { // its escapes are those of Protobuf
			mask(b[start:end])
		} else {
			maskText(b[start:end])
		}
		count(name)
	}
	findInOrder(b, overwrite)
	if counts != nil {
		settle(b)
	}
	return counts
}

// findInOrder is find for all shapes, for a yield that overwrites.
func findInOrder(b []byte, overwrite func(start, end int, name string)) {
	var last []func()
	find(b, false, func(start, end int, name string) {
		if mayNameNext(b, start, end, name) {
			last = append(last, func() { overwrite(start, end, name) })
		} else {
			overwrite(start, end, name)
		}
	})
	for _, f := range last {
		f()
	}
}

// mayNameNext reports a secret that is overwritten last, because it may tell of another. The word after a flag without
// a value may be the name of the next secret, and what reads as credentials may be a path whose key has an @.
func mayNameNext(b []byte, start, end int, shape string) bool {
	if shape == "url-user" {
		return bytes.ContainsAny(b[start:end], "/?")
	}
	return namesSecret(b, start, end)
}

// namesSecret reports that a value begins with a word that is the name of a secret.
func namesSecret(b []byte, start, end int) bool {
	if start >= end {
		return false
	}
	from, to := wordAround(b, start+1)
	return from == start && to > from && to <= end && classOf(b, from, to) != noSecret
}

// maskRepeats overwrites the copies of a secret in its line: an error often quotes it again, without its name.
func maskRepeats(b []byte, start, end int) {
	secret := b[start+bytes.IndexByte(b[start:end], ':')+1 : end]
	if gradeOf(secret) < unusual || Masked(secret) {
		return
	}
	from, to := lineAround(b, start)
	for _, rest := range [][]byte{b[from:start], b[end:max(end, to)]} {
		for i := bytes.Index(rest, secret); i >= 0; i = bytes.Index(rest, secret) {
			maskText(rest[i : i+len(secret)])
			rest = rest[i+len(secret):]
		}
	}
}

// shortestAlarm is the length of the shortest text that holds a shape which raises
// the alarm, but for users in URLs: "auth":"1234
const shortestAlarm = 12

// Check is Text with only the shapes that are certain, and with what of addresses
// may be anything: neither may occur even in fields that are kept. It reports
// whether it overwrote anything.
func Check(b []byte) bool {
	if len(b) < shortestAlarm && !bytes.Contains(b, []byte("://")) && bytes.IndexByte(b, '?') < 0 {
		return false
	}
	hit := kubevalue.MaskBootstrapHash(b) > 0
	if len(b) <= mostShort && harmless(b) {
		return hit
	}
	found := func(start, end int, _ string) {
		if !Masked(b[start:end]) {
			maskText(b[start:end])
			hit = true
		}
	}
	find(b, true, found)
	addresses(b, found)
	serverAccounts(b, found)
	return hit
}

// mostShort is the length up to which most fields of an object are, and of which few
// hold anything that is looked for.
const mostShort = 4096

// harmless reports that Check need not look at b: none of the texts and signs are in
// it that every shape has. It makes no garbage.
func harmless(b []byte) bool {
	if bytes.IndexByte(b, '@') >= 0 || bytes.IndexByte(b, '?') >= 0 {
		return false
	}
	if present, _ := alarmTriggers().in(b); present != 0 {
		return false
	}
	none := true
	see := func(int, int, string) { none = false }
	bootstrapTokens(b, see)
	privateKeys(b, see)
	return none
}

// String is Text for a string: error messages, command lines.
func String(s string) string {
	b := []byte(s)
	Text(b)
	return string(b)
}

// find calls yield for every secret shape in b. yield may overwrite what it is
// given. With certain set, only shapes that raise the alarm are looked for.
func find(b []byte, certain bool, yield func(start, end int, name string)) {
	findInLines(b, certain, 0, yield)
	privateKeys(b, yield)
}

// findInLines is find without private keys, in a text that was unescaped depth times.
func findInLines(b []byte, certain bool, depth int, yield func(start, end int, name string)) {
	bootstrapTokens(b, yield)
	if !certain {
		// A run may hold the name of a secret, so it is yielded last. With a part overwritten, it would not look random.
		var found []func()
		runs(b, func(start, end int, name string) { found = append(found, func() { yield(start, end, name) }) })
		defer func() {
			for _, f := range found {
				f()
			}
		}()
		defer accounts(b, yield)
		escaped(b, depth, yield)
		respaced(b, yield)
	}
	findShapes(b, certain, yield)
}

// findShapes looks for what is in the table of shapes.
func findShapes(b []byte, certain bool, yield func(start, end int, name string)) {
	triggers := allTriggers()
	if certain {
		triggers = alarmTriggers()
	}
	present, calls := triggers.in(b)
	for i := range shapes {
		switch s := &shapes[i]; {
		case present&(1<<i) == 0:
		case s.find != nil:
			for _, c := range calls {
				if c.shapes&(1<<i) != 0 {
					s.find(b, c.at, yield)
				}
			}
		default:
			s.search(b, 1<<i, calls, yield)
		}
	}
}

// search looks for a shape where its triggers stand: bit tells its calls.
func (s *shape) search(b []byte, bit uint64, calls []call, yield func(start, end int, name string)) {
	done, next := 0, 0 // what matches lie before, and where the next trigger is looked for
	for {
		var at int
		if short := s.triggers[0]; len(short) < 3 {
			if at = bytes.Index(b[next:], []byte(short)); at < 0 {
				return
			}
			at += next
		} else {
			for len(calls) > 0 && (calls[0].shapes&bit == 0 || calls[0].at < next) {
				calls = calls[1:]
			}
			if len(calls) == 0 {
				return
			}
			at = calls[0].at
		}
		if s.atOnce {
			next = at + max(1, s.first(b, at, lineEnd(b, at), yield))
			continue
		}
		from, to := lineAround(b, at)
		first := to
		if s.twoLines && to < len(b) {
			_, to = lineAround(b, to)
		}
		s.in(b, max(from, done), max(to, done), yield)
		done = max(first, at+1) // the second line may begin another pair
		next = done
	}
}

// lineAround is the line of b that at lies in, with its line end; of very long
// lines the neighbourhood.
func lineAround(b []byte, at int) (from, to int) {
	from = max(0, at-lineReach)
	if i := bytes.LastIndexByte(b[from:at], '\n'); i >= 0 {
		from += i + 1
	}
	return from, lineEnd(b, at)
}

const lineReach = 16 << 10

func lineEnd(b []byte, at int) int {
	end := min(len(b), at+lineReach)
	if i := bytes.IndexByte(b[at:end], '\n'); i >= 0 {
		end = at + i + 1
	}
	return end
}

func (s *shape) in(b []byte, from, to int, yield func(start, end int, name string)) {
	for from < to {
		n := s.first(b, from, to, yield)
		if n == 0 {
			return
		}
		from += n
	}
}

// first looks for one match and returns how many bytes are done with it, 0 when
// there is none.
func (s *shape) first(b []byte, from, to int, yield func(start, end int, name string)) int {
	w := b[from:to]
	if s.may != nil && !s.may(w) {
		return 0
	}
	m := s.re.FindSubmatchIndex(w)
	if m == nil {
		return 0
	}
	start, end := m[2*s.group], m[2*s.group+1]
	if s.group == 2 {
		end = max(end, valueEnd(w, start))
	}
	if end > start && start >= 0 && (s.keep == nil || !s.keep(w[m[0]:end], w[start:end])) {
		yield(from+start, from+end, s.name)
	}
	return max(m[1], end, m[0]+1)
}

// bootstrapTokens finds six and sixteen characters of [a-z0-9] around a dot:
// kubeadm's bootstrap tokens. Names of Events end the same way, with a time in
// hexadecimal; those begin with 1 and are left alone.
func bootstrapTokens(b []byte, yield func(start, end int, name string)) {
	for off := 0; len(b)-off >= 6+1+16; {
		i := bytes.IndexByte(b[off:], '.')
		if i < 0 {
			return
		}
		dot := off + i
		off = dot + 1
		if dot < 6 || dot+17 > len(b) || !tokenChars(b[dot-6:dot]) || !tokenChars(b[dot+1:dot+17]) {
			continue
		}
		if rest := bytes.TrimPrefix(b[dot+17:], []byte(".")); dot > 6 && wordByte(b[dot-7]) || len(rest) > 0 && wordByte(rest[0]) {
			continue // a part of a longer name; a sentence may end with a token
		}
		if tail := b[dot+1 : dot+17]; tail[0] == '1' && isHex(tail) || digits(tail) == 0 {
			continue
		}
		yield(dot-6, dot+17, "bootstrap-token")
	}
}

func tokenChars(b []byte) bool {
	for _, c := range b {
		if (c < 'a' || c > 'z') && (c < '0' || c > '9') {
			return false
		}
	}
	return true
}

func wordByte(c byte) bool {
	return c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9' || c == '.' || c == '-' || c == '_'
}

var beginKey = []byte("PRIVATE KEY")

const shortestHead = 27 // bytes of the line that begins a private key

// privateKeys finds the bodies of PEM private keys, with or without an end line,
// with real or escaped line ends.
func privateKeys(b []byte, yield func(start, end int, name string)) {
	for off := 0; len(b)-off > shortestHead; {
		i := bytes.Index(b[off:], beginKey)
		if i < 0 {
			return
		}
		at := off + i
		off = at + len(beginKey)
		lineStart := max(0, at-48)
		begin := bytes.LastIndex(b[lineStart:at], []byte("-----BEGIN"))
		rest := b[off:]
		if begin < 0 || bytes.Contains(b[lineStart+begin:at], []byte("\n")) {
			continue
		}
		for _, tail := range []string{" BLOCK-----", "-----"} {
			if bytes.HasPrefix(rest, []byte(tail)) {
				rest = rest[len(tail):]
				n := keyBody(rest)
				if n > 0 {
					start := len(b) - len(rest)
					yield(start, start+n, "private-key")
					off = start + n
				}
				break
			}
		}
	}
}

func control(b []byte) bool {
	for _, c := range b {
		if c < ' ' && c != '\n' && c != '\r' && c != '\t' {
			return true
		}
	}
	return false
}

// keyBody returns how much of b belongs to a key's body: up to the end line, or
// as long as the characters fit.
func keyBody(b []byte) int {
	lim := min(len(b), Reach)
	// An end line behind another beginning, or in another record of a database, is
	// not this key's.
	if i := bytes.Index(b[:lim], []byte("-----")); i >= 0 && bytes.HasPrefix(bytes.TrimLeft(b[i:], "-"), []byte("END")) && !control(b[:i]) {
		return i
	}
	n, line := 0, 0
	for n < lim {
		c := b[n]
		ok := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		switch c {
		case '\n':
			line = n + 1
			ok = true
		case '+', '/', '=', '\r', '\t', '\\', ':', ',', '-':
			ok = true
		case ' ': // only in the headers of an encrypted key, or before a line
			rest := b[line:n]
			ok = len(bytes.TrimSpace(rest)) == 0 || bytes.HasSuffix(rest, []byte(":"))
			if !ok {
				return line
			}
		}
		if !ok {
			break
		}
		n++
	}
	return n
}
