package running

import (
	"cmp"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/internal/text/lazyregexp"
)

// What "kubectl version" and "kubeadm upgrade plan" print of running versions.
var (
	serverVersion  = lazyregexp.New(`^Server Version: (?:version\.Info\{.*?GitVersion:")?(v1\.\d+\.[^" ,]+)`)
	plannedServer  = lazyregexp.New(`^(?:API Server|kube-apiserver) +(?:\S+ +)?(v1\.\S+) +v1\.\S+$`)
	plannedKubelet = lazyregexp.New(`^(?:[Kk]ubelet)? +(?:(\d+) x|([\w.-]+)) +(v1\.\S+) +v1\.\S+$`)
)

// Said are the versions in saved output of kubectl and kubeadm: the API server's
// that was named last, and the kubelets' of the last plan, by node or by number.
func Said(p *analyze.Pass) (server *Version, kubelets []*Version) {
	for _, n := range p.All() {
		for f, lines := range n.Saved() {
			row := 0 // of the last kubelet
			for i, line := range lines {
				if m := cmp.Or(first(serverVersion, line), first(plannedServer, line)); m != "" {
					if v, ok := releases.Parse(m); ok {
						server = &Version{Component: staticpod.APIServer, Node: "as kubectl or kubeadm print it", Text: m, Version: v, How: BySaved, Ref: f.Line(i + 1)}
					}
				}
				m := plannedKubelet.FindStringSubmatch(line)
				if m == nil || line[0] == ' ' && row != i {
					continue
				}
				if row != i {
					kubelets = nil
				}
				row = i + 1
				if v, ok := releases.Parse(m[3]); ok {
					kubelets = append(kubelets, &Version{Component: Kubelet, Node: cmp.Or(m[2], count(m[1])), Text: m[3], Version: v, How: BySaved, Ref: f.Line(i + 1)})
				}
			}
		}
	}
	return server, kubelets
}

func count(n string) string {
	if n == "1" {
		return "1 node"
	}
	return n + " nodes"
}

func first(re *lazyregexp.Regexp, line string) string {
	if m := re.FindStringSubmatch(line); m != nil {
		return m[1]
	}
	return ""
}
