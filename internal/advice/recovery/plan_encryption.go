package recovery

import (
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v3"

	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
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
