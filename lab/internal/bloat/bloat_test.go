package bloat

import (
	"encoding/json"
	"reflect"
	"regexp"
	"testing"

	"coldplane/lab/internal/verdict"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/series"
)

func TestASeedDrawsEveryKind(t *testing.T) {
	c := series.Settings{Seed: 1, Count: 24, Only: regexp.MustCompile("")}
	all, err := plan(c)
	if again, _ := plan(c); err != nil || !reflect.DeepEqual(all, again) {
		t.Fatalf("the same seed drew other trials (%v)", err)
	}
	drawn, clusters := map[string]bool{}, map[cluster.Kind]int{}
	for _, s := range all {
		l := s.Steps[0]
		k, _ := l.kind()
		if o := k.resource.object("a", "b", l.Size); len(o) != l.Size || !json.Valid([]byte(o)) || l.Writer == l.Other {
			t.Errorf("%+v has an object of %d bytes: %.200s", l, len(o), o)
		}
		drawn[l.Kind] = true
		clusters[l.Cluster]++
	}
	if len(drawn) != len(kinds) || clusters[cluster.Three] != 4 {
		t.Errorf("drew %v on %v", drawn, clusters)
	}
}

func TestGrades(t *testing.T) {
	l, truth := Load{Namespace: "ci", Writer: "launcher", Other: "mirror"}, answer{"jobs", "ci", "launcher"}
	for _, c := range []struct {
		answers  []answer
		headline string
		want     verdict.Fit
	}{
		{[]answer{truth}, "Job ci launcher", verdict.Exact},
		{[]answer{truth}, "Job ci", verdict.Vague},
		{[]answer{{"jobs", "ci", ""}}, "Job ci", verdict.Vague},
		{nil, "Job ci launcher", verdict.Vague},
		{[]answer{truth, {"jobs", "ci", "kubelet"}}, "Job ci launcher", verdict.Other},
		{[]answer{truth}, "Job ci mirror", verdict.Other},
	} {
		if got := fitOf(l, kind{resource: jobs}, c.answers, c.headline); got != c.want {
			t.Errorf("%+v: %d", c, got)
		}
	}
}
