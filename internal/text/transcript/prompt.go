package transcript

import (
	"cmp"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

var (
	// hostPrompt is that of bash, zsh and fish on most systems: "root@cp1:~# ", "[me@cp1 tmp]$ ", "cp1:~ # ".
	hostPrompt = lazyregexp.New(`^(?:\^C)? {0,4}(?:\([\w.:|@ -]+\) ?|\[[\d: -]+\] ?)?(?:\[[\w.-]+@([\w.-]+)[ :]?[^\]]*\] ?[#$%]|[\w.-]+@([\w.-]+)(?:(?:: ?| )[^\s#$%>]*| \[ \S+ \])?(?: ?\(\S+\))? ?[#$%>]|([\w.-]+):[~/][^\s#$>]* ?[#$>]) ?(.*)`)
	// barePrompt also matches comments, quotes and diffs, so it counts only before a command that is known.
	barePrompt = lazyregexp.New(`^(?:\^C)? {0,4}(?:[\w.~/-]* ?[#$%] ?|\++ |> |[❯λ»] |[└╰]─+[#$>] |➜ +(?:\S+ +(?:git:\S+ (?:✗ )?)?)?|PS [^>]+> |[A-Z]:\\[^>]*> ?|\[command\])(\S.*)`)
	// anyCommand follows the prompts that no output begins with.
	anyCommand = lazyregexp.New(`^(?:\$|\++|❯) [a-z./]\S*(?: |$)`)
	dumpedLog  = lazyregexp.New(`^==== START logs for container \S+ of pod (?:\S+/)?(\S+) ====`)
)

// typed reads a prompt with its command.
func (p *parser) typed(lines []sourceLine) int {
	text, host := lines[0].Text, p.output().shell(lines[0].host)
	if m := hostPrompt.FindStringSubmatch(text); m != nil {
		text, host = m[4], m[1]+m[2]+m[3]
	} else if m := dumpedLog.FindStringSubmatch(text); m != nil {
		text = "kubectl logs " + m[1]
	} else if m := barePrompt.FindStringSubmatch(text); m != nil && (commandOf(m[1], "").known() || anyCommand.MatchString(text)) {
		text = m[1]
	} else {
		return 0
	}
	const longest = 100 // lines of one command
	n := 1
	for ; n < min(len(lines), longest) && continued(text) && !logged(lines[n].Text); n++ {
		text = strings.TrimRight(text, `\ `) + " " + strings.TrimLeft(lines[n].Text, "> \t")
	}
	c := commandOf(text, host)
	if o := p.output(); lines[0].Text[0] == '+' && c.filters() && o.Text != "" && len(o.Lines) == 0 {
		return n // set -x prints each part of a pipe on a line of its own
	}
	p.begin(c)
	return n
}

// shell is the host of a prompt without a name after this output: that of the line's prefix, or of an ssh session.
func (o *Output) shell(prefixed string) string { return cmp.Or(prefixed, o.session) }

func continued(command string) bool {
	command = strings.TrimRight(command, " ")
	return strings.HasSuffix(command, `\`) || strings.HasSuffix(command, "|") || strings.HasSuffix(command, "&&")
}

// Typed returns the command of a line that begins with a prompt, and all that was typed.
func Typed(line string) (c Command, typed string, ok bool) {
	m := hostPrompt.FindStringSubmatch(line)
	if m == nil {
		if m = barePrompt.FindStringSubmatch(line); m == nil || !commandOf(m[1], "").known() && !anyCommand.MatchString(line) {
			return c, "", false
		}
	}
	return commandOf(m[len(m)-1], ""), m[len(m)-1], true
}
