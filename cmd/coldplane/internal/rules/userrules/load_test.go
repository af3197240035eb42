package userrules

import (
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"coldplane/bundle"
)

const head = "apiVersion: coldplane/v1\nid: ACM001\ntitle: It is wrong\nseverity: high\nwhy: It matters.\nfix: Mend it.\n"

// tree writes files into a new directory.
func tree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func load(t *testing.T, dir string) []*Rule {
	t.Helper()
	rules, errs := Load(dir)
	if len(errs) > 0 {
		t.Fatal(errs)
	}
	return rules
}

func TestMistakes(t *testing.T) {
	const each, sig = head + "forEach: components\n", head + "signature:\n  by: [etcd]\n"
	for text, want := range map[string]string{
		"":                                  "r.yaml: the file is empty",
		"- a\n":                             ":1: expected keys and values",
		head + "---\n" + head:               ":8: more than one YAML document",
		head:                                "needs either signature or forEach",
		head + "foreach: members\n":         `:7: unknown key "foreach"`,
		head + "forEach: pods\n":            `:7: unknown forEach "pods"`,
		head + "title: Again\n":             ":7: title is given twice",
		head + "links: https://a.example\n": ":7: links: expected a list",
		head + "links: ['javascript:a']\n":  ":7: invalid link",
		head + "reason: Gremlins\n":         `:7: unknown reason "Gremlins"`,
		head + "component: toaster\n":       `:7: unknown component "toaster"`,

		strings.Replace(head, "ACM", "PKI", 1):        ":2: id PKI001: PKI is reserved",
		strings.Replace(head, "ACM001", "a1", 1):      `:2: invalid id "a1"`,
		strings.Replace(head, "/v1", "/v2", 1):        `:1: unknown apiVersion "coldplane/v2"`,
		strings.Replace(head, "fix: Mend it.", "", 1): "fix is missing",

		each:                                   "when is missing",
		each + "when: item.name\n":             ":8: when must be true or false",
		each + "when: !item.learner == true\n": ":8: when: YAML takes the leading ! for a tag",
		each + "when: |\n  item.name == 'a' &&\n\n  item.helth == 'up'\n#\n":        ":11: when: undefined field 'helth'",
		each + "when: >\n  item.name == 'a' &&\n  nope &&\n  true\n":                ":10: when: undeclared reference to 'nope'",
		each + "when: item.name == 'a' &&\n  item.version > 3\n":                    ":9: when: found no matching overload",
		each + "when: item.name ==\nkind: risk\n":                                   ":8: when: Syntax error",
		each + "when: item.name.matches('(')\n":                                     ":8: when: invalid matches argument",
		each + "when: true\nmessage: |\n  a\n  ${item.nam}\n":                       ":11: message: undefined field 'nam'",
		each + "when: true\nmessage: a ${item.name\n":                               ":9: message: ${ is not closed",
		head + "forEach: objects\nwhen: true\n":                                     "needs a resource",
		head + "forEach: objects\nresource: po\nwhen: item.metadata.lables == {}\n": ":9: when: undefined field 'lables'",

		each + "when: ! ('a' in item.flags)\n":            ":8: when: YAML takes the leading ! for a tag",
		each + "when:\r\n  ! true\r\n":                    ":8: when: YAML takes the leading ! for a tag",
		each + "when: !has(item.name) && true\n":          ":8: when: YAML takes the leading ! for a tag",
		sig + "  texts: [! long enough]\n":                ":9: texts: YAML takes the leading ! for a tag",
		each + "when: 'a' in item.flags\nkind: risk\n":    ":8: did not find expected key",
		sig + "  texts: [long enough]\n   own: true\n#\n": ":10: did not find expected key",
		sig + "\ttexts: [long enough]\n":                  "a tab used for indentation\nindent with spaces",

		each + "when: |\n  true &&\n  '--v' in item.flags\n":           `:10: when: "--v" is never a key of flags`,
		each + "when: components.all(c, c.flags[?'v=1'].hasValue())\n": `"v=1" is never a key of flags`,
		each + "when: item.version.olderThan('v1.35.x')\n":             `:8: when: olderThan: "v1.35.x" is not a version`,
		each + "when: now - duration('30d') < now\n":                   "invalid duration \"30d\"\nuse hours",
		each + "when: timestamp('2026-06-01') < now\n":                 ":8: when: invalid timestamp",
		each + "when: size(objects['secrests']) > 0\n":                 "did you mean secrets?",
		head + "forEach: objects\nresource: deploymnets\nwhen: true\n": ":8: unknown resource \"deploymnets\"\ndid you mean deployments.apps?",

		sig + "  texts: [short]\n":                                 ":9: a text is too short",
		sig + "  texts: [long enough]\n  pattern: '('\n":           ":10: pattern:",
		sig + "  texts: [long enough]\n  sample: Long Enough\n":    ":10: the signature does not match its sample",
		sig + "  texts: [long enough]\nmessage: a ${b}\n":          `:10: message: the signature has no field "b"`,
		head + "signature:\n  texts: [long enough]\n  by: [etc]\n": `:9: unknown program "etc"`,
		head + "signature:\n":                                      ":7: expected keys and values",
	} {
		rules, errs := Load(tree(t, map[string]string{"r.yaml": text}))
		if len(rules) != 0 || len(errs) != 1 || !strings.Contains(errs[0].Error()+"\n"+errs[0].Hint, want) || errs[0].Hint == "" {
			t.Errorf("%s\ngot %v, want %s", text, errs, want)
		}
	}
}

func TestNoMistakes(t *testing.T) {
	for _, resource := range []string{"deploy", "Deployment", "routes", "releases", "rules.example.com"} {
		load(t, tree(t, map[string]string{"r.yaml": head + "forEach: objects\nresource: " + resource + "\nwhen: |\n  ! ('--v' in item.spec.flags)\nmessage: !!str a"}))
	}
}

func TestDirectories(t *testing.T) {
	const rule = head + "forEach: members\nwhen: item.learner\n"
	for want, files := range map[string]map[string]string{
		"no rule files":              {"rules/sub/a.yaml": rule},
		"is also used by":            {"rules/a.yaml": rule, "rules/b.yml": rule},
		"cases without a rule":       {"rules/a.yaml": rule, "rules/b_test.yaml": "[]"},
		"inside the unpacked bundle": {"rules/a.yaml": rule, "coldplane/MANIFEST.json": "{}"},
	} {
		if _, errs := Load(filepath.Join(tree(t, files), "rules")); len(errs) != 1 || !strings.Contains(errs[0].Msg, want) {
			t.Errorf("got %v, want %s", errs, want)
		}
	}
	dir := tree(t, map[string]string{"a.yaml": rule, ".b.yaml": "?", "README.md": "?"})
	if rules, errs := Load(dir, dir); len(rules) != 1 || errs != nil {
		t.Errorf("a directory given twice: %v, %v", rules, errs)
	}
}

func runCases(t *testing.T, dir string) {
	t.Helper()
	for _, r := range load(t, dir) {
		cases, err := r.Cases()
		if err != nil || len(cases) == 0 {
			t.Fatalf("%s: no cases: %v", r.ID, err)
		}
		for _, c := range cases {
			if diff, err := c.Run(t.Context(), bundle.Options{SpoolDir: t.TempDir()}); diff != nil || err != nil {
				t.Errorf("%s %s: %q, %v", r.ID, c.Name, diff, err)
			}
		}
	}
}

func TestExamples(t *testing.T) { runCases(t, "../../../../../examples/rules") }

// TestManual runs the quick start, and holds that the reference is complete.
func TestManual(t *testing.T) {
	b, err := os.ReadFile("../../../../../docs/reference/custom-rules.md")
	if err != nil {
		t.Fatal(err)
	}
	page := string(b)
	blocks := regexp.MustCompile("(?s)```yaml\n(.*?)```").FindAllStringSubmatch(page, -1)
	runCases(t, tree(t, map[string]string{"a.yaml": blocks[0][1], "a_test.yaml": blocks[1][1]}))
	for _, block := range blocks[2:] {
		load(t, tree(t, map[string]string{"a.yaml": head + block[1]}))
	}
	for typ, all := range fields() {
		_, section, _ := strings.Cut(page, "\n### "+typ+"\n")
		section, _, _ = strings.Cut(section, "\n#")
		for name := range all {
			if !regexp.MustCompile("(?m)^\\|[^|]*`" + name + "`").MatchString(section) {
				t.Errorf("%s.%s is not documented", typ, name)
			}
		}
	}
	for name := range strings.SplitSeq(strings.Join([]string{join(classes()), join(components), join(programNames()), join(forEachValues())}, ", "), ", ") {
		if !strings.Contains(page, "`"+name+"`") {
			t.Errorf("%s is not documented", name)
		}
	}
}
