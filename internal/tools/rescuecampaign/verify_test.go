package rescuecampaign

import (
	"path/filepath"
	"testing"

	"coldplane/analyze/etcdstore/storetest"
)

func TestJudgeOfRestoredFiles(t *testing.T) {
	file := func(spec string) string {
		path := filepath.Join(t.TempDir(), "db")
		check(t, storetest.Write(path, spec))
		return path
	}
	const spec = "put a value=one\nput b value=two"
	m := &member{undamaged: file(spec), databaseDamaged: true}
	truth, _, err := readDatabase(m.undamaged)
	check(t, err)
	tr := &trial{recording: &recording{History: history{{Key: "a", Version: truth.Keys["a"]}, {Key: "b", Version: truth.Keys["b"]}}}}
	for restored, want := range map[string]fileCount{
		spec:                                {exact: 1},
		"put a value=one":                   {exact: 1}, // at an earlier revision
		"put a value=onf\nput b value=two":  {unrevealable: 1},
		"put a value=once\nput b value=two": {wrong: 1},
		"put b value=two rev=3":             {wrong: 1},
	} {
		v := &verdict{}
		if tr.judgeRestored(v, file(restored), m); v.verified != want || len(v.violations) != want.wrong {
			t.Errorf("%q: %+v, %v", restored, v.verified, v.violations)
		}
	}
}
