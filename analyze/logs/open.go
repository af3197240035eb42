package logs

import (
	"path"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/logs/scan"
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

// omitUnread names the logs of which a part was not read: that a text is not in the
// rest proves nothing.
func (n *Node) omitUnread(c *analyze.Ctx) {
	for _, s := range n.Streams {
		why := ""
		switch r := s.Result; {
		case s.Rotated:
		case s.File.Elided:
			why = "the collector left out its middle"
		case r == nil:
			if s.OnHost && bundle.ReasonOf(s.Err) == bundle.Redacted {
				why = "the collector did not take it, and found no journal"
			}
		case r.Limited:
			why = scan.MaxBytes.String()
		case r.Broken != "":
			why = "reading ended early: " + r.Broken
		}
		if why != "" {
			c.Omit(&bundle.MissingError{Evidence: s.File.Origin, Reason: bundle.Truncated, Detail: why, Ref: s.File.Ref()})
		}
	}
}
