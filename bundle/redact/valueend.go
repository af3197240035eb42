package redact

import "bytes"

// valueEnd returns where the value ends that begins at a place of a line. A comma,
// a quote or a bracket can be part of a password: it ends the value only where
// something else begins behind it.
func valueEnd(line []byte, start int) int {
	i := start
	for i < len(line) && line[i] == '\\' {
		i++
	}
	escaped := i - start // backslashes before the quotes around the value
	var quote byte
	if i < len(line) && (line[i] == '"' || line[i] == '\'') {
		quote = line[i]
		i++
	} else {
		i = start
	}
	spaces := quote != 0 // belong to the value
	slashes := 0
	for ; i < len(line); i++ {
		c := line[i]
		switch c {
		case '\n':
			return i
		case '\\':
			slashes++
			continue
		case ' ', '\t', '\r', '\f':
			if !spaces {
				return i
			}
		case '"', '\'':
			if quote != 0 && (c != quote || slashes > escaped) {
				break
			}
			if !wordAt(line, i+1) {
				return i - min(slashes, escaped)
			}
			spaces = true
		case ',', ';', '&':
			if !spaces && (!goesOn(line, i+1) || item(line[i+1:])) {
				return i
			}
		case ')', ']', '}', '>', '<':
			if !spaces && !goesOn(line, i+1) {
				return i
			}
		}
		slashes = 0
	}
	return len(line)
}

func wordAt(b []byte, i int) bool {
	return i < len(b) && (letter(b[i]) || b[i] >= '0' && b[i] <= '9' || b[i] >= 0x80)
}

// item reports whether b begins with another name and its value.
func item(b []byte) bool {
	n := bytes.IndexFunc(b, func(r rune) bool { return r >= 0x80 || !wordByte(byte(r)) })
	return n > 0 && letter(b[0]) && (b[n] == '=' || b[n] == ':')
}

// goesOn is wordAt after any of the signs that passwords have and syntax has not.
func goesOn(b []byte, i int) bool {
	return wordAt(bytes.TrimLeft(b[i:], "!#$%&*+=?@^_~("), 0)
}
