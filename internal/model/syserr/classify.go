package syserr

import (
	"cmp"
	"slices"

	"coldplane/internal/model/reason"
	"coldplane/report"
)

// Classify returns the kind of an error; the zero Kind if the table does not know it.
// Every other answer about an error's kind is derived from this one.
func Classify(text string) (k Kind) {
	text = Unquote(text)
	connection := ""
	var seen trigrams
	seen.add(text)
	for _, row := range table {
		// A closed connection has no reason, and gives way to a row that has one.
		saysMore := k.Reason == "" && row.Reason != ""
		decides := k.Step == "" || saysMore
		names := connection == "" && row.Connection != ""
		if wanted := decides || names; !wanted || !slices.ContainsFunc(row.text.literals(), seen.mayHave) || !row.text.in(text) {
			continue
		}
		if connection = cmp.Or(connection, row.Connection); decides {
			k = row
		}
	}
	k.Connection = connection
	if vague := k.Step == "" || k.Step == Answer; vague && hasAny(text, cancellations...) && !hasAny(text, deadlines...) {
		return Kind{Canceled: true}
	}
	return k
}

var (
	// cancellations are Go's words for a context that was canceled, and for a dial with one.
	cancellations = []string{"context canceled", "operation was canceled"}
	// deadlines show that it was canceled for taking too long. The kubelet ends a stalled pull that way.
	deadlines = []string{"deadline exceeded", "timed out", "i/o timeout", "Timeout exceeded", "ErrImagePull"}
)

// Canceled reports an operation that its own program gave up, because it shuts down or no longer needs
// the result. That is no failure.
func Canceled(text string) bool { return hasAny(text, cancellations...) && Classify(text).Canceled }

// Exhausted reports that a limit of open files, watches or processes is reached.
func (k Kind) Exhausted() bool {
	return k.Step == OpenFiles || k.Step == Watches || k.Step == Processes
}

// Exhausted is Kind.Exhausted for a text that most likely is no error.
func Exhausted(text string) bool {
	return slices.ContainsFunc(table, func(k Kind) bool { return k.Exhausted() && k.text.in(text) }) && Classify(text).Exhausted()
}

// External reports an error of a dependency, the host or the data, and not of the program's own settings.
func (k Kind) External() bool {
	switch k.Step {
	case Resolve, Proxy, Route, Authentication, Authorization, Fairness, Storage, Writable, Space, Device, Memory:
		return true
	case Listen: // a socket that does not exist may be a wrong path
		return k.Connection != ""
	case Answer: // a file that is cut short ends with EOF too
		return k.Connection == "timeout" || k.Connection == "connection reset"
	}
	return k.Canceled || k.Exhausted() || slices.Contains([]report.Reason{reason.PortInUse, reason.DataCorrupt, reason.CertificateExpired}, k.Reason)
}

// storeDamage are the words of bbolt in a panic.
var storeDamage = []string{"page ", "freelist", "freepages", "bbolt"}

// Refine returns the reason for an exit, given the one that a signature or the form of its line states.
// The system error in its text wins where it says more.
func Refine(stated report.Reason, text string) report.Reason {
	k := Classify(text)
	wins := false
	switch stated {
	case reason.FileUnreadable:
		wins = k.Step == Space || k.Step == Writable
	case reason.DataCorrupt, reason.DataWriteFailed:
		return cmp.Or(ObstacleIn(text).Reason, stated)
	case reason.InvalidFlagValue:
		wins = k.Step == Space || k.Reason == reason.FileUnreadable
	case reason.Panic, reason.FatalError:
		wins = k.Reason != ""
	}
	switch {
	case wins:
		return k.Reason
	case stated == reason.Panic && hasAny(text, storeDamage...):
		return Refine(reason.DataCorrupt, text)
	}
	return stated
}
