// Package userrules reads custom rules from YAML files, and tests them with the cases beside them.
//
// A file becomes an ordinary analyze.Rule. It either looks for a log signature, or evaluates
// a CEL expression for each item of a view of the facts. docs/reference/custom-rules.md is the reference.
package userrules

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/pasted"
)

// maxRules keeps the signatures within what the matcher of logs can index.
const maxRules = 1000

// A Rule is a custom rule.
type Rule struct {
	*analyze.Rule
	program string // that writes the log of a case; "" for an expression
	check   *check // nil for a signature
}

// Load reads the rules that lie directly in the directories, sorted by ID. It returns the
// rules that are valid, and the first error of every other file.
func Load(dirs ...string) (rules []*Rule, errs []*Error) {
	var seen []fs.FileInfo
	for _, dir := range dirs {
		files, err := ruleFiles(dir)
		if err != nil {
			errs = append(errs, err)
			continue
		}
		for _, path := range files {
			if fi, err := os.Stat(path); err == nil {
				if slices.ContainsFunc(seen, func(s fs.FileInfo) bool { return os.SameFile(s, fi) }) {
					continue
				}
				seen = append(seen, fi)
			}
			if len(seen) > maxRules {
				return nil, append(errs, &Error{File: dir, Msg: "more than 1000 custom rules", Hint: "load fewer directories"})
			}
			if r, err := readRule(path, rules); err != nil {
				if a, ok := pasted.Find(path); ok {
					err = &Error{path, a.Line, a.What, a.Hint}
				}
				errs = append(errs, err)
			} else {
				rules = append(rules, r)
			}
		}
	}
	slices.SortFunc(rules, func(a, b *Rule) int { return strings.Compare(a.ID, b.ID) })
	return rules, errs
}

// ruleFiles lists the YAML files of a directory, without hidden files and cases.
func ruleFiles(dir string) (files []string, _ *Error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, &Error{File: dir, Msg: cause(err), Hint: "give the directory that holds the rule files"}
	}
	if root := bundleAround(dir); root != "" {
		return nil, &Error{File: dir, Msg: "inside the unpacked bundle " + root, Hint: "rules are never read from a bundle. Keep them in a directory of your own"}
	}
	var cases []string
	for _, e := range entries {
		name := strings.ToLower(e.Name())
		ext := filepath.Ext(name)
		switch path := filepath.Join(dir, e.Name()); {
		case e.IsDir(), name[0] == '.', ext != ".yaml" && ext != ".yml":
		case strings.HasSuffix(name, casesSuffix+ext):
			cases = append(cases, path)
		default:
			files = append(files, path)
		}
	}
	for _, path := range cases {
		if !slices.ContainsFunc(files, func(f string) bool { return casesFile(f) == path }) {
			return nil, &Error{File: path, Msg: "cases without a rule", Hint: "the cases of NAME.yaml are in NAME_test.yaml"}
		}
	}
	if len(files) == 0 {
		return nil, &Error{File: dir, Msg: "no rule files", Hint: "a rule is a .yaml file directly in the directory. Subdirectories are not searched"}
	}
	return files, nil
}

// bundleAround returns the root of the unpacked bundle that a directory is in, or "".
func bundleAround(dir string) string {
	dir, _ = filepath.Abs(dir)
	if target, err := filepath.EvalSymlinks(dir); err == nil {
		dir = target
	}
	for ; dir != filepath.Dir(dir); dir = filepath.Dir(dir) {
		if _, err := os.Stat(filepath.Join(dir, archive.ManifestPath)); err == nil {
			return dir
		}
	}
	return ""
}

// cause is an error of the file system without the path.
func cause(err error) string {
	if e, ok := errors.AsType[*fs.PathError](err); ok {
		err = e.Err
	}
	return err.Error()
}
