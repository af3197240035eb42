package text

import (
	"bufio"
	"bytes"
	"slices"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
	"coldplane/report/columns"
)

// maxPlanLines is the longest plan whose commands the default report prints.
const maxPlanLines = 80

// compactSteps prints steps for the default report. Of a long plan it prints no command at all,
// so that nobody begins one that they cannot finish.
func (p *printer) compactSteps(steps []report.Step, indent int) {
	var all bytes.Buffer
	compact := *p
	compact.w, compact.joinCommands = bufio.NewWriter(&all), true
	compact.steps(steps, indent)
	compact.w.Flush()
	if p.r.Recovery == nil || bytes.Count(all.Bytes(), []byte("\n")) <= maxPlanLines {
		p.w.Write(all.Bytes())
		return
	}
	outline := slices.Clone(steps)
	for i := range outline {
		outline[i].Diff, outline[i].Command, outline[i].Check = "", "", ""
	}
	p.steps(outline, indent)
	p.para(indent, safe(strings.Repeat(" ", indent)), p.say.T("This is the outline. For the commands and checks, run the same analysis with -o checklist."))
}

// comment matches a # at the start of a word, where the shell may begin a comment.
var comment = lazyregexp.New(`(?:^|[\s;&|()<>])#`)

// joined puts each command of a list behind the one before it, if that saves a line.
func joined(script string, width int) string {
	if strings.Contains(script, "<<") { // the lines of a here-document are data
		return script
	}
	height := func(line string) int { return len(columns.Fold(line, width)) }
	var lines []string
	for next := range strings.SplitSeq(script, "\n") {
		if n := len(lines) - 1; n >= 0 && strings.HasSuffix(lines[n], "&&") && !comment.MatchString(lines[n]+" "+next) {
			both := lines[n] + " " + next
			if parts := columns.Fold(both, width); len(parts) < height(lines[n])+height(next) && columns.Width(parts[0]) <= width {
				lines[n] = both
				continue
			}
		}
		lines = append(lines, next)
	}
	return strings.Join(lines, "\n")
}
