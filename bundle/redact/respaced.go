package redact

import (
	"bytes"
	"encoding/binary"

	"coldplane/internal/text/lazyregexp"
)

// spacers stand where a person would type a blank, or nothing: between the arguments in a
// list of JSON, an audit record or the URL of an exec, and as colours around a name.
var (
	spacers     = lazyregexp.New(`\\*", ?\\*"(?:[\w.-]+\\*":)?|', u?'(?:[\w.-]+':)?|\\*" a[0-9]+=\\*"|(?:[?&]|\\+u0026)command=|\x1b\[[0-9;]*m`)
	spacerSigns = []string{`"-`, "'-", "=-", "\x1b[", "cmd", "ommand", `" a1=`}
)

// respaced looks once more at lines with spacers, as they read with blanks in their place:
// ["mysql","--password","x"].
func respaced(b []byte, yield func(start, end int, name string)) {
	for _, sign := range spacerSigns {
		for off := 0; ; {
			i := index(b[off:], sign)
			if i < 0 {
				break
			}
			from, to := lineAround(b, off+i)
			from, off = max(from, off), to
			if text, places := withBlanks(b[from:to]); places != nil {
				findShapes(text, false, func(start, end int, name string) { yield(from+places[start], from+places[end], name) })
			}
		}
	}
}

// withBlanks replaces each spacer by one blank. places has the offset in the line of each byte of the
// text and of its end, and is nil if there is no spacer. The comma between two members of an object is none.
func withBlanks(line []byte) (text []byte, places []int) {
	at := 0
	keep := func(end int) {
		for text = append(text, line[at:end]...); at < end; at++ {
			places = append(places, at)
		}
	}
	for _, m := range spacers.FindAllSubmatchIndex(line, -1) {
		if line[m[1]-1] != ':' {
			keep(m[0])
			text, places, at = append(text, ' '), append(places, m[0]), m[1]
		}
	}
	if places == nil {
		return nil, nil
	}
	keep(len(line))
	return text, append(places, at)
}

// index is bytes.Index for a short text whose first byte is common, at each of which that would stop. This compares
// the first byte and the last at 32 places at once.
func index(b []byte, text string) int {
	const ones = 0x0101010101010101
	if text[0] == '\'' || text[0] == '\x1b' {
		return bytes.Index(b, []byte(text))
	}
	first, last, i := ones*uint64(text[0]), ones*uint64(text[len(text)-1]), 0
	zeros := func(heads, tails []byte) uint64 {
		differs := (binary.LittleEndian.Uint64(heads) ^ first) | (binary.LittleEndian.Uint64(tails) ^ last)
		return (differs - ones) &^ differs
	}
	for ; i+32+len(text) <= len(b); i += 32 {
		h, t := (*[32]byte)(b[i:]), (*[32]byte)(b[i+len(text)-1:])
		found := zeros(h[:], t[:]) | zeros(h[8:], t[8:]) | zeros(h[16:], t[16:]) | zeros(h[24:], t[24:])
		if found&(ones<<7) != 0 && bytes.Contains(b[i:i+31+len(text)], []byte(text)) {
			break
		}
	}
	if at := bytes.Index(b[i:], []byte(text)); at >= 0 {
		return i + at
	}
	return -1
}
