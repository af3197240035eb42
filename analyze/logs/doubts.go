package logs

import (
	"slices"
	"strings"

	"coldplane/analyze/logs/scan"
	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/logtext"
)

// Doubts lists the files that somebody saved and that were understood only in part.
func (n *Node) Doubts() []logtext.Doubt {
	out := slices.Clone(n.failures)
	for _, s := range n.Streams {
		if why := s.doubt(); why != "" {
			out = append(out, logtext.Doubt{File: s.File, Why: why, Always: why == logtext.Unsorted})
		}
	}
	return slices.DeleteFunc(out, func(d logtext.Doubt) bool {
		return d.File.Input.Verification != nil || strings.HasPrefix(d.File.Origin, "/var/")
	})
}

func (s *Stream) doubt() string {
	const few = 10 // lines
	r := s.Result
	switch {
	case s.Text.Unsorted:
		return logtext.Unsorted
	case r == nil, !s.loose, s.client, s.Program == signature.Events, s.Program == signature.Kernel:
	case s.Program == signature.Kubeadm:
		if slices.ContainsFunc(r.Tail, func(l scan.Line) bool { return strings.HasPrefix(strings.ToLower(l.Message), "error") }) {
			return logtext.Unexplained
		}
	case 2*r.Cut > r.Bytes, s.unparsed >= few && s.unparsed > 3*(r.Lines-r.Untimed):
		return logtext.Unparsed
	}
	return ""
}
