package redact

import (
	"bytes"

	"coldplane/internal/text/lazyregexp"
)

// spacers stand where a person would type a blank, or nothing: between the arguments in a
// list of JSON, an audit record or the URL of an exec, and as colours around a name.
var (
	spacers     = lazyregexp.New(`\\*", ?\\*"(?:[\w.-]+\\*":)?|', u?'(?:[\w.-]+':)?|\\*" a[0-9]+=\\*"|(?:[?&]|\\+u0026)command=|\x1b\[[0-9;]*m`)
	spacerSigns = [][]byte{[]byte(`"-`), []byte("'-"), []byte("=-"), []byte("\x1b[")}
)

// respaced looks once more at lines with spacers, as they read with blanks in their place:
// ["mysql","--password","x"].
func respaced(b []byte, yield func(start, end int, name string)) {
	for _, sign := range spacerSigns {
		for off := 0; ; {
			i := bytes.Index(b[off:], sign)
			if i < 0 {
				break
			}
			from, to := lineAround(b, off+i)
			from, off = max(from, off), to
			text := spacers.ReplaceAllFunc(b[from:to], blanks)
			if !bytes.Equal(text, b[from:to]) {
				findShapes(text, false, func(start, end int, name string) { yield(from+start, from+end, name) })
			}
		}
	}
}

// blanks replaces a spacer. The comma between two members of an object is none.
func blanks(spacer []byte) []byte {
	if bytes.HasSuffix(spacer, []byte(":")) {
		return spacer
	}
	return bytes.Repeat([]byte(" "), len(spacer))
}
