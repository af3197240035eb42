package caution_test

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"coldplane/internal/advice/caution"
	"coldplane/internal/advice/shell"
	"coldplane/internal/evidence/distro"
	"coldplane/report"
)

func TestGuard(t *testing.T) {
	kubeadm, k3s := shell.Kubeadm, shell.Platform{Layout: distro.K3s.Default()}
	for name, c := range map[string]struct {
		on     caution.Datastore
		hazard report.Hazard
		want   string
	}{
		"harmless":    {caution.Datastore{Platform: kubeadm}, 0, `^ACT$`},
		"removal":     {caution.Datastore{Platform: kubeadm}, report.RemovesMember, `^Check .*quorum.*\nACT$`},
		"replacement": {caution.Datastore{Platform: kubeadm}, report.ReplacesMember, `^Check .*quorum.*\n.*aside\. Never empty it\.\nACT$`},
		"only member": {caution.Datastore{Platform: kubeadm, OnlyMember: true}, report.ReplacesMember, `^Keep this member.*$`},
		"k3s":         {caution.Datastore{Platform: k3s, JoinURL: "https://a:6443"}, report.ReplacesMember, `server: https://a:6443.*cluster-init.*\nACT$`},
		"reset":       {caution.Datastore{Platform: k3s}, report.ResetsCluster, `^Copy the data.*\nACT$`},
		"restore":     {caution.Datastore{Platform: kubeadm, OnlyMember: true}, report.RestoresBackup, `^.*coldplane verify.*bundle is no backup.*coldplane rescue.*\nACT$`},
		"SQLite":      {caution.Datastore{Platform: k3s, Kine: "/db/state.db"}, report.RestoresBackup, `^Stop the server and copy /db/state\.db\*.*\.recover.*\n.*integrity_check\.$`},
	} {
		steps := c.on.Guard([]report.Step{{Text: "ACT", Hazard: c.hazard}})
		var texts []string
		for _, s := range steps {
			texts = append(texts, s.Text)
		}
		if got := strings.Join(texts, "\n"); !regexp.MustCompile(c.want).MatchString(got) || caution.Unguarded(steps) != 0 {
			t.Errorf("%s: want %s in\n%s", name, c.want, got)
		}
		if again := c.on.Guard(steps); !slices.Equal(again, steps) {
			t.Errorf("%s: guarded steps get more proofs: %v", name, again)
		}
	}
}

// destructive matches an order, and neither a prohibition nor a statement.
var destructive = regexp.MustCompile(`(?i)(^"|text: |[.,] |\b(?:then|otherwise|and) )(` +
	`(remove|replace) (a |the |this |each )?(old |stale |etcd |leftover )*member\b|restore (a|the|one) [a-z ]*snapshot|reset the (cluster|node)|join [^.]* with (an )?empty)`)

func TestDestructiveAdviceNamesItsHazard(t *testing.T) {
	const root = "../../../"
	found := 0
	check := func(file, text string, marked bool) {
		if !destructive.MatchString(text) {
			return
		}
		if found++; !marked {
			t.Errorf("%s has no hazard for: %s", strings.TrimPrefix(file, root), text)
		}
	}
	for _, pattern := range []string{"internal/advice/remedy/*.go", "internal/model/*/*.go", "rules/???/*.go", "analyze/logs/signature/data/*.yaml"} {
		files, _ := filepath.Glob(root + pattern) // the pattern is valid
		for _, file := range slices.DeleteFunc(files, func(f string) bool { return strings.HasSuffix(f, "_test.go") }) {
			source, err := os.ReadFile(file)
			if err != nil {
				t.Fatal(err)
			}
			if filepath.Ext(file) == ".yaml" {
				for _, m := range yamlStep.FindAllStringSubmatch(string(source), -1) {
					check(file, m[1], strings.Contains(m[2], "hazard:"))
				}
				continue
			}
			tree, err := parser.ParseFile(token.NewFileSet(), file, source, 0)
			if err != nil {
				t.Fatal(err)
			}
			ast.PreorderStack(tree, nil, func(n ast.Node, around []ast.Node) bool {
				if text, ok := n.(*ast.BasicLit); ok {
					check(file, text.Value, slices.ContainsFunc(around, marksHazard))
				}
				return true
			})
		}
	}
	if found < 30 {
		t.Errorf("only %d texts were recognized as destructive", found)
	}
}

var yamlStep = regexp.MustCompile(`- (text: .*)((?:\n {10}.*)*)`)

// marksHazard reports a call of look.Destroys, or a literal with the field Hazard.
func marksHazard(n ast.Node) bool {
	switch n := n.(type) {
	case *ast.CallExpr:
		f, ok := n.Fun.(*ast.SelectorExpr)
		return ok && f.Sel.Name == "Destroys"
	case *ast.CompositeLit:
		for _, e := range n.Elts {
			if field, ok := e.(*ast.KeyValueExpr); ok {
				if key, ok := field.Key.(*ast.Ident); ok && key.Name == "Hazard" {
					return true
				}
			}
		}
	}
	return false
}

func TestNothingIsDestroyedWithoutACause(t *testing.T) {
	read := report.Step{Text: "Read the log."}
	r := &report.Report{Findings: []report.Finding{{Fix: []report.Step{read, caution.CheckQuorum, {Text: "Remove it.", Hazard: report.RemovesMember}, {Text: "Join it again."}}}}}
	caution.WithoutCause(r)
	if got := r.Findings[0].Fix; len(got) != 2 || got[0] != read || !strings.HasPrefix(got[1].Text, "Leave etcd's members") {
		t.Errorf("%+v", got)
	}
}
