package markdown

import (
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
	"coldplane/report/internal/brief"
)

const (
	markup      = "\\`*_[]{}<>#|~&$^" // means something to GitHub or GitLab
	punctuation = `"'(),;:?`          // means nothing around a word

	// quotedFile matches a name with a space, and with an extension or a directory. An error that ends in a path has a colon.
	quotedFile = `"[^" :][^":]* [^":]*(?:\.[A-Za-z]{2,4}|/[^" :]+)"`
)

var (
	// word matches a run of ASCII, so that a Korean particle stays outside a code span.
	// A command in backticks is one word, and so are "-o wide" and a quoted file name with spaces.
	word = lazyregexp.New("`[^`]+`[!-~]*|" + quotedFile + `[!-~]*|(?:\(?-o )?[!-~]+`)
	// literal matches the words that are code. They include all that a ticket system would link,
	// because a backslash stops neither a mention nor an autolink.
	literal = lazyregexp.New(`^-[-A-Za-z]|.=|=.` + // a flag or a setting
		`|^/.|/.*[/.-]|[.-].*/` + // a path or a URL, but not "i/o"
		`|\.[A-Za-z][\w-]|\d\.\d+\.\d+\.\d|(?i:www\b)` + // a file or a host
		`|@|[!%]\w|(?i:\bgh-\d)` + // a mention or a reference
		`|:[A-Za-z+-]`) // a user, an image or an emoji
	// lastCommand captures a command line that ends a text. It is one span, so that it can be copied.
	lastCommand = lazyregexp.New(`: ((?:sudo|kubectl|kubeadm|etcdctl|systemctl|coldplane) (?:[ -~]* )?-[ -~]*[^.)])$`)
	emoji       = lazyregexp.New(`\B:[\w+-]+:`)
	listMarker  = lazyregexp.New(`^(?:(\d+)([.)])|([-+]))( |$)`)
)

// Prose makes a text from the input safe at any place in a line. Flags, paths and addresses become code spans.
func Prose(s string) string { return prose(s) }

// prose makes a text safe at any place in a line. Flags, paths, addresses and words with
// markup in them become code spans, which read better than backslashes where nothing is rendered.
func prose(s string) string {
	s = strings.TrimSpace(report.Visible(brief.Bounded(s), 0))
	command := ""
	if m := lastCommand.FindStringSubmatch(s); m != nil {
		s, command = strings.TrimSuffix(s, m[1]), span(m[1])
	}
	s = string(word.ReplaceAllFunc([]byte(s), func(w []byte) []byte { return []byte(inert(string(w))) }))
	return listMarker.ReplaceAllString(s, `$1\$2$3$4`) + command
}

// inert returns a word in a form that renders as itself.
func inert(w string) string {
	before, core, after := splitPunctuation(w)
	switch {
	case len(core) == 1 && strings.Contains(markup, core) && core != "`":
		return before + `\` + core + after
	case strings.ContainsAny(core, markup), literal.MatchString(core), emoji.MatchString(w):
		return before + span(core) + after
	}
	return w
}

// splitPunctuation separates a word from the punctuation of its sentence. A quote or
// parenthesis that opens inside the word also closes there.
func splitPunctuation(w string) (before, core, after string) {
	rest := strings.TrimLeft(w, `"'(`)
	core = strings.TrimRight(rest, punctuation+".!")
	for _, c := range rest[len(core):] {
		open := c == '"' && strings.Count(core, `"`)%2 == 1 || c == ')' && strings.Count(core, "(") > strings.Count(core, ")")
		if !open {
			break
		}
		core += string(c)
	}
	return w[:len(w)-len(rest)], core, rest[len(core):]
}

// code is a code span of any length that a report shows.
func code(s string) string { return Code(brief.Bounded(s), 0) }

// Code puts a string into a code span that it cannot leave. Line breaks and
// characters that do not show become escapes.
func Code(s string, max int) string { return span(report.Visible(s, max)) }

// span is Code for a string that is already visible.
func span(s string) string {
	if strings.TrimSpace(s) == "" {
		return "`-`"
	}
	fence := strings.Repeat("`", longest(s, '`')+1)
	pad := ""
	if s[0] == '`' || s[len(s)-1] == '`' || s[0] == ' ' && s[len(s)-1] == ' ' {
		pad = " "
	}
	return fence + pad + s + pad + fence
}

// longest is the length of the longest run of c.
func longest(s string, c byte) int {
	n, run := 0, 0
	for i := range len(s) {
		if s[i] != c {
			run = 0
			continue
		}
		run++
		n = max(n, run)
	}
	return n
}
