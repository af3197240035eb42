package cli

import (
	"bytes"
	"cmp"
	"io"
	"strings"

	"coldplane/cmd/coldplane/internal/mcpserver"
	"coldplane/internal/text/lazyregexp"
)

// The tools run the code of the commands, whose hints name options. An assistant has only the tools and their arguments.

// otherAdvice replaces the hints that have no counterpart word for word.
var otherAdvice = strings.NewReplacer(
	"coldplane inspect BUNDLE --cat FILE", "the tool read_file",
	"coldplane get deploy web snapshot.db -n shop --history", "type=deploy name=web namespace=shop history=true",
	"-l app=web,tier!=db, --field-selector metadata.name=web", `selector="app=web,tier!=db", field_selector="metadata.name=web"`,
	"Use -n NAMESPACE or -A", "Change or omit `namespace`",
	"omit -o ", "omit `output` ",
	". For the time zone of this machine, add --timezone local", "",
	"collect again as root without --skip audit and with a long enough --since", "a person must collect again as root, with the audit log",
	"--as-of", "--as-of of the server",
	"--limit", "the server's --limit",
)

var (
	// toolOption matches an option that has an argument, but not within a quotation.
	toolOption = lazyregexp.New(`(?:^|[ (])(?:-[nlo]|--(?:since|until|grep|level|component|node|errors|changes|summary|deleted|history|rev|at|database|namespace|` +
		`selector|field-selector|verb|resource|name|user|code|top|rows))(?:[ ,.:)\n]|$)`)
	shortOptions = map[string]string{"n": "namespace", "l": "selector", "o": "output"}
	// toolCommand matches the advice to run a command that has a tool: in a sentence, or as a report gives it, with its options.
	toolCommand = lazyregexp.New(`\b(?:[Rr]un|[Uu]se|[Ss]ee) coldplane (?:etcd (?:top|status|members|history)|audit)\b|coldplane (?:logs|timeline) INPUT(?: --[a-z]+(?: \d\S+)?)*`)
)

// withArguments rewrites an error or a note.
func withArguments(text string) string {
	return string(toolOption.ReplaceAllFunc([]byte(withTools(otherAdvice.Replace(text))), func(found []byte) []byte {
		name := strings.Trim(string(found), " (-,.:)\n")
		before, after := found[:bytes.IndexByte(found, '-')], found[bytes.LastIndex(found, []byte(name))+len(name):]
		return []byte(string(before) + "`" + cmp.Or(shortOptions[name], strings.ReplaceAll(name, "-", "_")) + "`" + string(after))
	}))
}

// withTools names the tool of each command that has one.
func withTools(text string) string {
	return string(toolCommand.ReplaceAllFunc([]byte(text), func(found []byte) []byte {
		verb, line, _ := strings.Cut(string(found), "coldplane")
		words := strings.Fields(strings.Replace(line, "INPUT", "", 1))
		call := strings.NewReplacer("Run", "Call", "run", "call").Replace(verb) + "the tool " + words[0]
		if words[0] == "etcd" {
			return []byte(call + " with view=" + words[1])
		}
		for i, set := range strings.Split(strings.Join(words, " "), " --")[1:] {
			name, value, _ := strings.Cut(set, " ")
			call += [...]string{" with ", " and "}[min(i, 1)] + name + "=" + cmp.Or(value, "true")
		}
		return []byte(call)
	}))
}

// A toolHint is what a tool's text may say of an option, and what it says instead. It matches none of the
// commands that the text has for a person to run, such as kubectl get pods -o wide.
type toolHint struct {
	option   *lazyregexp.Regexp
	argument string
}

var (
	findingsHints = []toolHint{
		{lazyregexp.New(`(:\s+)-o\s+wide\b`), "${1}wide=true"},
		{lazyregexp.New(`-o\s+checklist\b`), "findings with wide=true"},
		{lazyregexp.New(`add\s+(-o\s+script)`), "a person can run coldplane analyze INPUT $1"},
		{lazyregexp.New(`(?:(:\s+)|coldplane analyze INPUT )-o\s+digest\b`), "${1}the tool digest"},
	}
	timelineHints     = []toolHint{{lazyregexp.New(`-o\s+markdown\b`), "details=true"}, {lazyregexp.New(`(:\s+)--until\s+`), "${1}until="}, {lazyregexp.New(`omit\s+--since\s+and\s+--until`), "omit since and until"}}
	certificatesHints = []toolHint{{lazyregexp.New(`(\((?:use )?)-o wide\b`), "${1}details=true"}}
	etcdHints         = []toolHint{{lazyregexp.New(`(show all with )-n `), "${1}rows="}}
)

// withHints rewrites the text of a tool, which is short and may wrap a hint.
func withHints(out mcpserver.Output, hints []toolHint, tool func(mcpserver.Output) error) error {
	var b strings.Builder
	err := tool(mcpserver.Output{Text: &b, Notes: out.Notes})
	text := withTools(b.String())
	for _, h := range hints {
		text = h.option.ReplaceAllString(text, h.argument)
	}
	_, failed := io.WriteString(out.Text, text)
	return cmp.Or(err, failed)
}

// A rewriter changes each message that is written to it.
type rewriter struct {
	w      io.Writer
	change func(string) string
}

func (r rewriter) Write(p []byte) (int, error) {
	_, err := io.WriteString(r.w, r.change(string(p)))
	return len(p), err
}
