package logs

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/analyze/logs/logline"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/lazyregexp"
)

// A Class says why a process ended, as far as its own log tells.
type Class string

// Classes of ends. Their names appear in messages.
const (
	ClassOrderly Class = "stopped in order"
	ClassFlag    Class = "a flag or feature gate is not accepted"
	ClassConfig  Class = "a configuration file is of another version"
	ClassNoFlag  Class = "a flag is missing"
	ClassFile    Class = "a file is missing or cannot be read"
	ClassPort    Class = "a port is taken"
	ClassAddress Class = "an address is not on this host"
	ClassDisk    Class = "no space left on the device"
	ClassData    Class = "etcd's data cannot be read"
	ClassBehind  Class = "the raft log is shorter than what was acknowledged"
	ClassMembers Class = "the member list and the flags disagree"
	ClassVersion Class = "the binary is older than the data"
	ClassMachine Class = "the program is not made for this machine"
	ClassStore   Class = "the store does not answer"
	ClassTLS     Class = "TLS to the store fails"
	ClassLease   Class = "the leader lease was lost"
	ClassPanic   Class = "panic"
	ClassError   Class = "fatal error"
	ClassUnknown Class = ""
)

// Classes are all of them.
var Classes = []Class{ClassOrderly, ClassFlag, ClassConfig, ClassNoFlag, ClassFile, ClassPort, ClassAddress, ClassDisk, ClassData, ClassBehind, ClassMembers, ClassVersion, ClassMachine, ClassStore, ClassTLS, ClassLease, ClassPanic, ClassError}

// fatalClass gives the classes of texts with which a process ends, in the
// order in which they explain: the particular before the general.
var fatalClass = []struct {
	id    string
	class Class
}{
	{"raft-commit-out-of-range", ClassBehind}, {"freepages-failed", ClassData}, {"snapshot-index-mismatch", ClassData}, {"backend-recovery-failed", ClassData}, {"snapshot-db-missing", ClassData}, {"wal-unrepairable", ClassData},
	{"backend-file-missing", ClassData}, {"database-open-failed", ClassData}, {"wal-open-failed", ClassData}, {"page-already-freed", ClassData},
	{"unknown-flag", ClassFlag}, {"unknown-feature-gate", ClassFlag}, {"locked-feature-gate", ClassFlag}, {"unknown-admission-plugin", ClassFlag}, {"etcd-flags-invalid", ClassFlag}, {"kubelet-flag-invalid", ClassFlag}, {"storage-backend-unsupported", ClassFlag}, {"unknown-api-group", ClassFlag}, {"config-version-not-registered", ClassConfig},
	{"no-space-left", ClassDisk}, {"wal-preallocation-failed", ClassDisk}, {"address-in-use", ClassPort}, {"address-not-assignable", ClassAddress},
	{"member-count-unequal", ClassMembers}, {"duplicate-node-name", ClassMembers}, {"member-permanently-removed", ClassMembers}, {"member-already-bootstrapped", ClassMembers}, {"peer-urls-invalid", ClassMembers}, {"local-name-not-found", ClassMembers}, {"advertise-url-missing", ClassMembers},
	{"invalid-downgrade", ClassVersion}, {"data-dir-inaccessible", ClassFile}, {"peer-certs-missing", ClassFile}, {"client-ca-unreadable", ClassFile}, {"client-ca-reload-failed", ClassFile}, {"signer-ca-is-bundle", ClassFile},
	{"raft-state-write-failed", ClassData}, {"v2store-content", ClassData}, {"storage-backend-unreachable", ClassStore}, {"listen-failed", ClassPort}, {"listener-failed", ClassPort},
	{"controller-manager-lease-lost", ClassLease}, {"scheduler-lease-lost", ClassLease}, {"command-failed", ClassError},
}

// startIDs are texts with which a process begins.
var startIDs = []string{"etcd-starting", "version-announced", "scheduler-starting", "kubelet-starting"}

// A Death is the end of a process as its log shows it.
type Death struct {
	Class   Class
	Sig     string // signature that decided, "" if none
	Line    scan.Line
	Orderly bool   // told to stop, and did
	Value   string // the flag, gate, file or address concerned, when known
}

// deathSpan is how many timed lines may follow the last words of a process:
// other goroutines go on writing for a moment.
const deathSpan = 12

// orderlySpan is how many lines a process writes while it stops in order: etcd takes
// leave of each peer, also when it finds that it is no member any more.
const orderlySpan = 60

// stopped reports that a listener failed because the server was already stopping: that
// is no reason.
func stopped(st *scan.Stat, h scan.Hit) bool {
	return st.Sig.Name == "listener-failed" && strings.Contains(st.Value(h, "error"), "server is stopping")
}

// An Ended is a log that shows how its process ended.
type Ended struct {
	*Stream
	Death
}

// Ended returns how the newest process of each program ended. One whose successor
// writes on is no fault any more.
func (n *Node) Ended(by signature.Emitter) (out []Ended) {
	var judged signature.Emitter
	for _, s := range slices.Backward(n.Of(by)) {
		if s.Open {
			judged |= s.Program
		}
		if judged&s.Program != 0 {
			continue
		}
		d, ended := s.Death()
		if ended {
			out = append(out, Ended{s, d})
		}
		if ended || s.Result.Last.Sub(s.Result.Begin) > 10*time.Second { // one that has just started may end like the last
			judged |= s.Program
		}
	}
	return out
}

// Death tells how the process that wrote the stream ended; ok is false if the
// stream does not show an end. Only streams of a single program can be judged.
func (s *Stream) Death() (d Death, ok bool) {
	d, ok = s.death()
	if s.Program == signature.Etcd && strings.HasPrefix(d.Line.Message, "Error: ") {
		return Death{}, false // etcdctl and etcdutl say so, the server never
	}
	return d, ok
}

func (s *Stream) death() (d Death, ok bool) {
	r := s.Result
	if r == nil || s.Program == 0 || s.Rotated || s.Open || s.Program == signature.Events {
		return Death{}, false
	}
	started := 0
	for _, st := range r.Stats {
		if slices.Contains(startIDs, st.Sig.Name) {
			started = max(started, st.Hits[len(st.Hits)-1].Line)
		}
	}
	end := r.LastTimed
	if st := r.Stat("goroutine-stack"); st != nil { // a runtime gives each line of a crash's stack a time
		at := st.Hits[len(st.Hits)-1].Line
		if !slices.ContainsFunc(r.Tail, func(l scan.Line) bool { return l.Number > at && (l.Level != 0 || l.Caller != "") }) {
			end = min(end, at)
		}
	}
	after := func(line int) bool { return line >= started && line >= end-deathSpan }

	best := len(fatalClass)
	for _, st := range r.Stats {
		h := lastSaying(st)
		i := slices.IndexFunc(fatalClass, func(f struct {
			id    string
			class Class
		}) bool {
			return f.id == st.Sig.Name
		})
		if i < 0 || i >= best || stopped(st, h) || !after(h.Line) && !(st.Sig.Name == "member-permanently-removed" && h.Line >= started && h.Line >= end-orderlySpan) && !(h.Line >= started && beforeUsage(r, st, h)) || !final(r, st, h) {
			continue
		}
		best = i
		d, ok = Death{Class: fatalClass[i].class, Sig: st.Sig.Name, Line: lineOf(st, h)}, true
		d.Value = st.Value(h, "error") // says more than the path beside it
		for _, v := range h.Values {
			d.Value = cmp.Or(d.Value, v)
		}
		said := slices.ContainsFunc(st.Sig.Texts, func(t string) bool { return strings.Contains(d.Line.Message, t) })
		if text := st.Sig.Texts[0]; d.Value == "" && !strings.Contains(text, signature.Gap) && !said {
			d.Value = text // it stands at the end of a long error
		}
		if st.Sig.Name == "command-failed" && d.Value != "" { // the words are in the error
			d.Line.Message, d.Value = d.Value, ""
		}
	}
	last := lastFatal(r, after)
	if last == nil && ok {
		return refine(d, r), true
	}
	if last != nil {
		if !ok {
			d = Death{Class: ClassError, Line: *last}
			if strings.HasPrefix(last.Message, "panic: ") || strings.HasPrefix(last.Message, "fatal error: ") {
				d.Class = ClassPanic
			}
		}
		return refine(d, r), true
	}
	if st := r.Stat("goroutine-stack"); st != nil && after(st.Hits[len(st.Hits)-1].Line) {
		return refine(Death{Class: ClassPanic, Sig: "goroutine-stack", Line: inStack(r, lineOf(st, st.Hits[len(st.Hits)-1]))}, r), true
	}
	if l, said := speechless(r); said && !s.guessed {
		return refine(Death{Class: ClassError, Line: l}, r), true
	}
	for _, id := range []string{"etcd-closed", "etcd-signal-received", "graceful-termination"} {
		if st := r.Stat(id); st != nil {
			h := st.Hits[len(st.Hits)-1]
			if h.Line >= started && h.Line >= r.LastTimed-orderlySpan && (id != "etcd-signal-received" || r.Last.Sub(h.Time) < time.Minute) {
				return Death{Class: ClassOrderly, Sig: id, Line: lineOf(st, h), Orderly: true}, true
			}
		}
	}
	return Death{}, false
}

// lastSaying is the last occurrence of a text, or the one before it when Go's own line
// of a panic only repeats that without its error.
func lastSaying(st *scan.Stat) scan.Hit {
	h := st.Hits[len(st.Hits)-1]
	if len(st.Hits) > 1 && st.Value(h, "error") == "" {
		if before := st.Hits[len(st.Hits)-2]; before.Line >= h.Line-3 && st.Value(before, "error") != "" {
			return before
		}
	}
	return h
}

// beforeUsage reports whether a program refused a flag and said nothing more than how
// it is to be called.
func beforeUsage(r *scan.Result, st *scan.Stat, h scan.Hit) bool {
	return st.Sig.Name == "unknown-flag" && r.LastTimed-h.Line < 400 && !slices.ContainsFunc(r.Tail, func(l scan.Line) bool { return l.Number > h.Line && (l.Level != 0 || l.Caller != "") })
}

// final reports whether a text ends a process: those that also occur in a
// running one must be beside a fatal line, or be the very last.
func final(r *scan.Result, st *scan.Stat, h scan.Hit) bool {
	switch st.Sig.Name {
	case "unknown-flag", "unknown-feature-gate", "locked-feature-gate", "unknown-admission-plugin", "etcd-flags-invalid", "kubelet-flag-invalid", "storage-backend-unsupported", "unknown-api-group", "config-version-not-registered", "raft-commit-out-of-range", "freepages-failed", "controller-manager-lease-lost", "scheduler-lease-lost", "command-failed", "storage-backend-unreachable", "local-name-not-found", "advertise-url-missing", "wal-unrepairable", "invalid-downgrade", "member-count-unequal", "wal-open-failed", "member-permanently-removed":
		return true
	}
	if h.Line >= r.LastTimed-1 {
		return true
	}
	if exit := r.Stat("unit-process-exited"); exit != nil { // systemd saw the process end right after
		if last := exit.Hits[len(exit.Hits)-1].Line; last > h.Line && last <= h.Line+2 {
			return true
		}
	}
	return slices.ContainsFunc(r.Fatal, func(f scan.Line) bool { return f.Number >= h.Line-3 && f.Number <= h.Line+deathSpan })
}

// speechless finds the last words of a process that returns its error instead of
// logging it, or ended before it had a logger: nothing in its whole log has the
// shape of a log line. In a journal an older etcd's have none either.
func speechless(r *scan.Result) (last scan.Line, ok bool) {
	for _, l := range slices.Backward(r.Tail) {
		if l.Level == 0 && l.Caller == "" && (strings.HasPrefix(l.Message, "Error: ") || strings.HasPrefix(l.Message, "error: ")) {
			return l, true
		}
		if l.Level == 0 && l.Caller == "" && strings.Contains(l.Message, ": ") && exitsAfter(r, l) {
			return l, true
		}
		// Kubernetes before 1.13 printed the error it ended with as it is.
		if l.Level == 0 && l.Caller == "" && r.Format == logline.KlogText.String() && r.Lines == len(r.Tail) && complaint.MatchString(l.Excerpt) {
			return l, true
		}
		if strings.TrimSpace(l.Message) != "" && !strings.Contains(l.Excerpt, " systemd[") { // which tells of the end itself
			break
		}
	}
	journal := r.Wrap == logline.Short.String() || r.Wrap == logline.ShortISO.String() || r.Wrap == logline.JournalJSON.String()
	if journal || r.Lines != len(r.Tail) || slices.ContainsFunc(r.Tail, func(l scan.Line) bool { return l.Level != 0 || l.Caller != "" }) {
		return last, false
	}
	for _, l := range slices.Backward(r.Tail) {
		if strings.TrimSpace(l.Message) != "" {
			return l, true
		}
	}
	return last, false
}

// exitsAfter reports whether systemd saw the program fail right after a line.
func exitsAfter(r *scan.Result, l scan.Line) bool {
	st := r.Stat("unit-process-exited")
	if st == nil {
		return false
	}
	h := st.Hits[len(st.Hits)-1]
	return h.Line > l.Number && h.Line <= l.Number+2 && st.Value(h, "code") == "exited" && !strings.HasPrefix(st.Value(h, "status"), "0")
}

// inStack finds the function that a program was in when it crashed, the line after
// the first of a stack; without it, that line.
func inStack(r *scan.Result, first scan.Line) scan.Line {
	for _, l := range r.Tail {
		if l.Number == first.Number+1 && l.Message != "" {
			return l
		}
	}
	return first
}

// complaint is an error without anything before it.
var complaint = lazyregexp.New(`^[a-z'][^{}\[\]]*\b(?:invalid|unable to|failed to|cannot|must|unknown|no such|not found)\b`)

func lastFatal(r *scan.Result, after func(int) bool) *scan.Line {
	// A panic's own line explains more than the crash of its goroutines.
	for i := range r.Fatal {
		if after(r.Fatal[i].Number) {
			return &r.Fatal[i]
		}
	}
	for i := range slices.Backward(r.Tail) {
		if r.Tail[i].Level == 'F' {
			return &r.Tail[i]
		}
		if r.Tail[i].Level != 0 { // what has no level may be a terminal's next command
			break
		}
	}
	return nil
}

// flagNamed finds a flag that the last words are about.
var flagNamed = lazyregexp.New(`(?:for "|specified |^|[ :"])--[a-z][a-z0-9-]{3,}"?(?: flag|.* (?:must|is too|is not|cannot|should|invalid))`)

// refine reads the class of a general fatal line off its words.
func refine(d Death, r *scan.Result) Death {
	text := d.Line.Message + " " + d.Line.Excerpt
	if d.Class == ClassData && strings.Contains(text+d.Value, "permission denied") {
		d.Class = ClassFile
	}
	if d.Sig == "etcd-flags-invalid" && (strings.Contains(text+d.Value, "permission denied") || strings.Contains(text+d.Value, "no such file")) {
		d.Class = ClassFile
	}
	if d.Class != ClassError && d.Class != ClassPanic {
		return d
	}
	has := func(words ...string) bool {
		return slices.ContainsFunc(words, func(w string) bool { return strings.Contains(text, w) })
	}
	switch {
	case has("exec format error", "unsupported platform", "CPU does not support", "processors with v"):
		d.Class = ClassMachine
	case has("required flag", " must be specified"):
		d.Class = ClassNoFlag
	case has("no such file or directory", "permission denied", "could not load", "unable to load client CA"):
		d.Class = ClassFile
	case has("no space left on device"):
		d.Class = ClassDisk
	case has("address already in use"):
		d.Class = ClassPort
	case has("cannot assign requested address"):
		d.Class = ClassAddress
	case has("crc mismatch", "page ", "freelist", "invalid database", "freepages"):
		if d.Class == ClassPanic || has("crc mismatch", "invalid database") {
			d.Class = ClassData
		}
	case has(" for \"--", "--") && flagNamed.MatchString(text):
		d.Class = ClassFlag
	case has("context deadline exceeded", "connection refused", "grpc connection not ready", "error creating storage factory"):
		d.Class = ClassStore
		if g := r.Stat("grpc-transport-failed"); g != nil {
			h := g.Hits[len(g.Hits)-1]
			if c := signature.ConnError(g.Value(h, "err")); c.TLS() {
				d.Class, d.Value = ClassTLS, string(c)
			} else if c != signature.ConnUnknown {
				d.Value = string(c)
			}
		}
	}
	return d
}

// lineOf returns the kept line of an occurrence, or what is known of it.
func lineOf(st *scan.Stat, h scan.Hit) scan.Line {
	for _, l := range st.Samples {
		if l.Number == h.Line {
			return l
		}
	}
	return scan.Line{Number: h.Line, Offset: h.Offset, Time: h.Time, Message: st.Sig.Means, Excerpt: st.Sig.Texts[0]}
}

// LastError returns the last line of a stream that reports an error, else its
// last line; ok is false for an empty stream.
func (s *Stream) LastError() (scan.Line, bool) {
	if s.Result == nil || len(s.Result.Tail) == 0 {
		return scan.Line{}, false
	}
	for _, l := range slices.Backward(s.Result.Tail) {
		if l.Level == 'E' || l.Level == 'F' || strings.HasPrefix(l.Message, "Error: ") || strings.HasPrefix(l.Message, "panic: ") {
			return l, true
		}
	}
	return s.Result.Tail[len(s.Result.Tail)-1], true
}
