package words

import "coldplane/report"

// StepText is the text of a step, with the node that it is done on.
func (w *Words) StepText(s report.Step) string {
	if s.Node == "" {
		return s.Text
	}
	return w.T("On %s:", s.Node) + " " + s.Text
}

// Expected says what the check of a step has to print.
func (w *Words) Expected(s report.Step) string {
	switch {
	case s.WaitSeconds >= 120:
		return w.T("Wait up to %d minutes until this prints %q:", s.WaitSeconds/60, s.Expect)
	case s.WaitSeconds > 0:
		return w.T("Wait up to %d seconds until this prints %q:", s.WaitSeconds, s.Expect)
	}
	return w.T("Check that this prints %q:", s.Expect)
}

// Caution is what to know before running a report's recovery plan, "" without one.
func (w *Words) Caution(r *report.Report) string {
	if r.Recovery == nil {
		return ""
	}
	s := w.T("Run the steps as root, in one shell per node. Stop if a command or a check fails.")
	if r.Recovery.Loses != "" {
		s += " " + w.T("Warning: %s", r.Recovery.Loses)
	}
	return s
}

// Script is a step as plain lines, for formats without a layout of their own.
func (w *Words) Script(s report.Step) []string {
	lines := s.CommandLines()
	if s.Check != "" {
		lines = append(lines, "# "+w.Expected(s), s.Check)
	}
	return lines
}
