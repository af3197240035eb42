package brief

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/internal/text/gist"
	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
	"coldplane/report/words"
)

// maxText bounds a paragraph, in bytes. Only hostile input reaches it.
const maxText = 2000

// podLog matches a container's log on a node or in a must-gather, with the container and the file.
var podLog = lazyregexp.New(`(?:var/log/pods/[^/]+|namespaces/[^/]+/pods/[^/]+/[^/]+)/([^/]+/(?:logs/)?[^/]+)$`)

// maxPath is the length of a path that fits a line.
const maxPath = 90

// shortPath drops the leading directories of a long path, such as the one that must-gather names after its image.
func shortPath(p string) string {
	short := p
	for len(short) > maxPath && strings.Count(short, "/") > 1 {
		_, short, _ = strings.Cut(short, "/")
	}
	if short != p {
		return "…/" + short
	}
	return p
}

// Bounded elides a text that is too long to be shown whole.
func Bounded(s string) string { return gist.Elide(s, maxText) }

// Quote is gist.Of for an excerpt that is already visible. Unquoting would otherwise
// turn its escapes back into control characters.
func Quote(excerpt string) string { return report.VisibleCommand(gist.Of(excerpt)) }

// A Citation is what was seen, and where.
type Citation struct {
	Places   []string
	Quote    string // "" if there is none
	Verbatim bool   // the quote is a line of a file, and no description
}

// Lengths of a quote, in bytes.
const (
	shortQuote = 60  // fits beside its place, so that repeating it costs no line
	longQuote  = 200 // takes more than two lines
)

// Node is the one that the headline names, or "".
func (b *Brief) Node() string {
	if b.Root == nil {
		return ""
	}
	return b.Root.Node
}

// Citations returns the evidence without wrappers, and says each thing once. Of several
// long lines of one file, only the first is cited.
func (b *Brief) Citations(say *words.Words) (out []Citation) {
	quotedAbove := say.T("(the error above)")
	citedLong := map[[2]string]bool{}
	for _, e := range b.Evidence {
		place, quote, file := Place(e, b.Node()), gist.Of(e.Excerpt), [2]string{e.Node, e.Path}
		long := e.Line > 0 && len(quote) > longQuote
		if b.quotes(quote) {
			quote = quotedAbove
		}
		switch same := slices.IndexFunc(out, func(c Citation) bool { return c.Quote == quote }); {
		case same >= 0 && slices.Contains(out[same].Places, place):
		case same >= 0 && len(quote) > shortQuote, same >= 0 && quote == quotedAbove:
			out[same].Places = append(out[same].Places, place)
		case !long || !citedLong[file]:
			out = append(out, Citation{[]string{place}, quote, e.Line > 0 && quote != quotedAbove})
			citedLong[file] = citedLong[file] || long
		}
	}
	return out
}

// quotes reports that the headline's message has a long error already, perhaps behind another first clause.
func (b *Brief) quotes(text string) bool {
	_, inner, _ := strings.Cut(text, ": ")
	said := b.Detail
	if b.Root != nil {
		said = b.Root.Message
	}
	return slices.ContainsFunc([]string{text, inner}, func(s string) bool { return len(s) > shortQuote && strings.Contains(said, s) })
}

// Place is a short form of where evidence is: without offsets, the directory of its node in the
// input, and the directory of a pod's logs. The node is named unless it is own.
func Place(e report.Evidence, own string) string {
	place := e.Path
	if _, below, ok := strings.Cut("/"+place, "/nodes/"+e.Node+"/"); ok {
		place = below
	}
	if m := podLog.FindStringSubmatch(place); m != nil {
		place = m[1]
	} else if slices.Contains([]string{"etc", "var", "opt", "usr", "root", "home"}, strings.Split(place, "/")[0]) {
		place = "/" + place
	} else {
		place = shortPath(place)
	}
	if e.Line > 0 {
		place += ":" + strconv.Itoa(e.Line)
	}
	if e.Node != "" && e.Node != own {
		place = e.Node + ":" + place
	}
	return strings.TrimSpace(place + " " + e.Key)
}
