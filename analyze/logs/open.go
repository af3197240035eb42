package logs

import (
	"path"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/bundle"
)

// podLogs is where the kubelet keeps containers' logs: NAMESPACE_NAME_UID/CONTAINER/N.log.
const podLogs = "/var/log/pods/"

// mayGoOn reports whether more of a log, or that of a later start, may lie where the
// input was not read: an archive ended within it or among its neighbours, or the
// collector's time did. What is last in it is then not the last that was written.
func mayGoOn(f *bundle.File) bool {
	last := f.Input.Last
	if f.Cut != "" || f.Short || last != "" && path.Dir(last) == path.Dir(f.Path) {
		return true
	}
	rest, ok := strings.CutPrefix(f.Origin, podLogs)
	if !ok {
		return false
	}
	if last != "" {
		pod, _, _ := strings.Cut(rest, "/")
		// A changed manifest gives the pod another UID.
		return strings.Contains("/"+last, podLogs+pod[:strings.LastIndexByte(pod, '_')+1])
	}
	v := f.Input.Verification
	return v != nil && v.Manifest != nil && f.Node.Whole(path.Dir(f.Origin)) != nil
}

// Lasts reports whether a log ends within d after the line: what it complains of goes
// on. Of a log that may go on itself that is not known.
func (a At) Lasts(d time.Duration) bool { return !a.Stream.Open && a.Quiet() <= d }

// Heard is Has for a rule that takes the program's silence for an answer. Where a part of
// its logs was not read, silence is none, and the rule gets a gap that keeps it from passing.
func (n *Node) Heard(p *analyze.Pass, by signature.Emitter) bool {
	for _, s := range n.Streams {
		if why := s.unread(); why != "" && !s.Rotated && (s.Program&by != 0 || s.Program == 0 && by&ofHost != 0) {
			p.InPart(bundle.KindLogs, n.Node, s.File.Origin+": "+why)
		}
	}
	return n.Has(by)
}

// unread says why not all of a stream was read, "" when it was.
func (s *Stream) unread() string {
	switch r, reason := s.Result, bundle.ReasonOf(s.Err); {
	case s.File.Elided:
		return "the middle of the file was not collected"
	case s.File.Concealed:
		return "text that also appears in a Secret or another file was redacted"
	case s.File.Short, s.File.Cut != "":
		return "the end of the file is missing"
	case reason.Flawed(), reason == bundle.Redacted && s.OnHost:
		return "not read (" + string(reason) + ")"
	case r == nil:
	case r.Limited:
		return scan.MaxBytes.String()
	case r.Broken != "":
		return "only partly read: " + r.Broken
	}
	return ""
}
