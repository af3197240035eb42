package walks

import (
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"coldplane/lab/internal/cluster"
)

func TestAWalkDependsOnItsSeedAndNumberAlone(t *testing.T) {
	if !reflect.DeepEqual(draw(7, 12), draw(7, 40)[:12]) || reflect.DeepEqual(draw(7, 12), draw(8, 12)) {
		t.Error("a replay would take another walk")
	}
}

func TestWalksAreValidAndHaveEveryMove(t *testing.T) {
	drawn, scripts, three := map[string]bool{}, []string{actionFunctions, probeFunctions}, 0
	for _, w := range draw(7, 1000) {
		if w.kind == cluster.Three {
			three++
		}
		if len(w.actions) < fewestActions || len(w.actions) > mostActions {
			t.Errorf("%s has %d actions", w, len(w.actions))
		}
		var off []string
		for _, a := range w.actions {
			drawn[a.Name], scripts = true, append(scripts, a.Run)
			if slices.Contains(off, a.Node) || among(a.Off, off) != nil || without(a.On, slices.Concat(off, a.Off)) != nil {
				t.Errorf("%s: %s while %v are off", w, a.Name, off)
			}
			off = without(append(off, a.Off...), a.On)
		}
	}
	if three != 200 || len(drawn) != len(moves) {
		t.Errorf("%d walks have three nodes, and %d of %d moves were drawn", three, len(drawn), len(moves))
	}
	for _, p := range slices.Concat(oneNodeProcedures, threeNodeProcedures) {
		for name := range strings.FieldsSeq(strings.ReplaceAll(p.steps, "|", " ")) {
			if !drawn[name] {
				t.Errorf("%s is no move", name)
			}
		}
	}
	bash := exec.Command("bash", "-n")
	bash.Stdin = strings.NewReader(strings.Join(scripts, "\n"))
	if out, err := bash.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

func TestWhichActionTakesARestoreUp(t *testing.T) {
	for names, want := range map[string]int{
		"restore restart":                 -1,
		"restore copy-dir edit-host-path": -1,
		"restore edit-host-path":          1,
		"manifests-out restore":           1,
		"set-dir-aside restore-bare":      1,
	} {
		w, err := compose(1, false, strings.Fields(names))
		if got := slices.IndexFunc(w.actions, func(a action) bool { return a.TakesUp }); err != nil || got != want {
			t.Errorf("%s: action %d, want %d (%v)", names, got, want, err)
		}
	}
	if _, err := compose(1, false, []string{"manifests-back"}); err == nil {
		t.Error("manifests came back that were never away")
	}
}
