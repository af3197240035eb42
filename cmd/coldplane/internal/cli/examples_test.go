package cli

import (
	"bytes"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"
)

const examplesDir = "../../../../examples"

// TestExamples holds that the examples are what they say: manifests without
// unknown fields, a configuration that loads, flags that exist.
func TestExamples(t *testing.T) {
	kinds := map[string]func() any{
		"Namespace": func() any { return &corev1.Namespace{} }, "Job": func() any { return &batchv1.Job{} }, "DaemonSet": func() any { return &appsv1.DaemonSet{} },
	}
	for _, f := range []string{"collect-job.yaml", "collect-daemonset.yaml", "fleet-job.yaml"} {
		b, err := os.ReadFile(filepath.Join(examplesDir, f))
		if err != nil {
			t.Fatal(err)
		}
		for doc := range bytes.SplitSeq(b, []byte("\n---\n")) {
			var head struct{ Kind string }
			if err := yaml.Unmarshal(doc, &head); err != nil {
				t.Fatalf("%s: %v", f, err)
			}
			if kinds[head.Kind] == nil {
				t.Fatalf("%s: kind %q", f, head.Kind)
			}
			if err := yaml.UnmarshalStrict(doc, kinds[head.Kind]()); err != nil {
				t.Errorf("%s: %v", f, err)
			}
		}
	}
	path := filepath.Join(examplesDir, "coldplane.yaml")
	c, err := readConfig(path)
	if err != nil {
		t.Fatal(err)
	}
	if ws, err := c.waivers(path); err != nil || len(ws) == 0 {
		t.Errorf("waivers: %v, %v", ws, err)
	}
	gate, err := os.ReadFile(filepath.Join(examplesDir, "upgrade-gate.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(gate, new(any)); err != nil {
		t.Error(err)
	}
}

// call is a command line of coldplane: its words up to a pipe, a redirection or
// the end of the code.
var call = regexp.MustCompile("(?m)(?:^|[\\s/'`])coldplane ([a-z][^|&;<>#`')\n]*)")

// TestCommandLines holds that every command line in the documentation and the
// examples names a command and flags that exist.
func TestCommandLines(t *testing.T) {
	var files []string
	for _, pattern := range []string{"../../../../README.md", "../../../../docs/*.md", "../../../../docs/guides/*.md", "../../../../docs/reference/*.md", "../../../../docs/rules/*.md", examplesDir + "/*.*"} {
		fs, err := filepath.Glob(pattern)
		if err != nil || len(fs) == 0 {
			t.Fatalf("%s: %v", pattern, err)
		}
		files = append(files, fs...)
	}
	root := newRoot(&env{})
	root.InitDefaultCompletionCmd("completion")
	seen := 0
	for _, f := range files {
		b, err := os.ReadFile(f)
		if err != nil {
			t.Fatal(err)
		}
		text := strings.ReplaceAll(string(b), "\\\n", " ")
		if filepath.Ext(f) == ".md" {
			text = code(text)
		}
		for _, m := range call.FindAllStringSubmatch(text, -1) {
			words := strings.Fields(m[1])
			cmd, _, err := root.Find(words)
			if err != nil || cmd.Parent() == nil {
				if filepath.Ext(f) == ".md" {
					t.Errorf("%s: no command %q", f, m[1])
				}
				continue
			}
			seen++
			for _, w := range words {
				name, _, _ := strings.Cut(w, "=")
				switch {
				case strings.HasPrefix(name, "--") && len(name) > 2 && cmd.Flag(name[2:]) == nil,
					len(name) == 2 && name[0] == '-' && name != "--" && cmd.Flags().ShorthandLookup(name[1:]) == nil && cmd.InheritedFlags().ShorthandLookup(name[1:]) == nil:
					t.Errorf("%s: %s has no flag %s", f, cmd.CommandPath(), name)
				}
			}
		}
	}
	if seen < 20 {
		t.Errorf("only %d command lines were found", seen)
	}
}

// code returns the fenced blocks and code spans of a page, a line each.
func code(page string) string {
	var out strings.Builder
	for i, part := range strings.Split(page, "```") {
		if i%2 == 1 {
			out.WriteString(part + "\n")
			continue
		}
		for j, span := range strings.Split(part, "`") {
			if j%2 == 1 {
				out.WriteString(span + "\n")
			}
		}
	}
	return out.String()
}
