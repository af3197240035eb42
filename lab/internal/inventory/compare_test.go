package inventory

import (
	"slices"
	"strings"
	"testing"
)

const schedulerFile = manifests + "kube-scheduler.yaml"

// scheduler returns a node with a manifest and a process that have these flags. "-" stands for one that is missing.
func scheduler(manifest, process string) Inventory {
	n := Node{}
	for id, flags := range map[string]string{schedulerFile: manifest, running + "kube-scheduler": process} {
		if flags != "-" {
			n[id] = component("scheduler:1", strings.Fields("kube-scheduler "+flags))
		}
	}
	return Inventory{"cp1": n}
}

func TestCompare(t *testing.T) {
	const file, process = "cp1: " + schedulerFile + ": ", "cp1: running kube-scheduler: "
	healthy := scheduler("--a=1 --b=2", "--a=1 --b=2")
	for name, c := range map[string]struct {
		broken, after Inventory
		want          []string
	}{
		"repaired":                  {scheduler("--a=x --b=2", "-"), healthy, nil},
		"typo repaired":             {scheduler("--aa=1 --b=2", "-"), healthy, nil},
		"the operator's flag stays": {scheduler("--a=x --b=2 --c", "-"), scheduler("--a=1 --b=2 --c", "--c --b=2 --a=1"), nil},
		"still lost":                {scheduler("-", "-"), scheduler("-", "-"), nil},
		"node off":                  {healthy, Inventory{}, nil},
		"flag of a lost manifest":   {scheduler("-", "-"), scheduler("--a=1", "--a=1"), []string{file + "--b: 2 → (none)", process + "--b: 2 → (none)"}},
		"third value":               {scheduler("--a=x --b=2", "-"), scheduler("--a=3 --b=2", "--a=1 --b=2"), []string{file + "--a: x → 3"}},
		"edit put into effect":      {scheduler("--a=x --b=2", "--a=1 --b=2"), scheduler("--a=x --b=2", "--a=x --b=2"), []string{process + "--a: 1 → x"}},
		"file removed":              {healthy, scheduler("-", "--a=1 --b=2"), []string{file + "existence: present → (none)"}},
	} {
		var got []string
		for _, d := range Compare(healthy, c.broken, c.after) {
			got = append(got, d.String())
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", name, got, c.want)
		}
	}
}

func TestCompareSourcesThatTheHealthyNodeLacked(t *testing.T) {
	none, one := scheduler("-", "-"), scheduler("--a=1", "-")
	if got := Compare(none, none, one); len(got) != 1 || got[0].Key != whole {
		t.Errorf("a file that the plan created: %v", got)
	}
	if got := Compare(none, one, scheduler("", "-")); len(got) != 1 || got[0].Key != "--a" {
		t.Errorf("a flag that the plan took from the fault's file: %v", got)
	}
	if got := Compare(none, one, none); got != nil {
		t.Errorf("the fault's file, which the plan removed: %v", got)
	}
}
