package redacted

import (
	"bytes"
	"path"
	"slices"
	"strings"

	"coldplane/analyze/kubelet"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/transcript"
)

var (
	// printsValues matches commands whose output is stored values, with nothing to tell which are secret.
	printsValues    = lazyregexp.New(`\bbase64 +(?:-[dD]|--decode)|\betcdctl\b.* (?:get|watch) |\b(?:get|describe) +(?:secrets?|cm|configmaps?)\b.*(?:-o|--template)|\bconfig view\b|\bhelm\b.* get |^echo .*\$`)
	printsFile      = lazyregexp.New(`^(?:cat|bat|less|more|head|tail|[ef]?grep|sed|awk|jq|yq|strings|xxd|vim?|nano)$`)
	printsVariables = lazyregexp.New(`(?:^|sudo |-- )(?:env|printenv|export|set) *(?:\||$)`)
	harmlessFile    = lazyregexp.New(`/log/|\.log\b|\b(?:syslog|messages)\b|/sys/|/proc/(?:mounts|swaps|meminfo|cgroups|cmdline)|sysctl|-release\b`)
	holdsValues     = lazyregexp.New(`(?m)^[ -]*"?(?:env|data|stringData)"?:`)
	// message matches a line of a log or a tool's error, which may follow without a prompt.
	message = lazyregexp.New(`^\S{0,12} ?[ \d]{0,3}\d\d:\d\d:\d\d|^(?:[Ee]rror\b|\{"level"|time="|The connection |Unable to |(?:cat|grep|tail|head|-?bash): )`)
)

// maskTerminal overwrites, in a saved terminal, the files and stored values that commands have printed. Only what a bundle would keep of them stays.
func (n *node) maskTerminal(text []byte) {
	var last transcript.Command
	typed, from, at := "", 0, 0
	for line := range bytes.Lines(text) {
		if c, next, ok := transcript.Typed(transcript.Visible(strings.TrimRight(strings.TrimPrefix(string(line), "> "), "\r\n"))); ok {
			// A value without a line end runs into the next prompt.
			if user := bytes.LastIndexByte(line[:max(0, len(line)-len(next))], '@'); n.maskOutput(last, typed, text[from:at]) && user > 0 {
				redact.Skeleton(line[:user])
			}
			last, typed, from = c, next, at+len(line)
		} else if begun, continued := strings.CutSuffix(typed, `\`); continued && from == at {
			typed, from = begun+" "+strings.TrimSpace(string(line)), at+len(line)
		}
		at += len(line)
	}
	n.maskOutput(last, typed, text[from:])
}

// maskOutput reports whether the command prints something that needs it.
func (n *node) maskOutput(c transcript.Command, typed string, output []byte) bool {
	file := ""
	switch words := strings.Fields(c.Text); {
	case printsValues.MatchString(typed), typed != "" && !c.ShowsLog && holdsValues.Match(output):
	case printsVariables.MatchString(typed):
		file = "/etc/environment"
	case printsFile.MatchString(c.Program) && len(words) > 1 && !harmlessFile.MatchString(typed):
		file = strings.Trim(words[len(words)-1], `"'`)
	default:
		return false
	}
	from, at := 0, 0
	for line := range bytes.Lines(output) {
		if message.Match(line) {
			n.maskPrinted(file, output[from:at])
			from = at + len(line)
		}
		at += len(line)
	}
	n.maskPrinted(file, output[from:])
	return true
}

var flagLine = lazyregexp.New(`^(\S*:)?[ -]* ["']?--[a-z][\w-]*=\S*\s*$`)

// maskPrinted redacts all or some lines of a file, whose name may be "".
func (n *node) maskPrinted(file string, text []byte) {
	var kept []byte
	switch d, unknown := distro.At(file), allowlist.KindOf(text) == allowlist.Unknown; {
	case allowlist.Forbidden(file), unknown && strings.Contains(file, "manifests/"):
	case unknown && (path.Base(file) == "config.yaml" && file != kubelet.ConfigPath || d != nil && d.HasServer()):
		redact.ServerConfig(text)
		return
	default:
		kept = n.configuration(&bundle.File{Origin: file, Resolved: file}, bytes.Clone(text))
	}
	if len(kept) == len(text) {
		copy(text, kept)
		return
	}
	rewritten := slices.Collect(bytes.Lines(kept)) // it has the same line numbers
	for i, line := range slices.Collect(bytes.Lines(text)) {
		switch line = bytes.TrimSpace(line); {
		case i < len(rewritten) && slices.EqualFunc(bytes.Fields(line), bytes.Fields(rewritten[i]), bytes.Equal):
		case flagLine.Match(line):
			flag := line[bytes.Index(line, []byte("--")):]
			copy(flag, redact.Args([]string{string(flag)})[0])
		default:
			redact.Skeleton(line)
			copy(line, bytes.ReplaceAll(line, []byte("1"), []byte("x"))) // a masked address would look real
		}
	}
}
