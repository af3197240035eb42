package pseudonym

import (
	"path"
	"strings"

	"coldplane/internal/text/lazyregexp"
	"coldplane/report"
)

var (
	// nodeRow is a line of kubectl get nodes.
	nodeRow = lazyregexp.New(`^\s*([a-z0-9][a-z0-9.-]*) +(?:Not)?Ready\b`)
	// entryName is the name of a cluster or a user in a kubeconfig or a flag.
	entryName = lazyregexp.New(`(?:\b(?:clusters|users)\[|--cluster-name=)([^\];]+)`)
)

// learnCaseFile takes in the names that only their place in a file shows to be names.
func (t *Table) learnCaseFile(file report.CaseFile) {
	learn := func(k kind, name string) {
		if name = lower(name); !isIP(name) && (hasDigit(name) || !t.isPlain(name)) {
			t.learnName(k, name)
		}
	}
	for _, s := range file.Settings {
		for _, m := range entryName.FindAllStringSubmatch(s.Excerpt, -1) {
			learn(other, m[1])
		}
		if name := path.Base(s.Path); name == "hosts" || name == "resolv.conf" {
			for line := range strings.SplitSeq(s.Excerpt, "; ") {
				key, names, _ := strings.Cut(strings.Trim(line, `"`), " ")
				for name := range strings.FieldsSeq(names) {
					if key != "options" {
						learn(host, name)
					}
				}
			}
		}
	}
	for _, p := range file.Passages {
		for _, line := range p.Lines {
			if m := nodeRow.FindStringSubmatch(line.Text); m != nil {
				learn(node, m[1])
			}
		}
	}
}
