package redact

import (
	"bytes"
	"slices"

	"coldplane/internal/text/lazyregexp"
)

// dataBegins matches what leads to the entries of a Secret in YAML, or as Go and Python print them.
var dataBegins = lazyregexp.New(`^(?:string|String)?[dD]ata(?:(:)\r?\n|"?: ?map\[(?:string\][\w\[\] ]+(?:\{\})?\{([^{}]*)|([\w.-]+:[^\]]*))|': ?\{([^{}]*))`)

// dataEntries finds the entries of "data" and "stringData".
func dataEntries(b []byte, at int, yield func(start, end int, name string)) {
	if at >= len("string") && hasLower(b[at-len("string"):], "string") {
		at -= len("string")
	}
	if at > 0 && wordByte(b[at-1]) && (at < 2 || b[at-2] != '\\') {
		return
	}
	p := passageAt(b, at, lineReach)
	defer p.release()
	m := dataBegins.FindSubmatchIndex(p.text[p.at:])
	if m != nil && m[2] >= 0 {
		if from, _ := lineAround(p.text, p.at); len(bytes.Trim(p.text[from:p.at], " \t")) == 0 {
			p.block(p.at, func(_ []byte, from, to int) bool { yield(from, to, "secret-data"); return true })
		}
	}
	for i := 4; i < len(m); i += 2 {
		if m[i] < m[i+1] {
			yield(int(p.places[p.at+m[i]]), int(p.places[p.at+m[i+1]]), "secret-data")
		}
	}
}

// bytesOfText reports whether numbers without spaces between them, as in a list of
// JSON, are the characters of a text.
func bytesOfText(list []byte) bool {
	n := 0
	for _, c := range list[1:] {
		switch {
		case c >= '0' && c <= '9':
			n = n*10 + int(c-'0')
		case c == ',' || c == ']' || c == '}':
			if (n < ' ' || n > '~') && n != '\n' {
				return false
			}
			n = 0
		}
	}
	return true
}

// hasNumbers reports whether a line has a bracket with nothing but numbers after it, for the length of eight.
func hasNumbers(line []byte) bool {
	const shortest = len("1 2 3 4 5 6 7 8")
	for _, bracket := range []byte("[{") {
		for rest := line; ; {
			i := bytes.IndexByte(rest, bracket)
			if i < 0 || len(rest)-i <= shortest {
				break
			}
			if rest = rest[i+1:]; !slices.ContainsFunc(rest[:shortest], func(c byte) bool { return (c < '0' || c > '9') && c != ' ' && c != ',' }) {
				return true
			}
		}
	}
	return false
}
