package sta

import (
	"net/netip"
	"strings"

	"coldplane/analyze/logs"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/internal/text/msg"
)

// An account is what happened to a component, in the parts that a message is made of.
type account struct {
	before msg.Text // a sentence that comes first, if the trouble is over
	clause msg.Text // "etcd is in CrashLoopBackOff"
	tally  msg.Text // "3 restarts"; "" for a single exit
	code   int      // of the last exit; not shown unless it is above 0
}

// message names the cause in the sentence of the clause: what killed the run, else its
// error if that is short, else the class of the error, else the end of the error.
func (a account) message(e *ending) msg.Text {
	head, err := msg.Sprintf("%s.", a.clause), e.lastError()
	switch class := logs.ClassOf(e.reason); {
	case e.reason == reason.Stopped:
		if e.words != "" {
			err = msg.Sprintf("Its last message was %s.", e.errorText())
		}
	case e.cause != "":
		head = msg.Sprintf("%s because %s.", a.clause, e.cause)
	case e.words != "" && brief(e.words):
		head, err = msg.Sprintf("%s with %s.", a.clause, e.words), ""
		if e.earlier != "" {
			err = msg.Sprintf("Before that, it logged %s.", e.earlier)
		}
	case misplacedLocalhost(e.errors) != "":
		head = msg.Sprintf("%s because %s.", a.clause, msg.Sprintf("the name localhost resolves to %s, which is no loopback address", misplacedLocalhost(e.errors)))
	case e.lostAPIServer():
		head = msg.Sprintf("%s because %s.", a.clause, msg.Text("it cannot reach the API server"))
	case class == logs.ClassStore && e.address != "" && !strings.HasSuffix(e.address, ":2379") && !strings.Contains(strings.Join(e.errors, " "), "etcd"):
		head = msg.Sprintf("%s because %s.", a.clause, msg.Sprintf("it cannot reach %s", e.address))
	case causeByClass[class] != "" && class != logs.ClassConfig: // that class covers too many errors
		head = msg.Sprintf("%s because %s.", a.clause, causeByClass[class])
	case e.words != "" && innermost(e.errors[0]) != "":
		head = msg.Sprintf("%s with %s.", a.clause, quoted(innermost(e.errors[0])))
		if quoted(innermost(e.errors[0])) == e.words && e.earlier == "" {
			err = ""
		}
	case e.words != "" && e.earlier == "" && !strings.Contains(e.words, "\n"):
		head, err = msg.Sprintf("%s with %s.", a.clause, e.words), ""
	}
	return msg.Sentences(a.before, head, a.details(err))
}

// figures lists the exit code and the restarts, as far as there are any.
func (a account) figures() (out []msg.Text) {
	if a.code > 0 {
		out = append(out, msg.Sprintf("exit code %d", a.code))
	}
	if a.tally != "" {
		out = append(out, a.tally)
	}
	return out
}

// details puts a sentence with the figures before err, the sentence about the error.
func (a account) details(err msg.Text) msg.Text {
	if len(a.figures()) == 0 {
		return err
	}
	return msg.Sentences(msg.Sprintf("Its status shows %s.", msg.List(a.figures(), 0)), err)
}

// lastRun is details in one sentence, which leaves room for another about the culprit.
func (a account) lastRun(e *ending) msg.Text {
	if len(a.figures()) == 0 || e.words == "" {
		return a.details(e.lastError())
	}
	return msg.Sprintf("Its last run (%s) failed with %s.", msg.Join(a.figures(), ", "), e.errorText())
}

// errorText quotes the last error, and the one before it.
func (e *ending) errorText() msg.Text {
	if e.earlier == "" {
		return msg.Plain(e.words)
	}
	return msg.Sprintf("%s after %s", e.words, e.earlier)
}

// lastError is the sentence that quotes why a run ended; "" if there is nothing to quote.
func (e *ending) lastError() msg.Text {
	switch {
	case e.probe != "":
		return msg.Sprintf("The kubelet killed it after the probe reported %s.", e.probe)
	case e.words == "":
		return ""
	}
	return msg.Sprintf("Its last error was %s.", e.errorText())
}

func restartCount(n int) msg.Text { return msg.Count(n, "%d restart", "%d restarts") }

// quoted puts a program's own words in quotes, without escaping them.
func quoted(s string) string {
	if s == "" {
		return ""
	}
	return `"` + s + `"`
}

// brief reports whether an error fits into the first sentence of a message.
func brief(err string) bool {
	return len(err) <= 64 && !strings.Contains(err, ". ") && !strings.Contains(err, "\n")
}

// innermost returns as many of the last clauses of a wrapped error as fit into the first sentence of a message.
// It is "" if the last one is too long, or too short to tell anything.
func innermost(err string) string {
	const shortest, longest = 16, 100
	err = strings.TrimRight(syserr.Gist(err), ". ")
	for len(err) > longest || strings.Contains(err, ". ") || strings.Contains(err, "\n") {
		var more bool
		if _, err, more = strings.Cut(err, ": "); !more {
			return ""
		}
	}
	if len(err) < shortest || strings.Count(err, `"`)%2 == 1 || strings.Count(err, "' ") > strings.Count(" "+err, " '") {
		return ""
	}
	return err
}

// misplacedLocalhost returns the address of another machine that a request for localhost was dialed to, or "".
func misplacedLocalhost(errs []string) string {
	for _, text := range errs {
		e := syserr.Parse(text)
		if dialed, err := netip.ParseAddrPort(e.Dialed); err == nil && strings.HasPrefix(e.Server, "localhost:") && e.Step != syserr.Proxy && dialed.Addr().IsGlobalUnicast() {
			return dialed.Addr().String()
		}
	}
	return ""
}

// causeByClass says why a component exited, as a clause.
var causeByClass = map[logs.Class]msg.Text{
	logs.ClassFlag:    msg.Text("a flag or feature gate is not accepted"),
	logs.ClassConfig:  msg.Text("a configuration file has an unsupported version"),
	logs.ClassNoFlag:  msg.Text("a flag is missing"),
	logs.ClassFile:    msg.Text("a file is missing or cannot be read"),
	logs.ClassPort:    msg.Text("a port is already in use"),
	logs.ClassAddress: msg.Text("an address is not on this host"),
	logs.ClassDisk:    msg.Text("no space is left on the device"),
	logs.ClassData:    msg.Text("etcd's data cannot be read"),
	logs.ClassBlocked: msg.Text("it cannot use its data directory"),
	logs.ClassBehind:  msg.Text("the raft log is shorter than what was acknowledged"),
	logs.ClassMembers: msg.Text("the member list and the flags disagree"),
	logs.ClassVersion: msg.Text("the binary is older than the data"),
	logs.ClassMachine: msg.Text("the binary is not built for this machine"),
	logs.ClassStore:   msg.Text("etcd does not respond"),
	logs.ClassTLS:     msg.Text("the TLS connection to etcd fails"),
	logs.ClassLease:   msg.Text("the leader lease was lost"),
}
