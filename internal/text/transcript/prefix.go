package transcript

import (
	"slices"
	"strings"
	"time"

	"coldplane/internal/text/lazyregexp"
)

// A sourceLine is a line of the file without its prefixes, with what those said.
type sourceLine struct {
	Line
	source, host string
	date         time.Time
	quote        int  // see Output.Quote
	joined       int  // how many lines of the file were appended to it
	example      bool // see Output.Example
	fanned       bool // one command was run on several hosts
}

// A prefix is what a wrapper puts before each line of output.
type prefix struct {
	pattern *lazyregexp.Regexp // its group is a date or a source
	mark    string             // in a text without it, nearly all lines must have the prefix
	source  bool
}

// prefixes are in the order in which wrappers nest.
var prefixes = []prefix{
	{pattern: lazyregexp.New(`^(?:[^\t]{1,200}\t[^\t]{1,200}\t)?\x{feff}?(\d{4}-\d\d-\d\d)T[\d:]{8}\.\d{7}Z(?: |$)`), mark: "Z ##["}, // GitHub Actions, Azure Pipelines
	{pattern: lazyregexp.New(`^(\d{4}-\d\d-\d\d)T[\d:.]+Z [0-9a-f]{2}[OE][ +]?`), mark: "Z 00O"},                                     // GitLab
	{pattern: lazyregexp.New(`^(?:\[ *\d+\.\d+\] )?cloud-init\[\d+\]:() ?`), mark: "] cloud-init["},                                  // on the console
	{pattern: lazyregexp.New(`^\[(\d{4}-\d\d-\d\d)[T ][\d:.]+Z?\] ?`), mark: "\n[20"},                                                // Jenkins, Cluster API's images
	{pattern: lazyregexp.New(`^\d\d:\d\d:\d\d()(?:  ?|$)`), mark: "[Pipeline] "},                                                     // Jenkins
	{pattern: lazyregexp.New(`^(\d{4}-\d\d-\d\d) [\d:,]+ p=\d+ u=\S+ (?:n=\S+ )?\w*\| ?`), mark: " n=ansible"},                       // Ansible's log_path
	{pattern: lazyregexp.New(`^(\S+ \((?:remote|local)-exec\)): ?`), mark: "-exec): ", source: true},                                 // Terraform
	{pattern: lazyregexp.New(`^Stderr:() `), mark: "\nStderr: "},                                                                     // pssh
	{pattern: lazyregexp.New(`^│() ?`), mark: "│ Error: "},                                                                           // Terraform
	{pattern: lazyregexp.New(`^(?:==> |    )([a-z][\w.-]*):(?: |$)`), mark: "==> ", source: true},                                    // Vagrant, Packer
}

var (
	escapes = lazyregexp.New(`\x1b\[8mha:[^\x1b]*|\x1b\][^\x07\x1b\n]*(?:\x07|\x1b\\)|(?:\x1b|\^\[|␛)\[[0-9;?]*[A-Za-z]|\x1b[()][0-9A-Z]|\x1b[=>78M]|\x07`)
	// notMachine are the sources of Terraform, Packer's builders, and Vagrant's machine without a name.
	notMachine = lazyregexp.New(`[. ]|^(?:default$|qemu$|docker$|googlecompute|openstack$|(?:amazon|azure|vsphere|virtualbox|vmware|proxmox)-)`)
)

// Visible returns a text without colors, links and other control sequences of a terminal.
func Visible(text string) string {
	if hasEscapes(text) {
		text = escapes.ReplaceAllString(text, "")
	}
	if !strings.Contains(text, "\b") {
		return text
	}
	var shown []rune
	for _, r := range text {
		if r != '\b' {
			shown = append(shown, r)
		} else if n := len(shown); n > 0 && shown[n-1] != '\n' {
			shown = shown[:n-1]
		}
	}
	return string(shown)
}

func hasEscapes(text string) bool {
	return strings.Contains(text, "\x1b") || strings.Contains(text, "^[[") || strings.Contains(text, "␛")
}

// unwrapLines splits a text, and reports whether it removed anything from the lines.
func unwrapLines(text string) (lines []sourceLine, changed bool) {
	number := 0
	lines = make([]sourceLine, 0, strings.Count(text, "\n")+1)
	clean := !hasEscapes(text) && !strings.Contains(text, "\b") && !strings.Contains(text, "\u00a0")
	for raw := range strings.Lines(text) {
		number++
		line := raw
		if !clean {
			line = Visible(raw)
			changed = changed || len(line) < len(raw) && !Logged(raw)
			line = strings.ReplaceAll(line, "\u00a0", " ")
		}
		lines = append(lines, sourceLine{Line: Line{number, strings.Trim(line, "\r\n")}})
	}
	changed = unquote(lines) || changed
	markExamples(lines)
	for _, p := range prefixes {
		if p.mark != "" && strings.Contains(text, p.mark) || p.usual(lines) {
			changed = p.strip(lines) || changed
		}
	}
	changed = stripHosts(lines, strings.Contains(text, "pdsh ") || strings.Contains(text, "clush ")) || changed
	lines, rejoined := rejoin(lines)
	changed = changed || rejoined
	if n := strings.Count(text, "\r"); n == 0 || n > maxLines || !slices.ContainsFunc(lines, func(l sourceLine) bool { return strings.Contains(l.Text, "\r") }) {
		return lines, changed
	}
	var all []sourceLine // with those that a progress bar or a pager wrote over
	for _, l := range lines {
		for l.Text = range strings.SplitSeq(l.Text, "\r") {
			all = append(all, l)
		}
	}
	return all, true
}

// usual reports whether the first lines have the prefix, but for one that may have been cut.
func (p prefix) usual(lines []sourceLine) bool {
	const sample = 20
	with, without := 0, 0
	for _, l := range lines[:min(len(lines), sample)] {
		if p.pattern.MatchString(l.Text) && !strings.Contains(l.Text, "Z std") { // a CRI record's time may have seven digits too
			with++
		} else if l.Text != "" {
			if without++; without > 1 {
				return false
			}
		}
	}
	return with > without
}

func (p prefix) strip(lines []sourceLine) (changed bool) {
	known := p.sources(lines)
	for i := range lines {
		l := &lines[i]
		m := p.pattern.FindStringSubmatch(l.Text)
		if m == nil || p.source && !known[m[1]] {
			continue
		}
		l.Text, changed = l.Text[len(m[0]):], true
		if p.source {
			if l.source = m[1]; !notMachine.MatchString(l.source) {
				l.host = l.source
			}
		} else if date, err := time.Parse(time.DateOnly, m[1]); err == nil {
			l.date = date
		}
	}
	return changed
}

// sources tells the names of machines from the keys of indented YAML, which never come twice in a row.
func (p prefix) sources(lines []sourceLine) map[string]bool {
	known, before := map[string]bool{}, ""
	for i := 0; p.source && i < len(lines); i++ {
		name := ""
		if m := p.pattern.FindStringSubmatch(lines[i].Text); m != nil {
			name = m[1]
			known[name] = known[name] || name == before || m[0][0] != ' '
		}
		before = name
	}
	return known
}
