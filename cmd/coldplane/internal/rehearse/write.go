//go:build linux

package rehearse

import (
	"cmp"
	"encoding/xml"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/internal/advice/shell"
	"coldplane/report"
	"coldplane/report/columns"
)

// WriteText prints a result without its audit.
func (r *Result) WriteText(w io.Writer, width int) error {
	var b strings.Builder
	line := func(head, text string) {
		b.WriteString(strings.TrimRight(columns.Hang(head+report.Visible(text, 0), len(head), cmp.Or(width, 100)), "\n") + "\n")
	}
	if r.Audit != nil {
		b.WriteString("\nRehearsal\n")
	}
	line(strings.ToUpper(string(r.Outcome))+"  ", r.Summary)
	for i, s := range r.Steps {
		if i == 0 || s.Subject != r.Steps[i-1].Subject {
			b.WriteString("\n" + report.Visible(s.Subject, 0) + "\n")
		}
		head := fmt.Sprintf("  %-12s", s.Outcome)
		for _, text := range s.lines() {
			line(head, text)
			head = strings.Repeat(" ", len(head))
		}
	}
	list := func(title string, texts []string) {
		if len(texts) > 0 {
			b.WriteString("\n" + title + "\n")
		}
		for _, text := range texts {
			line("  - ", text)
		}
	}
	list("Warnings, from the files alone", r.Warnings)
	list("Accepted gaps", r.acceptedGaps())
	list("Not tried", r.NotTried)
	if names := r.namesOfGaps(false); names != nil && r.Outcome == Incomplete {
		b.WriteString("\nTo accept the named gaps, add:\n")
		for _, name := range names {
			b.WriteString("  --accept " + report.Visible(shell.Quote(name), 0) + "\n")
		}
	}
	_, err := io.WriteString(w, b.String())
	return err
}

func (s *Step) lines() (lines []string) {
	if s.Message != "" {
		lines = append(lines, s.Message)
	}
	if s.Line > 0 {
		lines = append(lines, fmt.Sprintf("See %s, line %d.", s.File, s.Line))
	} else if s.File != "" {
		lines = append(lines, "See "+s.File+".")
	}
	lines = append(lines, s.Doubts...)
	if !strings.Contains(s.Message, s.Error) {
		lines = append(lines, "Its error: "+s.Error)
	}
	return lines
}

// WriteJUnit writes a test case for each step, and one for the audit. What is incomplete is an error, because a skipped case would look green.
func (r *Result) WriteJUnit(w io.Writer) error {
	type detail struct {
		Message string `xml:"message,attr"`
	}
	type testCase struct {
		Class   string  `xml:"classname,attr"`
		Name    string  `xml:"name,attr"`
		Failure *detail `xml:"failure"`
		Error   *detail `xml:"error"`
		Out     string  `xml:"system-out"`
	}
	suite := struct {
		XMLName  xml.Name   `xml:"testsuite"`
		Name     string     `xml:"name,attr"`
		Tests    int        `xml:"tests,attr"`
		Failures int        `xml:"failures,attr"`
		Errors   int        `xml:"errors,attr"`
		Cases    []testCase `xml:"testcase"`
		Out      string     `xml:"system-out"`
	}{Name: "coldplane rehearse", Out: strings.Join(slices.Concat(r.Warnings, []string{"Not tried:"}, r.acceptedGaps(), r.NotTried), "\n")}
	steps := slices.Clone(r.Steps)
	if r.Audit != nil {
		steps = append(steps, &Step{Subject: "cluster", Name: "upgrade audit", Outcome: r.Gate(), Message: r.Audit.Plan.Summary})
	}
	for _, s := range steps {
		c := testCase{Class: s.Subject, Name: s.Name, Out: strings.Join(s.lines(), "\n")}
		switch s.Outcome {
		case Failed:
			c.Failure, suite.Failures = &detail{s.reason()}, suite.Failures+1
		case Incomplete:
			c.Error, suite.Errors = &detail{s.reason()}, suite.Errors+1
		}
		suite.Cases, suite.Tests = append(suite.Cases, c), suite.Tests+1
	}
	text, err := xml.MarshalIndent(suite, "", "  ")
	if err == nil {
		_, err = fmt.Fprintf(w, "%s%s\n", xml.Header, text)
	}
	return err
}
