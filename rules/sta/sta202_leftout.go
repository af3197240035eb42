package sta

import (
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/logs"
	"coldplane/analyze/logs/scan"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
)

// sortOf names the sort of credential that a file is, or "". People leave out whole sorts
// when they share a copy of a node.
func sortOf(file string) string {
	switch ext := path.Ext(file); {
	case ext == ".key", strings.HasSuffix(file, "-key.pem"):
		return "key"
	case ext == ".conf", strings.Contains(path.Base(file), "kubeconfig"):
		return "kubeconfig"
	case ext == ".crt", ext == ".pem":
		return "certificate"
	case ext == ".pub":
		return "public key"
	}
	return ""
}

// leftOut reports whether an absent file was not collected: the copy has no file of its
// sort in any directory where the manifests expect one, and no log complains about it.
func leftOut(p *analyze.Pass, file string) bool {
	n, sort := p.Node(), sortOf(file)
	if sort == "" || n.OfWholeDisk() || complainedOf(p, file) {
		return false
	}
	sorts := []string{sort}
	if sort == "public key" { // sa.pub is the only one; it is left out with the keys or the certificates
		sorts = []string{"key", "certificate"}
	}
	d, _ := staticpod.Manifests.In(p)
	return slices.ContainsFunc(sorts, func(sort string) bool {
		return !slices.ContainsFunc(d.Pods(), func(pod *staticpod.Pod) bool {
			return slices.ContainsFunc(pod.Files(), func(u staticpod.FileUse) bool {
				if u.Mount.Kind != staticpod.Host || sortOf(u.Mount.HostPath) != sort {
					return false
				}
				beside, _ := n.ReadDir(path.Dir(u.Mount.HostPath))
				return slices.ContainsFunc(beside, func(f *bundle.File) bool { return !f.Mode.IsDir() && sortOf(f.Name()) == sort })
			})
		})
	})
}

// complainedOf reports whether a log of the node says that a file cannot be opened.
func complainedOf(p *analyze.Pass, file string) bool {
	l, err := logs.OnNode.Try(p, p.Node())
	if err != nil {
		return false
	}
	complains := func(line scan.Line) bool {
		_, after, named := strings.Cut(line.Message+" "+line.Excerpt, file)
		return named && (strings.Contains(after, "no such file") || strings.Contains(after, "is not a file"))
	}
	return slices.ContainsFunc(l.Streams, func(s *logs.Stream) bool {
		r := s.Result
		return r != nil && (slices.ContainsFunc(r.Tail, complains) || slices.ContainsFunc(r.Fatal, complains) ||
			slices.ContainsFunc(r.Stats, func(st *scan.Stat) bool { return slices.ContainsFunc(st.Samples, complains) }))
	})
}
