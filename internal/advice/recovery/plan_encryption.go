package recovery

import (
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/analyze/staticpod"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/podsettings"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// shareEncryption gives the API servers that lack a key the configuration of one that reads everything. They lose no key by that.
func shareEncryption(c *cluster, root *report.Finding) *plan {
	p := &plan{}
	var lacking []*node
	for _, f := range c.findings(reason.EncryptionKeyMissing) {
		if f.Kind != report.Fault || f.Reported {
			continue
		}
		d, _ := f.Defect.(defect.KeyMissing)
		n, from := c.where(f), c.first(func(n *node) bool { return n.name == d.From })
		if n == nil || from == nil || d.File != d.FromFile {
			return nil
		}
		if p.fixes = append(p.fixes, f); !slices.Contains(lacking, n) {
			lacking, p.actions = append(lacking, n), append(p.actions, copyFiles{n, from, []string{d.File}}, restartOf(n, component.APIServer))
			p.title = msg.Sprintf("Copy the encryption configuration of %s to %s", from.name, names(lacking))
		}
	}
	if !slices.Contains(p.fixes, root) {
		return nil
	}
	return p
}

// restoreEncryption gives an API server its encryption configuration back, if its pod had one when it last worked.
// Whatever dropped that flag has rewritten the manifest, so the other flags and mounts that went come back too.
func restoreEncryption(c *cluster, n *node, d defect.KeyMissing) *plan {
	const flag = podsettings.Flag + "encryption-provider-config"
	pod := n.pod(component.APIServer)
	if d.File != "" || pod == nil || pod.Main() != 0 {
		return nil
	}
	worked := podsettings.LastWorking(c.engine.Ctx(n.files), string(component.APIServer))
	if !printable(flag, worked[flag]) || worked[flag] == "" {
		return nil
	}
	fields, unknown := restoring(pod, worked)
	var caveat msg.Text
	if unknown != nil {
		caveat = msg.Sprintf("The pod also had %s. Add that by hand, because the input does not show the value.", msg.List(unknown, 0))
	}
	return changingPod(n, pod, msg.Text("Give kube-apiserver its encryption configuration again, with the other settings that its manifest has lost"), caveat, fields...)
}

// restoring returns the edits that add to a pod the flags, variables and mounts that it lacks. unknown are those whose values are masked.
func restoring(pod *staticpod.Pod, earlier podsettings.Settings) (fields []field, unknown []string) {
	has, want := podsettings.Of(&pod.Pod), podsettings.Of(&pod.Pod)
	for _, name := range slices.Concat(earlier.Names(podsettings.Flag), earlier.Names(podsettings.Env), earlier.Names(podsettings.Mount)) {
		if _, stayed := has[name]; stayed {
			continue
		}
		if printable(name, earlier[name]) {
			want[name] = earlier[name]
		} else {
			unknown = append(unknown, name)
		}
	}
	before, after := pod.Pod.Spec, pod.Pod.DeepCopy()
	if want.Apply(after, nil) != nil {
		return nil, nil
	}
	old, main := before.Containers[0], after.Spec.Containers[0]
	return slices.Concat(
		appending(container(pod)+"/command", main.Command[len(old.Command):]),
		appending(container(pod)+"/env", main.Env[len(old.Env):]),
		appending(container(pod)+"/volumeMounts", main.VolumeMounts[len(old.VolumeMounts):]),
		appending("/spec/volumes", after.Spec.Volumes[len(before.Volumes):]),
	), unknown
}

// appending returns the edits that add items of Kubernetes' types to the list at a JSON pointer.
func appending[T any](list string, items []T) (fields []field) {
	for _, item := range items {
		var value any
		if text, err := json.Marshal(item); err == nil && json.Unmarshal(text, &value) == nil {
			fields = append(fields, field{list + "/-", value})
		}
	}
	return fields
}

// readPlainText lets the API servers read what was stored before encryption was turned on. The first provider still encrypts.
func readPlainText(c *cluster, root *report.Finding) *plan {
	p := &plan{title: msg.Text("Let the API servers read unencrypted objects again")}
	for _, f := range c.findings(reason.EncryptionKeyMissing) {
		d, ok := f.Defect.(defect.OnlyEncrypted)
		if !ok && f.Kind == report.Fault && !f.Reported { // a server lacks a key, and would stay as it is
			return nil
		} else if !ok || c.where(f) == nil {
			continue
		}
		one := changing(c.where(f), component.APIServer, d.File, func(text string) string { return withIdentity(text, d.Rules) }, p.title,
			msg.Text("Rewrite the objects afterwards, so that they are encrypted."))
		if one == nil {
			return nil
		}
		p.actions, p.fixes = append(p.actions, one.actions...), append(p.fixes, f)
	}
	if !slices.Contains(p.fixes, root) {
		return nil
	}
	return c.thenWake(p)
}

// withIdentity appends that provider to some rules of an EncryptionConfiguration. It only inserts lines, because the
// others hold keys. It returns the text as it is if a list of providers is not in block style.
func withIdentity(text string, rules []int) string {
	var doc yaml.Node
	if yaml.Unmarshal([]byte(text), &doc) != nil || len(doc.Content) != 1 {
		return text
	}
	lines := strings.Split(text, "\n")
	for _, rule := range slices.Backward(slices.Sorted(slices.Values(rules))) {
		path, ok := descend(doc.Content[0], []string{"resources", strconv.Itoa(rule), "providers"}, false)
		if !ok {
			return text
		}
		last := path[len(path)-1]
		key, list := last.parent.Content[last.at-1], last.parent.Content[last.at]
		if list.Kind != yaml.SequenceNode || list.Style&yaml.FlowStyle != 0 || !ownsLines(last, lines) {
			return text
		}
		lines = slices.Insert(lines, endOf(key, lines), strings.Repeat(" ", list.Column-1)+"- identity: {}")
	}
	return strings.Join(lines, "\n")
}
