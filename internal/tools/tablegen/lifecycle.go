package main

import (
	"cmp"
	"fmt"
	"go/ast"
	"go/types"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
)

// A life has versions like 1.22, and "-" for what is not known.
type life struct{ introduced, deprecated, removed, repl string }

// lives returns the announced lives, ended where a release has dropped the type or its storage
// before that. Alpha APIs often go so, many without an announcement.
func (t *tables) lives() map[string]life {
	out := maps.Clone(t.life)
	newest := t.newest
	for api, minors := range t.kind {
		version, _, _ := strings.Cut(api, " ")
		singular := strings.ToLower(api)
		last := min(slices.Max(minors), cmp.Or(t.stored[singular+"s"], t.stored[singular+"es"], t.stored[strings.TrimSuffix(singular, "y")+"ies"], t.stored[version], newest))
		l := cmp.Or(out[api], life{"-", "-", "-", "-"})
		if announced, err := minorOf(l.removed + ".0"); last < newest && (err != nil || announced > last+1) {
			l.removed = fmt.Sprintf("1.%d", last+1)
			out[api] = l
		}
	}
	return out
}

// storage reads which API versions and resources the server has storage for, and can therefore serve.
func (t *tables) storage(r *release) error {
	providers, err := filepath.Glob(filepath.Join(r.k8s, "pkg/registry/*/rest"))
	for _, dir := range providers {
		p, err := parseDir(dir)
		if err != nil {
			return err
		}
		for _, f := range p.files {
			for _, path := range storedPackages(f) {
				dir, err := r.dirOf(path)
				if err != nil {
					return err
				}
				api, err := parseDir(dir)
				if err != nil {
					return err
				}
				version := api.consts["GroupName"] + "/" + filepath.Base(dir)
				t.stored[version] = r.minor
				for _, resource := range p.stringsIn(f, filepath.Base(dir)+"Storage") {
					t.stored[version+" "+resource] = r.minor
				}
			}
		}
	}
	return err
}

// stringsIn returns the strings in a function, and those of its whole file if there is no such function.
func (p *pkg) stringsIn(f *ast.File, function string) (found []string) {
	var scope ast.Node = f
	for _, d := range f.Decls {
		if fn, ok := d.(*ast.FuncDecl); ok && fn.Name.Name == function {
			scope = fn
		}
	}
	for n := range ast.Preorder(scope) {
		if e, ok := n.(ast.Expr); ok {
			if s, ok := p.str(e); ok {
				found = append(found, s)
			}
		}
	}
	return found
}

// storedPackages returns the import path of each P in VersionedResourcesStorageMap[P.SchemeGroupVersion.Version].
// It leaves out v1, which is never removed, and which some providers take from any package that has it.
func storedPackages(f *ast.File) (paths []string) {
	for n := range ast.Preorder(f) {
		if x, ok := n.(*ast.IndexExpr); ok && strings.HasSuffix(types.ExprString(x.X), ".VersionedResourcesStorageMap") {
			if name, ok := strings.CutSuffix(types.ExprString(x.Index), ".SchemeGroupVersion.Version"); ok && !strings.HasSuffix(imports(f)[name], "/v1") {
				paths = append(paths, imports(f)[name])
			}
		}
	}
	return paths
}

func (t *tables) lifecycle(r *release) error {
	if err := t.lifecycleDir(r.dirs["api"]); err != nil {
		return err
	}
	for _, m := range []string{"apiextensions-apiserver", "kube-aggregator"} {
		if err := t.lifecycleDir(r.dirs[m]); err != nil {
			return err
		}
	}
	return nil
}

// lifecycleDir reads zz_generated.prerelease-lifecycle.go files: for each type
// the versions that introduced, deprecated and removed it, and its successor.
// Later releases win.
func (t *tables) lifecycleDir(dir string) error {
	return filepath.WalkDir(dir, func(path string, d os.DirEntry, err error) error {
		if err != nil || d.IsDir() || d.Name() != "zz_generated.prerelease-lifecycle.go" {
			return err
		}
		p, err := parseDir(filepath.Dir(path))
		if err != nil {
			return err
		}
		group, ok := p.consts["GroupName"]
		if !ok {
			return nil
		}
		version := filepath.Base(filepath.Dir(path))
		by := map[string]*life{}
		for _, f := range p.files {
			for _, decl := range f.Decls {
				fn, ok := decl.(*ast.FuncDecl)
				if !ok || fn.Recv == nil || !strings.HasPrefix(fn.Name.Name, "APILifecycle") || fn.Body == nil {
					continue
				}
				star, ok := fn.Recv.List[0].Type.(*ast.StarExpr)
				if !ok {
					continue
				}
				kind := star.X.(*ast.Ident).Name
				ret, ok := fn.Body.List[len(fn.Body.List)-1].(*ast.ReturnStmt)
				if !ok {
					continue
				}
				l := by[kind]
				if l == nil {
					l = &life{"-", "-", "-", "-"}
					by[kind] = l
				}
				var nums []string
				for _, e := range ret.Results {
					if b, ok := e.(*ast.BasicLit); ok {
						nums = append(nums, b.Value)
					}
				}
				v := strings.Join(nums, ".")
				switch fn.Name.Name {
				case "APILifecycleIntroduced":
					l.introduced = v
				case "APILifecycleDeprecated":
					l.deprecated = v
				case "APILifecycleRemoved":
					l.removed = v
				case "APILifecycleReplacement":
					if c, ok := ret.Results[0].(*ast.CompositeLit); ok {
						m := map[string]string{}
						for _, e := range c.Elts {
							kv := e.(*ast.KeyValueExpr)
							m[kv.Key.(*ast.Ident).Name], _ = p.str(kv.Value)
						}
						l.repl = strings.TrimPrefix(m["Group"]+"/"+m["Version"], "/") + ":" + strings.TrimSuffix(m["Kind"], "List") // upstream names a list for IngressClass
					}
				}
			}
		}
		for kind, l := range by {
			if l.removed == "-" || strings.HasSuffix(kind, "List") {
				continue
			}
			gv := version
			if group != "" {
				gv = group + "/" + version
			}
			t.life[gv+" "+kind] = *l
		}
		return nil
	})
}
