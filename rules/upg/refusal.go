package upg

import (
	"slices"

	"coldplane/analyze"
	"coldplane/analyze/host"
	"coldplane/analyze/logs"
	"coldplane/analyze/releases"
)

// rollbacks are the messages of an upgrade whose new component did not come up.
var rollbacks = []string{"upgrade-rolled-back", "static-pod-hash-unchanged", "etcd-rollback"}

// behind runs the rule of a Fallback without --target when kubeadm printed one of the
// messages and no later upgrade succeeded.
func behind(messages []string, f *analyze.Fallback) *analyze.Fallback {
	f.Needs = append(slices.Clip(f.Needs), host.Kubeadm)
	f.Attempted = func(p *analyze.Pass) (string, bool) {
		for _, n := range p.All() {
			if p.Node() != nil && n != p.Node() && n.Name != "" {
				continue // another machine's refusal
			}
			l, err := logs.OnNode.Try(p, n)
			if err != nil {
				continue
			}
			refused, ok := l.Last(0, messages...)
			if !ok || slices.ContainsFunc(l.Hits(0, "kubeadm-upgrade-succeeded"), func(h logs.At) bool { return follows(h, refused) }) {
				continue
			}
			version := statedTarget(l, refused)
			if k, err := host.Kubeadm.Try(p, n); version == "" && err == nil {
				version = k.Version // kubeadm upgrades only to its own minor version
			}
			if v, ok := releases.Parse(version); ok {
				return "v" + v.String(), true
			}
			return "", true
		}
		return "", false
	}
	return f
}

// statedTarget returns the last version that kubeadm named up to a refusal, or "".
func statedTarget(l *logs.Node, refused logs.At) string {
	for _, name := range []string{"kubeadm-target-version", "kubeadm-own-version"} {
		for _, h := range slices.Backward(l.Hits(0, name)) {
			if v := h.Value("version"); v != "" && h.Stream == refused.Stream && h.Line <= refused.Line {
				return v
			}
		}
	}
	return ""
}

// follows reports whether a was written after b. Most of kubeadm's lines have no time.
func follows(a, b logs.At) bool {
	if a.Stream == b.Stream {
		return a.Line > b.Line
	}
	return !b.Time.IsZero() && a.Time.After(b.Time)
}
