package procedures

import (
	"fmt"
	"os/exec"
	"reflect"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/outcomes"
)

func mustLoad(t *testing.T, heldOut bool) []*Procedure {
	t.Helper()
	all, err := load(heldOut)
	if err != nil {
		t.Fatal(err)
	}
	return all
}

// Failures give a procedure's number, so that they tell nothing of one that is held out.
func TestProceduresAreValid(t *testing.T) {
	for i, p := range mustLoad(t, true) {
		if !strings.HasPrefix(p.Source, "https://") || len(p.Clusters) == 0 || len(p.Steps) < 3 {
			t.Errorf("procedure %d lacks a source, a cluster or steps", i)
		}
		for j, s := range p.Steps {
			if s.Name == "" || p.index(s.Name) != j {
				t.Errorf("step %d of procedure %d has no name of its own", j, i)
			}
		}
		script := functions + p.Functions
		for _, kind := range p.Clusters {
			for _, a := range acts(slices.Concat(p.Prepare, p.Steps), kind, mistake{Kind: none}) {
				if script += a.run + "\n"; a.node != cluster.Worker && !slices.Contains(kind.Nodes(), a.node) {
					t.Errorf("procedure %d has a step for no node", i)
				}
			}
			for _, mistakes := range p.mistakes(kind) {
				for _, m := range mistakes {
					if answers := p.answers(m); len(answers) == 0 || slices.ContainsFunc(answers, unusable) {
						t.Errorf("step %d of procedure %d has no usable answer for %s", p.index(m.Step), i, m.Kind)
					}
				}
			}
		}
		if exec.Command("bash", "-nc", script).Run() != nil {
			t.Errorf("procedure %d is not valid shell", i)
		}
	}
}

func unusable(a outcomes.Answer) bool {
	return len(a.Thing) == 0 || slices.ContainsFunc(append([]string{a.How}, a.Thing...), func(pattern string) bool {
		re, err := regexp.Compile(pattern)
		return err != nil || re.MatchString("")
	})
}

func TestAThirdIsHeldOut(t *testing.T) {
	heldOut := func(p *Procedure) bool { return p.heldOut }
	all := withAThirdHeldOut(mustLoad(t, true), 7)
	if open := slices.DeleteFunc(slices.Clone(all), heldOut); len(all) < 12 || 3*len(open) != 2*len(all) || slices.ContainsFunc(mustLoad(t, false), heldOut) {
		t.Errorf("%d of %d procedures are open", len(open), len(all))
	}
}

func TestPlanDrawsEveryProcedureEquallyOften(t *testing.T) {
	open := mustLoad(t, false)
	draw := func(seed uint64) any { return plan(open, seed, 20, time.Minute) }
	if !reflect.DeepEqual(draw(7), draw(7)) || reflect.DeepEqual(draw(7), draw(8)) {
		t.Fatal("the plan does not depend on the seed alone")
	}
	drawn, kinds := map[string]int{}, map[string]bool{}
	for _, s := range plan(open, 7, 10*len(open), time.Minute) {
		drawn[s.Steps[0].Name]++
		kinds[s.Steps[0].mistake.Kind] = true
	}
	if len(kinds) != 6 || slices.ContainsFunc(open, func(p *Procedure) bool { return drawn[p.Name] != 10 }) {
		t.Errorf("drew %v with %v", drawn, kinds)
	}
}

func TestMistakes(t *testing.T) {
	answer := func(how string) []outcomes.Answer { return []outcomes.Answer{{How: how}} }
	p := Procedure{Answers: answer("p"), Steps: []Step{
		{Name: "a", Node: "cp1", Elsewhere: &Slip{Node: "w1", Answers: answer("elsewhere")}},
		{Name: "b", Node: "every", Answers: answer("b"), Foreign: &Slip{Node: "w1", Answers: answer("foreign")}},
		{Name: "c", Node: "w1", Answers: answer("c")},
	}}
	for _, c := range []struct {
		mistake
		acts, answers string
	}{
		{mistake{Kind: none}, "a@cp1 b@cp1 b@w1 c@w1", ""},
		{mistake{skip, "b", ""}, "a@cp1 c@w1?", "b"},
		{mistake{skip, "a", ""}, "b@cp1? b@w1? c@w1?", "p"},
		{mistake{stop, "b", ""}, "a@cp1", "p b c"},
		{mistake{swap, "b", ""}, "a@cp1 c@w1? b@cp1? b@w1?", "b c"},
		{mistake{wrongNode, "a", "w1"}, "a@w1? b@cp1? b@w1? c@w1?", "elsewhere p"},
		{mistake{oneNode, "b", "cp1"}, "a@cp1 b@cp1? c@w1?", "b"},
		{mistake{foreignFile, "b", "w1"}, "a@cp1 b@cp1 b@w1 b@cp1 b@w1 c@w1?", "foreign"},
	} {
		var done, right []string
		for _, a := range acts(p.Steps, cluster.One, c.mistake) {
			done = append(done, fmt.Sprint(a.step, "@", a.node, map[bool]string{true: "?"}[a.astray]))
		}
		for _, a := range p.answers(c.mistake) {
			right = append(right, a.How)
		}
		if strings.Join(done, " ") != c.acts || strings.Join(right, " ") != c.answers {
			t.Errorf("%s does %v with the answers %v", c.mistake, done, right)
		}
	}
}
