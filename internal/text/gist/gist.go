// Package gist reduces a log line to the words that say what failed. It drops wrappers, and
// never the end of the line. Its results are still untrusted text, which the caller must escape.
package gist

import (
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
)

const (
	// Max is the longest text that Of returns, in bytes. Real errors seldom reach it.
	Max = 800
	// LineBreak joins the lines of an excerpt.
	LineBreak = " ⏎ "

	maxDepth = 4 // of lines that quote a line, as those of Docker and k0s do
)

// header matches what a container runtime, the journal and a logger put before a message.
var header = lazyregexp.New(`^(?:\d{4}-\d\d-\d\dT\S+ std(?:out|err) [FP] )?` +
	`(?:(?:\d{4}-\d\d-\d\dT\S+|[A-Z][a-z]{2} [ \d]\d \d\d:\d\d:\d\d\S*) \S+ [\w.@-]+(?:\[\d+\])?: )?` +
	`(?:[IWEF]\d{4} \d\d:\d\d:\d\d\.\d+ +\d+ \S+\] |\d{4}-\d\d-\d\d \d\d:\d\d:\d\d\.\d+ [A-Z] \| |\d{4}/\d\d/\d\d \d\d:\d\d:\d\d(?:\.\d+)? |[A-Z]{4}\[\d{4}\] )?`)

// talosNode captures the address that talosctl puts before a line of JSON or klog.
var talosNode = lazyregexp.New(`^([\w.:-]+: )(?:\{"|[IWEF]\d{4} \d)`)

// structDump matches a whole Go object, such as the Event that the kubelet could not write.
var structDump = lazyregexp.New(`^&[A-Z]\w*\{`)

// Of returns a log line, or an error from one, as "message: error key=value". It drops timestamps,
// the syntax of JSON, logfmt and klog, stack traces, and the boilerplate of gRPC and client-go.
// Any other text is returned as it is. A result longer than Max is elided.
func Of(text string) string {
	lines := strings.Split(text, LineBreak)
	for i, line := range lines {
		lines[i] = unwrap(line, maxDepth)
	}
	return Elide(dropBoilerplate(strings.Join(lines, LineBreak)), Max)
}

func unwrap(line string, depth int) string {
	line = line[len(header.FindString(line)):]
	if depth == 0 {
		return line
	}
	if m := talosNode.FindStringSubmatch(line); m != nil {
		return m[1] + unwrap(line[len(m[1]):], depth-1)
	}
	var message, details []string
	fields, rest := parse(line)
	for _, f := range fields {
		if f.value == "" || f.value == "<nil>" {
			continue
		}
		switch f.key {
		case "msg", "log":
			message = slices.Insert(message, 0, unwrap(f.value, depth-1))
		case "error", "err", "panic":
			message = append(message, f.value)
		case "level", "ts", "time", "stream", "caller", "logger", "reflector", "podUID", "stacktrace":
		default:
			if !structDump.MatchString(f.value) {
				details = append(details, f.String())
			}
		}
	}
	if len(message) == 0 {
		return line
	}
	return strings.TrimSpace(strings.Join(slices.Concat([]string{strings.Join(message, ": ")}, details, []string{rest}), " "))
}
