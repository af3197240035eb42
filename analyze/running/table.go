package running

import (
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/internal/text/lazyregexp"
)

// nodeRow is a row of "kubectl get nodes": name, status, roles, age, version.
var nodeRow = lazyregexp.New(`^(\S+) +((?:Not)?Ready|Unknown)(,SchedulingDisabled)? +(\S+) +\d+[smhdy]\S* +(v1\.\S+)`)

// listed are the nodes of a saved "kubectl get nodes", for inputs without a
// database. Their Object is nil.
func listed(c *analyze.Ctx) Objects {
	var out Objects
	for _, n := range c.Nodes() {
		for f, lines := range n.Saved() {
			for i, line := range lines {
				m := nodeRow.FindStringSubmatch(line)
				if m == nil || out.Named(m[1]) != nil {
					continue
				}
				o := &Object{Name: m[1], Ref: f.Line(i + 1), KubeletText: m[5], Unschedulable: m[3] != "", Ready: corev1.ConditionUnknown,
					ControlPlane: strings.Contains(m[4], "control-plane") || strings.Contains(m[4], "master")}
				o.Kubelet, _ = releases.Parse(m[5])
				if m[2] == "Ready" {
					o.Ready = corev1.ConditionTrue
				}
				out = append(out, o)
			}
		}
	}
	return out
}

// APIServersAtLeast are the versions below which no API server can be: those of
// the kubelets beside them, for inputs that show nothing else.
func APIServersAtLeast(p *analyze.Pass) []*Version {
	os, err := Nodes.Try(p, nil)
	if err != nil {
		return nil
	}
	var out []*Version
	for _, o := range os {
		if o.ControlPlane && !o.Kubelet.IsZero() {
			out = append(out, &Version{Component: "kube-apiserver", Node: o.Name, Text: "kubelet of a control plane node: " + o.KubeletText, Version: o.Kubelet, How: ByNode, Ref: o.Ref})
		}
	}
	return out
}
