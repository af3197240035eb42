package logs

import (
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/syserr"
	"coldplane/report"
)

// A Class says why a process ended, as far as its own log tells.
type Class string

// Classes of ends. Their names appear in messages.
const (
	ClassOrderly Class = "graceful shutdown"
	ClassFlag    Class = "a flag or feature gate is not accepted"
	ClassConfig  Class = "a configuration file has an unsupported version"
	ClassNoFlag  Class = "a flag is missing"
	ClassFile    Class = "a file is missing or cannot be read"
	ClassPort    Class = "a port is already in use"
	ClassAddress Class = "an address is not on this host"
	ClassDisk    Class = "no space left on the device"
	ClassData    Class = "etcd's data cannot be read"
	ClassBlocked Class = "etcd cannot use its data directory"
	ClassBehind  Class = "the raft log is shorter than what was acknowledged"
	ClassMembers Class = "the member list and the flags disagree"
	ClassVersion Class = "the binary is older than the data"
	ClassMachine Class = "the binary is not built for this machine"
	ClassStore   Class = "etcd does not respond"
	ClassTLS     Class = "the TLS connection to etcd fails"
	ClassLease   Class = "the leader lease was lost"
	ClassPanic   Class = "panic"
	ClassError   Class = "fatal error"
	ClassUnknown Class = ""
)

// Classes are all of them.
var Classes = []Class{ClassOrderly, ClassFlag, ClassConfig, ClassNoFlag, ClassFile, ClassPort, ClassAddress, ClassDisk, ClassData, ClassBlocked, ClassBehind, ClassMembers, ClassVersion, ClassMachine, ClassStore, ClassTLS, ClassLease, ClassPanic, ClassError}

// ClassOf returns the class of a reason for which a run ended.
func ClassOf(r report.Reason) Class {
	switch r {
	case reason.Stopped:
		return ClassOrderly
	case reason.UnknownFlag, reason.InvalidFlagValue:
		return ClassFlag
	case reason.InvalidConfigFile:
		return ClassConfig
	case reason.MissingFlag:
		return ClassNoFlag
	case reason.FileUnreadable:
		return ClassFile
	case reason.PortInUse:
		return ClassPort
	case reason.AddressNotAvailable:
		return ClassAddress
	case reason.DiskFull:
		return ClassDisk
	case reason.DataCorrupt:
		return ClassData
	case reason.DataBlocked, reason.DataWriteFailed:
		return ClassBlocked
	case reason.RaftLogBehind:
		return ClassBehind
	case reason.MemberMismatch, reason.MemberRemoved:
		return ClassMembers
	case reason.VersionMismatch:
		return ClassVersion
	case reason.WrongArchitecture:
		return ClassMachine
	case reason.DependencyUnavailable, reason.ConnectionRefused, reason.HostUnreachable:
		return ClassStore
	case reason.CertificateExpired, reason.TLSHandshakeFailed, reason.WrongEndpoint:
		return ClassTLS
	case reason.LeaseLost:
		return ClassLease
	case reason.Panic:
		return ClassPanic
	}
	return ClassError
}

// A Death is the end of a process as its log shows it.
type Death struct {
	Class   Class
	Reason  report.Reason
	Sig     string        // ID of the signature that decided, "" if none
	SigName string        // its name
	Event   report.Reason // its event
	Line    scan.Line
	Orderly bool   // told to stop, and did
	Value   string // the flag, gate, file or address concerned, when known
}

// An Ended is a log that shows how its process ended.
type Ended struct {
	*Stream
	Death
}

// Ended returns how the newest process of each program ended. While a new one has only just
// started, that is the one before it.
func (n *Node) Ended(by signature.Emitter) (out []Ended) {
	for program := signature.Etcd; program <= by; program <<= 1 {
		if program&by != 0 {
			out = append(out, n.ended(program)...)
		}
	}
	return out
}

func (n *Node) ended(program signature.Emitter) []Ended {
	for _, r := range slices.Backward(n.Runs(program)) {
		if r.Words != nil {
			return []Ended{{r.Stream, r.Words.death()}}
		}
		if r.Ended() || r.Ready || r.Stream.Open || r.To.Sub(r.From) > 10*time.Second {
			break
		}
	}
	return nil
}

// EndedWith reports whether a line is among the last words of the latest process of its
// program that ended. In saved events it always is: they quote those.
func (n *Node) EndedWith(at At) bool {
	near := func(e Ended) bool {
		return e.Stream == at.Stream && !e.Orderly && e.Line.Number >= at.Line-deathSpan && e.Line.Number <= at.Line+deathSpan
	}
	return at.Stream.Program == signature.Events || slices.ContainsFunc(slices.Concat(n.Ended(at.Stat.Program), n.ended(Server), n.ended(0)), near)
}

// Death tells how the last process that wrote the stream ended; ok is false if the
// stream does not show an end. Only streams of a single program can be judged.
func (s *Stream) Death() (d Death, ok bool) {
	if s.Result == nil || s.Program == 0 || s.Program == signature.Events {
		return Death{}, false
	}
	runs := s.runs(s.Program)
	if len(runs) == 0 {
		return Death{}, false
	}
	w := runs[len(runs)-1].lastWords()
	if w == nil {
		return Death{}, false
	}
	return w.death(), true
}

func (w *LastWords) death() Death {
	d := Death{Class: ClassOf(w.Reason), Reason: w.Reason, Line: w.Line, Orderly: w.Orderly, Value: w.Value}
	d.Line.Message, d.Line.Error = w.Text, ""
	if w.Signature != nil {
		d.Sig, d.SigName, d.Event = w.Signature.ID, w.Signature.Name, w.Signature.Event
	}
	return d
}

// LastError returns the last line of a stream that reports an error, else its
// last line; ok is false for an empty stream.
func (s *Stream) LastError() (scan.Line, bool) {
	if s.Result == nil || len(s.Result.Tail) == 0 {
		return scan.Line{}, false
	}
	for _, l := range slices.Backward(s.Result.Tail) {
		if syserr.Canceled(l.Text()) {
			continue
		}
		if l.Level == 'E' || l.Level == 'F' || strings.HasPrefix(l.Message, "Error: ") || strings.HasPrefix(l.Message, "panic: ") {
			return l, true
		}
	}
	return s.Result.Tail[len(s.Result.Tail)-1], true
}
