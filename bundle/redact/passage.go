package redact

import (
	"bytes"
	"sync"
	"unicode/utf8"

	"coldplane/internal/text/lazyregexp"
)

// A passage is a part of a log as its program meant it: without the frame that a runtime, the
// journal or syslog puts around each line, and without escapes, however often it was quoted.
type passage struct {
	raw    []byte
	text   []byte
	places []int32 // in raw: of each byte of text, and of its end
	at     int     // in text: what it was made for
}

var (
	linePrefix = lazyregexp.New(`^(?:\S+ std(?:err|out) [PF] ?|\{"log": ?"|(?:\d\S+|[A-Z][a-z]{2} [ \d]\d [\d:.]+) \S+ [\w.@/-]+(?:\[\d+\])?: ?|\[[ \d.]+\] [\w-]+\[\d+\]: ?|\d{4}-\S+Z )+`)
	dockerTail = []byte(`","stream":"std`)
)

// logPrefix is the length of what a runtime or the journal wrote before a line.
func logPrefix(line []byte) int {
	const longest, criTag = 120, len(" stderr F ")
	if i := bytes.IndexByte(line, ' '); i > 0 && i+criTag < len(line) && string(line[i:i+criTag]) == " stderr F " && line[i+criTag] > '9' {
		return i + criTag // the usual case, without the expression
	}
	if m := linePrefix.FindIndex(line[:min(len(line), longest)]); m != nil {
		return m[1]
	}
	return 0
}

var passages = sync.Pool{New: func() any { return new(passage) }}

func (p *passage) release() {
	p.raw = nil
	passages.Put(p)
}

// passageAt returns the passage of about reach bytes from a place on, with some of its line before it.
func passageAt(b []byte, at, reach int) *passage {
	const before = 200
	from, _ := lineAround(b, at)
	if at-from > before {
		from = at - before
	} else {
		from += logPrefix(b[from:at])
	}
	p := passages.Get().(*passage)
	p.raw, p.text, p.places = b, p.text[:0], p.places[:0]
	p.add(from, at)
	p.at = len(p.text)
	end := at
	for at < len(b) && len(p.text)-p.at < reach {
		next := lineEnd(b, at)
		end = min(next, at+reach)
		if i := bytes.Index(b[at:end], dockerTail); i >= 0 {
			end = at + i
		} else if end < next {
			next = len(b)
		}
		p.add(at, end)
		if at = next + logPrefix(b[next:lineEnd(b, next)]); formatted(b[at:]) {
			break
		}
	}
	p.places = append(p.places, int32(end))
	return p
}

// formatted reports a line of klog or zap, which does not continue the one before it.
func formatted(line []byte) bool {
	return bytes.HasPrefix(line, []byte(`{"level":`)) || len(line) > 14 && line[5] == ' ' && line[8] == ':' && line[11] == ':' && line[14] == '.'
}

func (p *passage) add(from, to int) {
	for i := from; i < to; {
		n, c := 1, p.raw[i]
		if c == '\\' || c == '#' {
			var r rune
			n, r = unescapeOne(p.raw[i:to])
			if p.text = utf8.AppendRune(p.text, r); r == '\n' { // a log may quote another
				n += logPrefix(p.raw[i+n : to])
			}
		} else {
			p.text = append(p.text, c)
		}
		for len(p.places) < len(p.text) {
			p.places = append(p.places, int32(i))
		}
		i += n
	}
}

// unescapeOne reads what begins with backslashes, or with the # of rsyslog's escapes.
func unescapeOne(b []byte) (n int, r rune) {
	switch {
	case bytes.HasPrefix(b, []byte("#012")):
		return 4, '\n'
	case bytes.HasPrefix(b, []byte("#011")):
		return 4, '\t'
	case b[0] == '#':
		return 1, '#'
	}
	if n, r := escape(b); n > 0 {
		return n, r
	}
	const written, meant = `nrt"'/`, "\n\r\t\"'/"
	if n = len(b) - len(bytes.TrimLeft(b, `\`)); n < len(b) {
		if i := bytes.IndexByte([]byte(written), b[n]); i >= 0 {
			return n + 1, rune(meant[i])
		}
	}
	return n, '\\'
}

// A value is a word or a quotation in a passage.
type value struct {
	text     []byte // without its quotes; the passage may end before it does
	quoted   bool
	end      int // in the passage, after a closing quote
	from, to int // in the log
}

func (p *passage) valueAt(i int) value {
	if i >= len(p.text) {
		return value{end: len(p.text)}
	}
	from := int(p.places[i])
	inLog := func() int { return valueEnd(p.raw[:lineEnd(p.raw, from)], from) }
	if c := p.text[i]; (c == '"' || c == '\'') && p.raw[p.places[i+1]-1] == c { // only the log tells an inner quote from the closing one
		to, end := inLog(), i+1
		for end < len(p.text) && int(p.places[end]) < to {
			end++
		}
		return value{p.text[i+1 : end], true, min(end+1, len(p.text)), int(p.places[i+1]), to}
	}
	end := valueEnd(p.text, i)
	v := value{p.text[i:end], false, end, from, int(p.places[end])}
	switch rest := p.text[min(end+1, len(p.text)):]; {
	case end == len(p.text):
		v.to = max(v.to, inLog())
	case p.text[end] < ' ' && p.raw[v.to] > ' ' && wordAt(rest, 0) && !item(rest) && gradeOf(rest[:valueEnd(rest, 0)]) > word:
		v.to = max(v.to, inLog()) // the \n was two characters of a password
	}
	return v
}

// block yields the lines below that of a place for as long as they are indented more.
func (p *passage) block(at int, yield func(line []byte, from, to int) bool) {
	from, end := lineAround(p.text, at)
	for indent := indentation(p.text[from:end]); end < len(p.text); {
		next := lineEnd(p.text, end)
		line := bytes.TrimRight(p.text[end:next], "\r\n")
		if indentation(line) <= indent || !yield(bytes.TrimSpace(line), int(p.places[end+indentation(line)]), int(p.places[end+len(line)])) {
			return
		}
		end = next
	}
}

func indentation(line []byte) int { return len(line) - len(bytes.TrimLeft(line, " \t")) }
