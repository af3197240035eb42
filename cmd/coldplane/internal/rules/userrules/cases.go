package userrules

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"go.yaml.in/yaml/v3"

	"coldplane/analyze"
	"coldplane/analyze/releases"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/bundle/decode/yamldoc"
	"coldplane/report"
	"coldplane/rules"
)

const casesSuffix = "_test"

// caseNode is the node that the files of a case are on.
const caseNode = "node1"

// casesFile returns where the cases of a rule are.
func casesFile(rule string) string {
	own := filepath.Ext(rule)
	name := strings.TrimSuffix(rule, own) + casesSuffix
	for _, ext := range []string{own, strings.ToLower(own), strings.ToUpper(own)} {
		if _, err := os.Stat(name + ext); err == nil {
			return name + ext
		}
	}
	return name + own
}

// CasesFile returns where the rule's cases are.
func (r *Rule) CasesFile() string { return casesFile(r.File) }

// A Case is an input, and the outcome that a rule must have for it.
type Case struct {
	Rule   *Rule
	Name   string
	Line   int
	Inputs []string // paths; empty if the case holds its input

	files            map[string]string // by path in the input
	complete         bool              // its objects are all that there are
	asOf             time.Time
	target           string
	expect           report.Outcome
	subject, message string
}

// Cases reads the cases beside a rule. It may have none.
func (r *Rule) Cases() (cases []*Case, _ *Error) {
	path := r.CasesFile()
	if _, err := os.Lstat(path); errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	f, err := readFile(path)
	if err != nil {
		return nil, err
	}
	if f.doc.Root.Kind != yaml.SequenceNode {
		return nil, &Error{path, f.doc.Root.Line, "expected a list of cases", `begin each case with "- name: "`}
	}
	for i := range f.doc.Root.Content {
		cases = append(cases, r.readCase(f, i))
	}
	if f.err != nil {
		return nil, f.err
	}
	return cases, nil
}

func (r *Rule) readCase(f *file, index int) *Case {
	at := "/" + strconv.Itoa(index)
	c := &Case{Rule: r, Name: "case " + strconv.Itoa(index+1), Line: f.doc.Line(at), files: map[string]string{}}
	var log, objects, asOf string
	var files map[string]string
	var inputs []string
	program := r.program
	f.decode(at, map[string]any{
		"name": &c.Name, "log": &log, "program": &program, "files": &files, "objects": &objects, "inputs": &inputs,
		"asOf": &asOf, "target": &c.target, "expect": &c.expect, "subject": &c.subject, "message": &c.message,
	})
	oneOf(f, at+"/expect", c.expect, report.Fail, report.Pass, report.Unknown, report.NotApplicable)
	if c.expect != report.Fail && c.subject+c.message != "" {
		f.fail(at+"/expect", "remove them, or expect fail", "subject and message are those of a finding")
	}
	onNode := func(path string) string { return filepath.Join("cluster", "nodes", caseNode, path) }
	for path, text := range files {
		if !filepath.IsLocal(strings.TrimPrefix(path, "/")) {
			f.fail(at+"/files", "example: /etc/kubernetes/manifests/etcd.yaml", "%q is not a path on a node", path)
		}
		c.files[onNode(path)] = text
	}
	if log != "" {
		oneOf(f, at+"/program", program, programNames()...)
		c.files[onNode(logPath(program))] = strings.TrimSuffix(log, "\n") + "\n"
	}
	if c.complete = objects != ""; c.complete {
		c.files["objects.json"] = objectList(f, at+"/objects", objects)
	}
	if (len(inputs) == 0) == (len(c.files) == 0) {
		f.fail(at, "give log, files or objects, or else the paths of bundles in inputs", "a case needs exactly one kind of input")
	}
	for _, path := range inputs {
		if !filepath.IsAbs(path) {
			path = filepath.Join(filepath.Dir(f.path), path)
		}
		if _, err := os.Stat(path); err != nil {
			f.fail(at+"/inputs", "paths are relative to this file", "%s: %s", path, cause(err))
		}
		c.Inputs = append(c.Inputs, path)
	}
	if asOf != "" {
		if c.asOf, _ = time.Parse(time.RFC3339, asOf); c.asOf.IsZero() {
			c.asOf, _ = time.Parse(time.DateOnly, asOf)
		}
		if c.asOf.IsZero() {
			f.fail(at+"/asOf", "examples: 2026-06-01, 2026-06-01T12:00:00Z", "invalid time %q", asOf)
		}
	}
	if version, ok := releases.Parse(c.target); ok {
		c.target = "v" + version.String()
	} else if c.target != "" || r.Audit {
		f.fail(at+"/target", "example: target: v1.38", "the case needs a Kubernetes version as its target")
	}
	return c
}

// objectList turns YAML documents into a List, because a lone object would count as a manifest.
func objectList(f *file, pointer, text string) string {
	const hint = "write each object with its apiVersion, kind and metadata.name, and --- between them"
	y, err := yamldoc.Parse([]byte(text))
	if e, ok := errors.AsType[*yamldoc.Error](err); ok {
		f.failAt(f.doc.Line(pointer)+e.Line, hint, "objects: %s", e.Msg)
	}
	var items []string
	for _, doc := range y.Docs {
		if doc.Root == nil || doc.Root.Tag == "!!null" {
			continue
		}
		item, err := doc.JSON()
		if err != nil || doc.String("/apiVersion") == "" || doc.String("/kind") == "" || doc.String("/metadata/name") == "" {
			f.failAt(f.doc.Line(pointer)+doc.Root.Line, hint, "objects: not a Kubernetes object")
		}
		items = append(items, string(item))
	}
	return `{"apiVersion": "v1", "kind": "List", "items": [` + strings.Join(items, ",\n") + "]}\n"
}

// logPath is where a node has the log of a program.
func logPath(program string) string {
	switch {
	case program == "events":
		return "events.txt"
	case program == "addon", slices.Contains(staticpod.Components(), program):
		return "crictl/logs/" + program + ".log"
	}
	return "journal/" + program + ".log"
}

// Run runs the rule as analyze does. It returns nothing if the outcome is the expected one, and
// otherwise the lines that tell the difference. Files of the case are written below o.SpoolDir.
func (c *Case) Run(ctx context.Context, o bundle.Options) ([]string, error) {
	inputs := c.Inputs
	if len(inputs) == 0 {
		dir, err := os.MkdirTemp(o.SpoolDir, "coldplane-case-")
		if err != nil {
			return nil, err
		}
		defer os.RemoveAll(dir)
		if inputs, err = c.write(dir); err != nil {
			return []string{"its files cannot be written: " + cause(err)}, nil
		}
	}
	set, err := bundle.Open(ctx, inputs, o)
	if e, ok := errors.AsType[*bundle.InputError](err); ok {
		return []string{"its input cannot be used: " + e.What}, nil
	} else if err != nil {
		return nil, err
	}
	defer set.Close()
	if len(set.Problems) > 0 {
		return []string{"a part of its input cannot be used: " + set.Problems[0].Detail}, nil
	}
	rule := *c.Rule.Rule
	if check := c.Rule.check; check != nil {
		rule.Run = func(p *analyze.Pass) error { return check.run(p, c.complete) }
	}
	r, err := rules.Evaluate(ctx, set, rules.Options{Options: analyze.Options{AsOf: c.asOf, Target: c.target, Now: time.Now()}, Rules: []*analyze.Rule{&rule}})
	if err != nil {
		return nil, err
	}
	return c.compare(r), nil
}

// write puts the files of the case into a directory, and returns the inputs that they make.
func (c *Case) write(dir string) (inputs []string, _ error) {
	for path, text := range c.files {
		input, _, _ := strings.Cut(filepath.ToSlash(path), "/")
		path = filepath.Join(dir, path)
		if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600)); err != nil {
			return nil, err
		}
		inputs = append(inputs, filepath.Join(dir, input))
	}
	slices.Sort(inputs)
	return slices.Compact(inputs), nil
}

func (c *Case) compare(r *report.Report) (lines []string) {
	result := r.Results[0]
	outcome := result.Outcome
	if len(r.Findings) > 0 { // also of inputs from several clusters
		outcome = report.Fail
	}
	matches := func(f report.Finding) bool {
		return cmp.Or(c.subject, f.Subject) == f.Subject && strings.Contains(f.Message, c.message)
	}
	switch {
	case outcome != c.expect:
		lines = append(lines, fmt.Sprintf("expected %s, got %s", c.expect, outcome))
	case outcome == report.Fail && !slices.ContainsFunc(r.Findings, matches):
		lines = append(lines, "no finding has the expected subject and message")
	default:
		return nil
	}
	if result.Detail != "" {
		lines = append(lines, result.Detail)
	}
	for _, f := range r.Findings[:min(len(r.Findings), 10)] {
		lines = append(lines, fmt.Sprintf("finding for %q: %s", f.Subject, f.Message))
	}
	for _, g := range result.Gaps {
		lines = append(lines, (&bundle.MissingError{Evidence: g.Evidence, Node: g.Node, Reason: bundle.Reason(g.Reason), Detail: g.Detail}).Error())
	}
	return lines
}
