package html

import (
	"slices"
	"strings"
	"unicode"

	g "maragu.dev/gomponents"
	h "maragu.dev/gomponents/html"

	"coldplane/internal/text/lazyregexp"
)

// A block is a part of a command that runs on one node.
type block struct{ where, text string }

var nodeChange = lazyregexp.New(`^# (?:again )?(on [^:]+):$`)

// blocks splits a command at comments such as "# on the worker:".
func blocks(command string) []block {
	out := []block{{}}
	for line := range strings.Lines(command) {
		if m := nodeChange.FindStringSubmatch(strings.TrimSpace(line)); m != nil {
			out = append(out, block{where: m[1]})
		} else {
			out[len(out)-1].text += line
		}
	}
	return slices.DeleteFunc(out, func(b block) bool { return b.text == "" })
}

// command is something to copy and run on a node, which may be "". The script adds the buttons.
func (p pen) command(c, node string) g.Node {
	all := blocks(c)
	return g.Map(all, func(b block) g.Node {
		if b.where == "" && node != "" && len(all) == 1 {
			b.where = p.say.T("on %s", node)
		}
		return h.Div(h.Class("cmd"), h.Div(h.Class("bar"), h.Span(g.Text(b.where))), shell(strings.TrimSuffix(b.text, "\n")))
	})
}

func shell(c string) g.Node {
	return h.Pre(h.Code(g.Map(pieces(c), func(x piece) g.Node {
		if x.Whole {
			return g.Group{h.Span(g.Text(x.Word)), g.Text(x.Gap)}
		}
		return g.Text(x.Word + x.Gap)
	})))
}

// A piece of a command is a word and the white space behind it. Whole says that
// a line must not break inside the word, as it would after the hyphens of a flag.
type piece struct {
	Word, Gap string
	Whole     bool
}

// wholeWord is the longest word that is kept whole; longer ones may not fit a
// narrow page.
const wholeWord = 36

func pieces(command string) []piece {
	var out []piece
	for command != "" {
		word := strings.IndexFunc(command+" ", unicode.IsSpace)
		gap := len(command) - len(strings.TrimLeftFunc(command[word:], unicode.IsSpace))
		if flag := strings.IndexByte(command[:word], '=') + 1; word > wholeWord && flag > 0 && command[0] == '-' {
			word, gap = flag, flag // a long value may stand on the next line, its flag stays whole
		}
		w := command[:word]
		out = append(out, piece{w, command[word:gap], len(w) <= wholeWord && strings.Contains(w, "-")})
		command = command[gap:]
	}
	return out
}
