package pseudonym

import (
	"slices"
	"strings"
)

// shortestPiece is the length from which a piece of a cut name is removed.
const shortestPiece = 3

// isCut reports whether a text begins with the mark of an omission.
func isCut(after string) bool {
	return strings.HasPrefix(strings.TrimLeft(head(after, 6), " .-"), "…") || strings.HasPrefix(after, "...")
}

// pieceAt finds what is left of a known name or address beside an omission. Several names may
// begin alike, so the piece gets no pseudonym and becomes a part of the omission.
func (t *Table) pieceAt(v *view, i int) match {
	s := head(v.text[i:], maxName)
	name, _, _ := strings.Cut(s[:span(s, isHostByte)], "...")
	ipv6 := s[:span(s, func(c byte) bool { return isHex(c) || c == ':' })]
	for _, piece := range []string{ipv6, name} {
		end := i + len(piece)
		switch {
		case len(piece) < shortestPiece, isAlnum(at(v.text, end)), t.isCommon(piece), t.names.get(piece) != nil:
		case isCut(v.text[end:]) && !isIP(piece) && (t.names.below(piece) != nil || t.anyKnown(strings.HasPrefix, piece)):
			return match{end: end}
		case hasSuffix(strings.TrimRight(tail(v.text[:i], 6), " .-:"), "…") && t.endsKnown(piece):
			return match{end: end}
		}
	}
	return match{}
}

func (t *Table) endsKnown(piece string) bool { return t.anyKnown(strings.HasSuffix, piece) }

// anyKnown looks through the first originals, which are those of the report.
func (t *Table) anyKnown(has func(s, piece string) bool, piece string) bool {
	const most = 5000
	known := t.entries[:min(len(t.entries), most)]
	return slices.ContainsFunc(known, func(e *entry) bool {
		return len(e.original) > len(piece) && (e.kind != id || len(piece) >= 2*shortestPiece) && has(e.original, piece)
	}) && !slices.ContainsFunc(known, func(e *entry) bool { return e.original == piece })
}
