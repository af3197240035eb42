package sta

import (
	"errors"

	"coldplane/analyze"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/internal/model/blame"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// asMissing reports whether err says why evidence is not usable, and hands it over.
func asMissing(err error, m **bundle.MissingError) bool { return errors.As(err, m) }

// pointerEscape writes one token of a JSON pointer.
func pointerEscape(s string) string { return yamldoc.Escape(s) }

// inManifest is the sentence that quotes a flag.
func inManifest(f staticpod.Flag) msg.Text { return msg.Sprintf("The manifest sets %s.", f.Text()) }

// single reports whether a flag stands once in a pod's own arguments, so that an edit of it is unambiguous.
func single(pod *staticpod.Pod, f staticpod.Flag) bool {
	return !pod.Scripted() && len(pod.FlagAll(f.Name)) == 1
}

// setFlag is the edit that gives a pod's flag another value.
func setFlag(p *analyze.Pass, pod *staticpod.Pod, f staticpod.Flag, items ...string) report.Change {
	if !single(pod, f) {
		return report.Change{}
	}
	return blame.SetList(p.Node(), f, items)
}
