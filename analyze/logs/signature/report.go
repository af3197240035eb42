package signature

import (
	"time"

	"coldplane/report"
)

// A Report is the finding that a rule makes of a signature while the error lasts.
// Also, Until and Why list events, reasons or the names of signatures; see Signature.Answers.
type Report struct {
	Rule string
	Set  string // for a rule that asks for several sets of reports
	Rank int    // among a rule's reports with one subject, the lowest counts

	// Which lines count:
	Also    []string      // further signatures that say the same
	By      []string      // programs of which one must have written it; none: any that prints it
	With    []string      // words of which one must be in the line, if any are given
	Without []string      // words that make the line be about something else
	Lasting time.Duration // for how long it must go on: it also happens in passing
	Sure    string        // the rule's condition under which one line is enough, whatever Lasting asks
	Run     time.Duration // how long an unbroken run of it must be: it also happens while a program starts or stops
	Open    bool          // it counts only where the files left the question open

	// What ends it:
	Until  []string      // signatures that show, when written later, that it is over
	Past   time.Duration // for a text that is logged once: how long it stays true
	Unless string        // the rule's condition under which other evidence shows that it is over

	// The finding. An empty Kind, Reason or Component is the rule's.
	Subject   string
	Named     bool // what With found ends with the subject's name, which stands for %s in Says
	Severity  report.Severity
	Kind      report.FindingKind
	Reason    report.Reason
	Component report.ComponentName
	Says      string   // a whole sentence that states the fault; %s is the node, unless Named
	Why       []string // signatures of lines that say why; the newest that names the subject is quoted too, and of an exit the output of each in its run
	Fix       []Advice
}

// An Advice is one step of a fix. Look and At are the verb and the argument of a report.Query,
// which is written out for the distribution of the evidence.
type Advice struct {
	Text     string
	Look, At string
	Hazard   string // how it can destroy data: remove-member, replace-member, reset, restore or replace-or-restore
}
