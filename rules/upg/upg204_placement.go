package upg

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/report"
)

// Names of the control plane's label and taint before 1.24 and since.
const (
	masterRole       = "node-role.kubernetes.io/master"
	controlPlaneRole = "node-role.kubernetes.io/control-plane"
)

// A template is what a workload makes its pods from.
type template struct {
	kind, name string // name with the namespace
	spec       corev1.PodSpec
	ref        bundle.Ref
}

func (t template) subject() string { return strings.ToLower(t.kind) + " " + t.name }

// templates are those of Deployments and DaemonSets.
func (c *noteCheck) templates() []template {
	var out []template
	for _, o := range c.set.Deployments().Items {
		out = append(out, template{"Deployment", o.Value.Namespace + "/" + o.Value.Name, o.Value.Spec.Template.Spec, o.Ref})
	}
	for _, o := range c.set.DaemonSets().Items {
		out = append(out, template{"DaemonSet", o.Value.Namespace + "/" + o.Value.Name, o.Value.Spec.Template.Spec, o.Ref})
	}
	return out
}

// selects reports whether pods go only to nodes that have a label.
func selects(s corev1.PodSpec, label string) bool {
	_, ok := s.NodeSelector[label]
	if a := s.Affinity; a != nil && a.NodeAffinity != nil && a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution != nil {
		for _, t := range a.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution.NodeSelectorTerms {
			for _, e := range t.MatchExpressions {
				ok = ok || e.Key == label && e.Operator != corev1.NodeSelectorOpDoesNotExist && e.Operator != corev1.NodeSelectorOpNotIn
			}
		}
	}
	return ok
}

func tolerates(s corev1.PodSpec, taint string) bool {
	return slices.ContainsFunc(s.Tolerations, func(t corev1.Toleration) bool {
		return (t.Key == taint || t.Key == "" && t.Operator == corev1.TolerationOpExists) && (t.Effect == "" || t.Effect == corev1.TaintEffectNoSchedule)
	})
}

// masterLabel: kubeadm takes the label node-role.kubernetes.io/master off.
func (c *noteCheck) masterLabel() {
	for _, t := range c.templates() {
		if selects(t.spec, masterRole) {
			c.say(t.subject(), report.Medium, fmt.Sprintf("%s %s selects nodes by %s, a label kubeadm removes: its pods have no node to go to any more", t.kind, t.name, masterRole),
				steps(report.Step{Text: "Select " + controlPlaneRole + " instead, and tolerate its taint."}), analyze.See(t.ref, masterRole))
		}
	}
}

// masterTaint: kubeadm gives control-plane nodes that have the old taint the one of
// node-role.kubernetes.io/control-plane, and takes the old one off in 1.25.
func (c *noteCheck) masterTaint() {
	nodes := c.set.Nodes()
	if (len(nodes.Items) > 0 || !nodes.Complete()) && !slices.ContainsFunc(nodes.Items, func(n objects.Object[corev1.Node]) bool {
		return slices.ContainsFunc(n.Value.Spec.Taints, func(t corev1.Taint) bool { return t.Key == masterRole })
	}) {
		return // somebody took it off, or no Node shows it
	}
	for _, t := range c.templates() {
		there := t.kind == "DaemonSet" || selects(t.spec, controlPlaneRole)
		if there && !selects(t.spec, masterRole) && tolerates(t.spec, masterRole) && !tolerates(t.spec, controlPlaneRole) {
			c.say(t.subject()+" taint", report.Medium, fmt.Sprintf("%s %s tolerates the taint %s only; control-plane nodes get %s, and new pods of it are not placed there", t.kind, t.name, masterRole, controlPlaneRole),
				steps(report.Step{Text: "Tolerate " + controlPlaneRole + " too, with effect NoSchedule."}), analyze.See(t.ref, "toleration of "+masterRole))
		}
	}
}
