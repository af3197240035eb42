package redacted

import (
	"bufio"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/observation"
	"coldplane/internal/evidence/redaction"
	"coldplane/internal/text/lazyregexp"
	"coldplane/internal/text/transcript"
)

// copyTerminal redacts a saved text in parts that can be taken apart. Each part ends with a line. size is an estimate.
func (n *node) copyTerminal(w io.Writer, r io.Reader, size int64, file bundle.Ref) error {
	const mostLines = 400_000
	for in := bufio.NewReaderSize(r, 1<<20); ; {
		var part strings.Builder
		part.Grow(int(min(size, transcript.MaxSize+int64(in.Size()))))
		var err error
		for lines := 0; (err == nil || err == bufio.ErrBufferFull) && lines < mostLines && part.Len() < transcript.MaxSize; lines++ {
			var line []byte
			line, err = in.ReadSlice('\n')
			part.Write(line)
		}
		masked := struct{ io.Reader }{strings.NewReader(n.maskTerminal(file, part.String()))} // without WriteTo, for which each writer would hold all of it
		if _, failed := io.Copy(w, masked); failed != nil || err == io.EOF {
			return failed
		} else if err != nil && err != bufio.ErrBufferFull {
			return err
		}
	}
}

// maskTerminal keeps of a saved text the commands, what a reader understood, log lines and errors.
// Of a printed file it keeps what a bundle would. Any other line is withheld, because no list of the commands that print secrets is complete.
func (n *node) maskTerminal(file bundle.Ref, text string) string {
	if !strings.HasPrefix(text, "__") && strings.Contains(text, "\x00") { // script records some
		if t := transcript.Parse(strings.ReplaceAll(text, "\x00", "")); t != nil && !t.Bare {
			text = strings.ReplaceAll(text, "\x00", "")
		}
	}
	t := transcript.Parse(text)
	if t == nil || strings.Contains(text[:min(len(text), 4<<10)], `"__REALTIME_TIMESTAMP"`) { // a journal with a line for each field
		return text
	}
	with, shown, prompts := map[transcript.Line]string{}, map[string]bool{}, map[string]bool{}
	understood, typed := true, transcript.Line{}
	for _, b := range observation.Read(t, observation.Source{File: file}) {
		// A value without a line end runs into the next prompt.
		if user := strings.TrimRight(promptUser.FindString(b.Prompt), "@ #$%"); !understood && !prompts[user] && len(user) > len("[root") && !strings.Contains(user, " ") {
			with[transcript.Line{Number: b.Start, Text: b.Prompt}] = strings.Repeat("[", max(0, strings.Count(user, "[")-strings.Count(user, "]"))) + "user" + b.Prompt[len(user):]
		} else {
			prompts[user] = true
		}
		understood = len(b.Unread) == 0 && len(b.Lines) > 0
		if b.Typed != "" {
			typed = transcript.Line{Number: b.Start, Text: b.Typed}
		}
		if len(b.Unread) > 0 && b.Unread[0].Number == typed.Number+1 && typed.Text != "" && observation.Mistyped(b.Unread[0].Text) {
			with[typed] = observation.Withheld
		}
		n.maskBlock(b, with)
		for i := 0; t.Fields != nil && i < len(b.Lines); i++ {
			if _, masked := with[b.Lines[i]]; !masked {
				shown[strings.TrimSpace(b.Lines[i].Text)] = true
			}
		}
	}
	for _, l := range t.Fields {
		if _, masked := with[l]; !masked && !shown[strings.TrimSpace(l.Text)] && !harmlessField.MatchString(l.Text) && !isMessage(l.Text) {
			with[l] = observation.Withheld
		}
	}
	for _, task := range t.FailedTasks { // the report quotes it
		delete(with, task.Error)
	}
	return t.Rewrite(text, with)
}

var (
	promptUser    = lazyregexp.New(`^[^@]+@|^[\w.~/-]+ ?[#$%]`)
	harmlessField = lazyregexp.New(`^\s*(?:.{0,5}|[\d :.-]+|non-zero return code|<omitted>)$`)
	// setting is a line of a manifest or a kubeconfig that a bundle would keep too, or what a shell says of its last command.
	setting = lazyregexp.New(`^(?:\S*:)?[\s-]*(?:server: https?://[\w.:\[\]-]+|image: [\w.:/-]+|(?:mountPath|path|client-certificate|client-key|certificate-authority|staticPodPath): /[\w./-]*|(?:port|cgroupDriver|failSwapOn): (?:\d{1,5}|systemd|cgroupfs|true|false))\s*$|^\d{1,3}$|^/etc/kubernetes/[\w./-]+$`)
	// hostFact has the shapes in which a host tells of its mounts, kernel, firewall and resolver. No check reads them, but they explain rare faults.
	hostFact = lazyregexp.New(`^\s*(?:\S+ on /\S* type \w+ \(\S+\)|\S*/\S* +\S+ +\w+ +r[ow],\S+|Enforcing|Permissive|Disabled|0[0-7]{3}|uid=\d+\(.*|Status: (?:in)?active|(?:not )?running|\d+(?:[:-]\d+)?/(?:tcp|udp)\b.*` +
		`|(?:net|fs|vm|kernel)\.[\w.-]+ ?= ?[\d\s]+|(?:\S+ )*(?:BOOT_IMAGE=|rootfstype=|cgroup_enable=).*|(?:Server|Address):\s+[\da-f.:#]+|Name:\t[\w.-]+|\d+ packets transmitted, .*|-[AP] [A-Z][A-Z-]+ .*` +
		`|Description:\t.*|[A-Z][\w ]+ release \d.*|io\.containerd\.\S+ +\S+ +\S+ +\w+|controlPlaneEndpoint: [\w.:-]+|Process: \d+ \w+=\S+(?: \w+)? \(code=.*)\s*$`)
	flagLine = lazyregexp.New(`^(\S*:)?[ -]* ["']?--[a-z][\w-]*=\S*\s*$`)
	variable = lazyregexp.New(`(?:^|sudo |-- )(?:env|printenv|export|set) *(?:\||$)`)
)

// isMessage reports an error, or a text that a signature knows. A word alone is neither.
func isMessage(text string) bool {
	return strings.Contains(strings.TrimSpace(text), " ") && !observation.Mistyped(text) && (observation.IsError(text) || hasKnownText(text))
}

const shortestKnown = 12 // a shorter text may be part of anything

func hasKnownText(text string) bool {
	for byStart := knownTexts(); len(text) >= shortestKnown; text = text[1:] {
		if slices.ContainsFunc(byStart[text[:shortestKnown]], func(known string) bool { return strings.HasPrefix(text, known) }) {
			return true
		}
	}
	return false
}

// knownTexts are those of the signatures, by their first bytes.
var knownTexts = sync.OnceValue(func() map[string][]string {
	byStart := map[string][]string{}
	for _, s := range signature.Table() {
		for _, text := range s.Texts {
			if len(text) >= shortestKnown {
				byStart[text[:shortestKnown]] = append(byStart[text[:shortestKnown]], text)
			}
		}
	}
	return byStart
})

func (n *node) maskBlock(b *observation.Block, with map[transcript.Line]string) {
	var content []transcript.Line
	var text []byte
	unread := map[transcript.Line]bool{}
	for _, l := range b.Unread {
		unread[l] = true
	}
	for _, l := range b.Lines {
		message := unread[l] && isMessage(l.Text)
		if unread[l] && !message && !setting.MatchString(l.Text) && !hostFact.MatchString(l.Text) {
			with[l] = observation.Withheld
			if cue := transcript.Cue(l.Text); strings.HasSuffix(cue, " ") {
				with[l] = cue + observation.Withheld
			} else if cue != "" {
				with[l] += " " + cue
			}
			if at := strings.Index(l.Text, "--"); flagLine.MatchString(l.Text) && !allowlist.Forbidden(b.Path()) {
				with[l] = l.Text[:at] + redact.Args([]string{l.Text[at:]})[0]
			}
		}
		if len(unread) > 0 && !transcript.Logged(l.Text) && (!message || l.Text[0] == ' ') {
			content, text = append(content, l), append(append(text, l.Text...), '\n')
		}
	}
	kept := strings.Split(string(n.printed(b, text)), "\n")
	for i, l := range content {
		if len(kept) > len(content) && unread[l] && strings.TrimSpace(kept[i]) != "" && !setting.MatchString(l.Text) {
			if with[l] = kept[i]; kept[i] == l.Text {
				delete(with, l)
			}
		}
	}
}

// printed returns what a bundle would keep of the file that a block shows, with the same lines, or nil.
func (n *node) printed(b *observation.Block, text []byte) []byte {
	name, l := b.Path(), n.layout
	if variable.MatchString(b.Typed) {
		name = "/etc/environment"
	} else if d := distro.At(name); d != nil {
		l = d.Default()
	}
	row, whole := redaction.For(name, l, text), redaction.OfContent(text) != nil
	switch {
	case len(text) == 0, allowlist.Forbidden(name), redact.Bulky(text):
		return nil
	case row == nil && path.Base(name) == "config.yaml":
		row = redaction.ServerConfig
	case row == nil:
		return n.configuration(&bundle.File{Origin: name, Resolved: name}, text)
	case !whole && (row == redaction.Manifest || row == redaction.Kubeconfig), row == redaction.HostFile && len(strings.Fields(b.Typed)) > 3:
		return nil
	}
	if !row.Mask(text) {
		return nil
	}
	return text
}
