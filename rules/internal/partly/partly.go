// Package partly words what a rule could see only in part.
package partly

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
)

// capped reports that the scan has only counted some lines like these.
func capped(hits []logs.At) bool {
	return slices.ContainsFunc(hits, func(h logs.At) bool { return h.Stat.Dropped > 0 })
}

// Times words a count that a rule has made of kept log lines like these.
func Times(n int, like ...logs.At) msg.Text {
	if capped(like) {
		return msg.Sprintf("at least %s", msg.Times(n))
	}
	return msg.Times(n)
}

// Caveat is a sentence to follow such a count where Times does not fit, or "" if the count is exact.
func Caveat(like ...logs.At) msg.Text {
	if capped(like) {
		return msg.Text("The real number may be higher, because only the first and last of these log lines were examined.")
	}
	return ""
}

// EtcdSettings reports whether etcd has settings outside its manifest, and records that as a gap.
func EtcdSettings(p *analyze.Pass, setting func(name string) (staticpod.Flag, bool)) bool {
	switch f, _ := setting("config-file"); {
	case f.Value != "":
		p.Unknown(bundle.KindFiles, p.Node(), bundle.Unsupported, "etcd reads its configuration from "+f.Value)
	case f.Dynamic:
		p.Unknown(bundle.KindFiles, p.Node(), bundle.Undecided, "a script or a variable configures etcd, so its manifest does not show the settings")
	default:
		return false
	}
	return true
}
