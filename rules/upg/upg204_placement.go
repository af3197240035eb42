package upg

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"coldplane/analyze"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/text/msg"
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
			c.say(t.subject(), report.Medium, msg.Sprintf("%s %s selects nodes by a label that kubeadm 1.%d removes. Without the label %s, its pods cannot be scheduled.", t.kind, t.name, c.minor, masterRole),
				steps(look.Do(msg.Sprintf("Select %s instead, and tolerate its taint.", controlPlaneRole))), analyze.See(t.ref, masterRole))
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
			c.say(t.subject()+" taint", report.Medium, msg.Sprintf("%s %s does not tolerate the control-plane taint that kubeadm 1.%d adds. It tolerates %s but not %s. Its new pods will not be scheduled on control-plane nodes.", t.kind, t.name, c.minor, masterRole, controlPlaneRole),
				steps(look.Do(msg.Sprintf("Add a toleration for %s with effect NoSchedule.", controlPlaneRole))), analyze.See(t.ref, "toleration of "+masterRole))
		}
	}
}
