package rules

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"coldplane/analyze/logs/signature"
	"coldplane/internal/model/component"
)

// changing matches a program or subcommand that changes a node or a cluster.
var changing = regexp.MustCompile(`(?:^|[;&|(\n]|\bsudo|\bxargs|\bdo|\bthen)\s*(?:` + strings.Join([]string{
	`rm|mv|cp|ln|dd|tee|vi|touch|truncate|install|chmod|chown|kill|pkill|reboot|swapoff|u?mount|apt|apt-get|apt-mark|dnf|yum|sed\s+-i|sysctl\s+-w`,
	`systemctl\s+(?:start|stop|restart|reload|enable|disable|mask|daemon-reload)`,
	`(?:hostname|timedate)ctl\s+set-\w+|journalctl\s[^;&|]*--vacuum\S*|ip\s+\w+\s+(?:add|del|set)`,
	`(?:crictl|ctr|docker)\s(?:[^;&|]*\s)?(?:rm|rmi|rmp|stop|stopp|pull|import)`,
	`(?:kubectl|oc)\s(?:[^;&|]*\s)?(?:apply|create|delete|patch|edit|replace|label|annotate|taint|cordon|uncordon|drain|scale|restart|approve)`,
	`kubeadm\s+(?:init|join|reset|token|certs\s+renew|upgrade\s+(?:apply|node)|config\s+migrate)`,
	`etcd[cu]tl\s(?:[^;&|]*\s)?(?:put|del|add|remove|update|promote|defrag|compact|compaction|disarm|save|restore|move-leader|enable|disable|cancel)`,
}, "|") + `)(?:\s|$)`)

func TestChangingCommandsAreRecognised(t *testing.T) {
	for command, want := range map[string]bool{
		"etcdctl member remove 1": true, "etcdctl defrag": true, "ls a && mv a b": true, "kubectl -n a edit configmap b": true, "kubeadm reset": true,
		"etcdctl member list": false, "kubeadm upgrade diff": false, "systemctl status kubelet": false, "kubectl get nodes --show-labels": false,
	} {
		if changing.MatchString(command) != want {
			t.Errorf("%q: changing is %t", command, !want)
		}
	}
}

// A rule says in words what to change, and prints only commands that look. Its steps are
// shown on every distribution unless the rule or the step is marked as kubeadm's.
func TestStepsOnlyLook(t *testing.T) {
	kubeadmOnly := map[string]bool{}
	for _, r := range All() {
		kubeadmOnly[strings.ToLower(r.ID)] = r.Kubeadm
	}
	dirs, _ := filepath.Glob("*")
	for _, dir := range append(dirs, "../internal/advice/remedy") {
		if dir == "recipe" || dir == "plan" {
			continue
		}
		fset, files := parseDir(t, dir)
		values := valuesOf(files)
		for name, f := range files {
			rule, _, _ := strings.Cut(strings.TrimSuffix(name, ".go"), "_")
			fail := func(n ast.Node, what string) { t.Errorf("%s: %s", fset.Position(n.Pos()), what) }
			neutral := func(text ast.Expr) {
				if s := values.text(text, 0); !kubeadmOnly[rule] && strings.Contains(s, "kubeadm") {
					fail(text, "reword this step or make it a look.Kubeadm step: "+s)
				}
			}
			field := func(key string, value ast.Expr) {
				if key == "Command" {
					fail(value, "a step's command must come from package look")
				} else if key == "Text" {
					neutral(value)
				}
			}
			ast.Inspect(f, func(n ast.Node) bool {
				switch n := n.(type) {
				case *ast.ImportSpec:
					if strings.Contains(n.Path.Value, "rules/recipe") {
						fail(n, "a rule must not import rules/recipe")
					}
				case *ast.CompositeLit:
					for _, kv := range stepFields(n) {
						field(kv.Key.(*ast.Ident).Name, kv.Value)
					}
				case *ast.AssignStmt:
					if s, ok := n.Lhs[0].(*ast.SelectorExpr); ok && s.Sel.Name == "Command" {
						field(s.Sel.Name, n.Rhs[0])
					}
				case *ast.CallExpr:
					verb := selected(n.Fun, "look")
					if verb == "" || verb == "For" || len(n.Args) != 2 {
						break
					}
					if verb != "Kubeadm" {
						neutral(n.Args[0])
					}
					command := values.text(n.Args[1], 0)
					if verb == "Etcdctl" {
						command = "etcdctl " + command
					}
					if changing.MatchString(command) {
						fail(n, "this command changes something: "+command)
					}
				}
				return true
			})
		}
	}
}

// Advice on what is broken comes from package remedy. A rule has steps of its own only for a risk.
func TestOnlyRisksHaveOwnSteps(t *testing.T) {
	ofRisks := []string{"kine"} // what CAP117 to CAP119 share
	for _, r := range All() {
		if r.Latent {
			ofRisks = append(ofRisks, strings.ToLower(r.ID))
		}
	}
	for _, dir := range strings.Fields(". adm cap dep dir ext hav nod pki qrm rst sta ../analyze/facts ../internal/model/blame ../internal/model/need") {
		fset, files := parseDir(t, dir)
		for name, f := range files {
			if rule, _, _ := strings.Cut(strings.TrimSuffix(name, ".go"), "_"); slices.Contains(ofRisks, rule) {
				continue
			}
			for n := range ast.Preorder(f) {
				lit, isLiteral := n.(*ast.CompositeLit)
				call, isCall := n.(*ast.CallExpr)
				if isLiteral && stepFields(lit) != nil || isCall && !slices.Contains([]string{"", "For"}, selected(call.Fun, "look")) {
					t.Errorf("%s: state a defect, and word its steps in internal/advice/remedy", fset.Position(n.Pos()))
				}
			}
		}
	}
}

func TestStepsOfSignaturesOnlyLook(t *testing.T) {
	for _, s := range signature.Table() {
		for _, r := range s.Reports {
			for _, step := range r.Fix {
				if !slices.Contains([]string{"", "logs", "status", "etcdctl", "anywhere", "host", "kubeadm"}, step.Look) {
					t.Errorf("%s: package look has no verb %q", s.Name, step.Look)
				}
				if changing.MatchString(step.Look+" "+step.At) && step.Look == "etcdctl" || changing.MatchString(step.At) {
					t.Errorf("%s: this command changes something: %s", s.Name, step.At)
				}
				if step.Look != "kubeadm" && !Find(r.Rule).Kubeadm && r.Component != component.Kubeadm && strings.Contains(step.Text, "kubeadm") {
					t.Errorf("%s: reword this step or give it look: kubeadm: %s", s.Name, step.Text)
				}
			}
		}
	}
}

// parseDir returns the Go files of a directory by name, without tests.
func parseDir(t *testing.T, dir string) (*token.FileSet, map[string]*ast.File) {
	t.Helper()
	fset, files := token.NewFileSet(), map[string]*ast.File{}
	entries, _ := os.ReadDir(dir)
	for _, e := range entries {
		if name := e.Name(); strings.HasSuffix(name, ".go") && !strings.HasSuffix(name, "_test.go") {
			f, err := parser.ParseFile(fset, filepath.Join(dir, name), nil, parser.SkipObjectResolution)
			if err != nil {
				t.Fatal(err)
			}
			files[name] = f
		}
	}
	return fset, files
}

// selected is NAME if e is pkg.NAME, else "".
func selected(e ast.Expr, pkg string) string {
	if s, ok := e.(*ast.SelectorExpr); ok {
		if x, ok := s.X.(*ast.Ident); ok && x.Name == pkg {
			return s.Sel.Name
		}
	}
	return ""
}

// stepFields are the fields of a report.Step literal, or of the steps in a slice or map literal.
func stepFields(lit *ast.CompositeLit) (out []*ast.KeyValueExpr) {
	var walk func(typ ast.Expr, lit *ast.CompositeLit)
	walk = func(typ ast.Expr, lit *ast.CompositeLit) {
		var inner ast.Expr
		switch typ := typ.(type) {
		case *ast.ArrayType:
			inner = typ.Elt
		case *ast.MapType:
			inner = typ.Value
		}
		for _, e := range lit.Elts {
			if kv, ok := e.(*ast.KeyValueExpr); ok {
				if e = kv.Value; selected(typ, "report") == "Step" {
					out = append(out, kv)
				}
			}
			if c, ok := e.(*ast.CompositeLit); ok && c.Type == nil && inner != nil {
				walk(inner, c)
			}
		}
	}
	walk(lit.Type, lit)
	return out
}

// packageValues are a package's constants and variables by name.
type packageValues map[string]ast.Expr

func valuesOf(files map[string]*ast.File) packageValues {
	out := packageValues{}
	for _, f := range files {
		for _, d := range f.Decls {
			if g, ok := d.(*ast.GenDecl); ok {
				for _, s := range g.Specs {
					if v, ok := s.(*ast.ValueSpec); ok && len(v.Values) == len(v.Names) {
						for i, name := range v.Names {
							out[name.Name] = v.Values[i]
						}
					}
				}
			}
		}
	}
	return out
}

// text is the string that an expression builds, with X for what is known only at run time.
func (v packageValues) text(e ast.Expr, depth int) string {
	switch e := e.(type) {
	case *ast.BasicLit:
		s, _ := strconv.Unquote(e.Value)
		return s
	case *ast.BinaryExpr:
		return v.text(e.X, depth) + v.text(e.Y, depth)
	case *ast.CallExpr:
		if selected(e.Fun, "fmt") == "Sprintf" {
			return v.text(e.Args[0], depth)
		}
	case *ast.Ident:
		if value, ok := v[e.Name]; ok && depth < 4 {
			return v.text(value, depth+1)
		}
	}
	return "X"
}
