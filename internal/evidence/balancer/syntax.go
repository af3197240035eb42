package balancer

import (
	"strings"

	"coldplane/internal/text/lazyregexp"
)

// A syntax says how a file is split into statements.
type syntax struct {
	token      *lazyregexp.Regexp // a comment as its first group, a word, a brace, or the end of a statement
	terminator string             // "" if a statement ends with its line
	braces     bool
}

// An unclosed quote reaches as far as a closed one could.
var (
	haproxySyntax = syntax{token: lazyregexp.New(`(#.*)|\n|(?:\\.|"(?:\\.|[^"\n])*"?|'[^'\n]*'?|[^\s#])+`)}
	nginxSyntax   = syntax{terminator: ";", braces: true,
		token: lazyregexp.New(`(#.*)|[;{}]|(?s:"(?:\\.|[^"])*"?|'(?:\\.|[^'])*'?|(?:\\.|\$\{|[^\s;{])+)`)}
	keepalivedSyntax = syntax{braces: true,
		token: lazyregexp.New(`([#!].*)|[\n{}]|(?:\\\r?\n|\\.|"(?:\\\r?\n|\\.|[^"\n])*"?|'[^'\n]*'?|\$\{\w*\}|\{[^\s{}]*,[^\s{}]*\}|[^\s#!{}])+`)}
)

// A statement is a directive, the head of a block, or the end of one.
type statement struct {
	line          int    // from 0
	condition     string // keepalived's @HOST
	words         []string
	opens, closes bool
}

func (s statement) keyword() string {
	if len(s.words) == 0 {
		return ""
	}
	return s.words[0]
}

func (x syntax) parse(text string) (all []statement) {
	var next statement
	end := func() {
		if len(next.words) > 0 || next.opens || next.closes {
			all = append(all, next)
		}
		next = statement{}
	}
	text = strings.TrimPrefix(text, "\ufeff")
	line, counted := 0, 0
	for _, m := range x.token.FindAllStringSubmatchIndex(text, -1) {
		line, counted = line+strings.Count(text[counted:m[0]], "\n"), m[0]
		switch token := text[m[0]:m[1]]; {
		case m[2] >= 0:
		case token == "\n", token == x.terminator:
			end()
		case token == "{" && x.braces:
			if last := len(all) - 1; len(next.words) == 0 && last >= 0 && !all[last].opens && !all[last].closes {
				next, all = all[last], all[:last] // the head is on an earlier line
			}
			next.opens = true
			end()
		case token == "}" && x.braces:
			end()
			all = append(all, statement{line: line, closes: true})
		case len(next.words) == 0 && token[0] == '@':
			next.condition = token
		default:
			if len(next.words) == 0 {
				next.line = line
			}
			next.words = append(next.words, strings.Trim(token, `"'`))
		}
	}
	end()
	return all
}
