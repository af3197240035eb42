// Package balancer rewrites the configuration of haproxy, nginx and keepalived from an allowlist.
//
// Nothing is copied. A listed directive is written again on its own line, with the
// arguments that have a known form. A file that its program would reject is read too.
package balancer

import (
	"bytes"
	"slices"
	"strings"
)

// A Program is a load balancer and the part of its language that is kept.
type Program struct {
	Name  string
	Files []string // patterns of its usual files, in a package or an image
	Flags []string // that name a file or a directory, without dashes
	// IncludesFromMain says that a relative include starts at the main file's directory, and not at its own file's.
	IncludesFromMain bool

	syntax     syntax
	sections   map[string]bool      // keywords that begin a section without braces, and whether its content is kept
	blocks     map[string]arguments // whose content is kept
	lists      map[string]arguments // blocks whose lines are values
	directives map[string]arguments // of one or two words
}

// Programs are the known load balancers.
var Programs = []*Program{haproxy, nginx, keepalived}

// The arguments of a directive: some by position, and then options in any order.
type arguments struct {
	leading []form
	options map[string]form // nil for an option without a value
}

// An Include is a pattern of files that are read as a part of a block. The block is "" at the top.
type Include struct{ Pattern, Block string }

// An Excerpt is what is kept of one file, and the files that it refers to.
type Excerpt struct {
	Text     []byte // with the line numbers of the original
	Includes []Include
	Scripts  []string // keepalived's checks
}

// Rewrite returns what is kept of a file that is read as a part of a block.
func (p *Program) Rewrite(content []byte, block string, aliases Aliases) Excerpt {
	w := rewriter{Program: p, aliases: aliases, open: []string{block}}
	for _, s := range p.syntax.parse(string(content)) {
		w.statement(s)
	}
	w.advance(bytes.Count(content, []byte("\n")))
	return w.Excerpt
}

type rewriter struct {
	*Program
	Excerpt
	aliases Aliases
	line    int      // that is being written, from 0
	open    []string // the kept blocks around it
	skipped int      // the depth inside a block or section that is left out
}

const maxDepth = 16

func (w *rewriter) statement(s statement) {
	keyword := s.keyword()
	kept, isSection := w.sections[keyword]
	header, isBlock := w.blocks[keyword]
	_, isList := w.lists[keyword]
	switch {
	case isSection && kept:
		w.open, w.skipped = w.open[:1], 0
		w.write(s, w.directive(s, takes(name)), "")
		w.open = append(w.open, keyword)
	case isSection:
		w.skipped = 1
	case s.closes && w.skipped > 0:
		w.skipped--
	case s.closes:
		w.open = w.open[:max(1, len(w.open)-1)]
		w.write(s, nil, "}")
	case s.opens && (w.skipped > 0 || !isBlock && !isList || len(w.open) > maxDepth):
		w.skipped++
	case s.opens:
		w.write(s, w.directive(s, header), " {")
		w.open = append(w.open, keyword)
	case w.skipped == 0:
		w.simple(s)
	}
}

func (w *rewriter) simple(s statement) {
	block, keyword := w.open[len(w.open)-1], s.keyword()
	if len(s.words) > 1 {
		if _, listed := w.directives[keyword+" "+s.words[1]]; listed {
			keyword += " " + s.words[1]
			s.words = append([]string{keyword}, s.words[2:]...)
		}
	}
	args, listed := w.directives[keyword]
	if item, inList := w.lists[block]; inList && !listed {
		w.write(s, item.keep(s.words, w.aliases), "")
	}
	if !listed {
		return
	}
	if len(s.words) > 1 && strings.HasPrefix(keyword, "include") {
		w.Includes = append(w.Includes, Include{s.words[1], block})
	}
	if len(s.words) > 1 && keyword == "script" {
		s.words = []string{keyword, strings.Join(s.words[1:], " ")}
		if program := programOf(s.words[1]); !strings.HasSuffix(program, masked) && !systemProgram.MatchString(program) {
			w.Scripts = append(w.Scripts, program)
		}
	}
	w.write(s, w.directive(s, args), w.syntax.terminator)
}

func (w *rewriter) directive(s statement, args arguments) []string {
	return append([]string{s.keyword()}, args.keep(s.words[1:], w.aliases)...)
}

func (w *rewriter) write(s statement, words []string, end string) {
	indent := " "
	if s.line > w.line || len(w.Text) == 0 {
		indent = strings.Repeat("    ", len(w.open)-1)
	}
	if host := strings.TrimLeft(s.condition, "@^"); host != "" {
		words = slices.Insert(words, 0, strings.TrimSuffix(s.condition, host)+name(host, w.aliases))
	}
	w.advance(s.line)
	w.Text = append(w.Text, indent+strings.Join(words, " ")+end...)
}

func (w *rewriter) advance(line int) {
	for ; w.line < line; w.line++ {
		w.Text = append(w.Text, '\n')
	}
}

func (a arguments) keep(words []string, aliases Aliases) (kept []string) {
	for i := 0; i < len(words); i++ {
		key, value, joined := strings.Cut(words[i], "=")
		switch f, listed := a.options[key]; {
		case i < len(a.leading):
			kept = append(kept, a.leading[i](words[i], aliases))
		case !listed:
		case f == nil:
			kept = append(kept, key)
		case joined:
			kept = append(kept, key+"="+f(value, aliases))
		case i+1 < len(words):
			i++
			kept = append(kept, key, f(words[i], aliases))
		}
	}
	return kept
}

// Script returns, line by line, the API server's health paths that a script names.
func Script(content []byte) (text []byte) {
	for line := range bytes.Lines(content) {
		text = append(append(text, healthPath.Find(line)...), '\n')
	}
	return text
}
