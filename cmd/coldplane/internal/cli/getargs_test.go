package cli

import (
	"slices"
	"strings"
	"testing"

	"coldplane/bundle/bundletest"
)

func TestSplitGetArgs(t *testing.T) {
	dir := t.TempDir()
	bundletest.Write(t, dir, map[string]string{"cp1/a": "", "a.db": "", "deploy/web": "", "b/cp1.tar.zst": ""})
	t.Chdir(dir)
	for _, line := range []string{"node cp1 | cp1", "pods | cp1/ a.db cp1", "cm my.db | a.db", "po/a deploy/web | b/cp1.tar.zst a.db", "pods | typo.tar.zst b/typo a.db"} {
		targets, inputs := splitGetArgs(strings.Fields(strings.Replace(line, "|", "", 1)))
		if got := strings.Join(slices.Concat(targets, []string{"|"}, inputs), " "); got != line {
			t.Errorf("%s, want %s", got, line)
		}
	}
}

func TestHabitOrderOfArguments(t *testing.T) {
	t.Chdir(t.TempDir())
	bundletest.Write(t, ".", map[string]string{"cp1/a": "", "cp2/a": "", "a.db": "", "b.db": "", "pods/a": "", "widgets/a": "", "nodes/cp1/a": ""})
	for line, want := range map[string][2]string{ // of get, and of undelete if that differs
		"a.db svc":              {"svc | a.db"},
		"cp1 cp2 svc,cm web":    {"svc,cm web | cp1 cp2"},
		"cp1 gadgets":           {"gadgets | cp1"},
		"nodes/cp1 svc":         {"svc | nodes/cp1"},
		"a.db node cp1":         {"node cp1 | a.db"},
		"a.db cm my.db":         {"cm my.db | a.db"},
		"a.db cm b.db":          {"cm | a.db b.db"},
		"typo.db svc":           {"svc | typo.db"},
		"a.db pods":             {"pods | a.db", "| a.db pods"},
		"tables.acme.db t a.db": {"tables.acme.db t | a.db"},
		"pods a.db":             {"pods | a.db"},
		"pods svc":              {"pods | svc"},
		"cp1 typo.db":           {"cp1 | typo.db", "| cp1 typo.db"},
		"widgets web cp1":       {"widgets web | cp1"},
		"widgets a.db mistyp":   {"widgets | a.db mistyp", "| widgets a.db mistyp"},
	} {
		if want[1] == "" {
			want[1] = want[0]
		}
		for i, split := range []func([]string) ([]string, []string){splitGetArgs, splitUndeleteArgs} {
			targets, inputs := split(strings.Fields(line))
			if got := strings.Join(slices.Concat(targets, []string{"|"}, inputs), " "); got != want[i] {
				t.Errorf("%s %s: %s, want %s", []string{"get", "undelete"}[i], line, got, want[i])
			}
		}
	}
}
