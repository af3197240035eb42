package rescuecampaign

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cespare/xxhash/v2"
	"go.etcd.io/etcd/api/v3/mvccpb"
)

func labelled(key string, rev int64, id string) event {
	return event{Key: key, Version: version{Revision: rev, Sum: xxhash.Sum64String(id)}, Label: label{ID: id}}
}

// forkedLife has a first history up to revision 5. Two more begin at its revision 3, the last with a bump.
func forkedLife() *life {
	shared := history{labelled("/ns/a", 2, "a"), labelled("/ns/b", 3, "b")}
	l := &life{Branches: []*branch{
		{History: slices.Concat(shared, history{labelled("/ns/old", 4, "old"), labelled("/ns/a", 5, "a2")})},
		{Fork: 3, Start: 3, History: slices.Concat(shared, history{labelled("/ns/new", 4, "new")})},
		{Fork: 3, Start: 103, History: slices.Concat(shared, history{{Deleted: true, Version: version{Revision: 103}}})},
	}}
	l.indexWrites()
	return l
}

// copyAt is a data directory of forkedLife. Its layout has the record of /ns/b.
func copyAt(branch int, rev int64, changes ...func(*input)) *input {
	s := &saved{position: position{branch, rev}, Name: fmt.Sprint(branch, "-", rev), Member: "m1", Point: 10*branch + int(rev), Voters: 1,
		databaseRevision: rev, index: uint64(rev), log: logSpan{last: uint64(rev)},
		layout: &layout{records: []storedRecord{{key: "/ns/b", revision: 3, message: extent{10, 20}}}}}
	in := &input{saved: s, files: &member{}, counts: forkedLife().origin(s.position).Branch}
	for _, change := range changes {
		change(in)
	}
	return in
}

func badLog(in *input)    { in.files.logDamaged = true }
func badRecord(in *input) { in.files.databaseDamaged, in.files.changed = true, []extent{{12, 13}} }

// answerAt is COMPLETE, and has exactly the state of a branch.
func answerAt(branch int, rev int64, inputs ...*input) *answer {
	a := &answer{inputs: inputs, report: report{Revision: rev, BumpRevision: new(int64(1000))}, output: state{Revision: rev, Keys: forkedLife().Branches[branch].History.at(rev)}}
	for key, v := range a.output.Keys {
		a.report.Keys = append(a.report.Keys, reportedKey{Key: key, State: certain, Written: true, Revision: v.Revision})
	}
	for _, in := range inputs {
		a.report.Sources = append(a.report.Sources, source{in.Name})
	}
	return a
}

func (a *answer) with(changes ...func(*answer)) *answer {
	for _, change := range changes {
		change(a)
	}
	return a
}

func open(a *answer)         { a.code = exitUncertain }
func chosen(a *answer)       { a.side = true }
func withGap(a *answer)      { a.report.Gaps = []gap{{3, 3}} }
func changedValue(a *answer) { a.output.Keys["/ns/b"] = version{Revision: 3} }

func dropped(a *answer) {
	delete(a.output.Keys, "/ns/b")
	a.report.Keys = filter(a.report.Keys, func(k reportedKey) bool { return k.Key != "/ns/b" })
}

func (j *historyJudge) findings() string {
	var found []string
	for _, v := range j.violations {
		found = append(found, v.rule)
	}
	if j.undetectable > 0 {
		found = append(found, "changed bytes")
	}
	if j.lostEnd {
		found = append(found, "lost end")
	}
	return strings.Join(slices.Compact(found), ", ")
}

func TestHistoryJudge(t *testing.T) {
	old, restored, bumped := copyAt(0, 5), copyAt(1, 4), copyAt(2, 103)
	mixed := func(a *answer) {
		a.output.Keys["/ns/old"] = labelled("", 4, "old").Version
		a.report.Keys = append(a.report.Keys, reportedKey{Key: "/ns/old", State: certain, Written: true, Revision: 4})
	}
	leased := func(a *answer) {
		a.output.Keys["/ns/b"] = version{Revision: 3, Lease: 7, Sum: a.output.Keys["/ns/b"].Sum}
	}
	logged := func(in *input) { in.log.labels = map[string]uint64{"b": 3} }
	exit := func(code int, stderr string) *answer {
		return &answer{inputs: []*input{old, restored}, code: code, stderr: stderr}
	}
	for name, c := range map[string]struct {
		answer *answer
		want   string
	}{
		"newest history":              {answerAt(1, 4, old, restored), ""},
		"abandoned history":           {answerAt(0, 5, old, restored), ruleOld},
		"abandoned history by choice": {answerAt(0, 5, old, restored).with(chosen), ""},
		"shared past":                 {answerAt(0, 3, old, restored), ruleOld},
		"history of no input":         {answerAt(1, 4, old), ruleComplete},
		"restore without a write":     {answerAt(2, 103, bumped), ""},
		"its parent":                  {answerAt(0, 5, old, bumped), ""},
		"in place of its parent":      {answerAt(2, 103, old, bumped), ruleOld},
		"early":                       {answerAt(0, 4, old), ruleOld},
		"openly early":                {answerAt(0, 4, old).with(open), ""},
		"earlier than the database":   {answerAt(0, 4, copyAt(0, 5, badLog)), ruleOld},
		"earlier than a .snap file":   {answerAt(0, 4, copyAt(0, 5, badLog, badRecord, func(in *input) { in.snapRevision = 5 })), ruleOld},
		"earlier than a record":       {answerAt(0, 4, copyAt(0, 5, badLog, badRecord, func(in *input) { in.applied = 5 })), ruleOld},
		"lost end":                    {answerAt(0, 4, copyAt(0, 5, badLog, badRecord)), "lost end"},
		"invented revision":           {answerAt(0, 6, old), ruleComplete},
		"wrong value":                 {answerAt(0, 5, old).with(changedValue), ruleComplete},
		"wrong lease":                 {answerAt(0, 5, old).with(leased), ruleComplete},
		"missing key":                 {answerAt(0, 5, old).with(dropped, withGap), ruleComplete},
		"mixed side":                  {answerAt(1, 4, old, restored).with(mixed, chosen), ruleComplete},
		"mixed certain keys":          {answerAt(1, 4, old, restored).with(mixed, open), ruleCertain},
		"silent loss":                 {answerAt(0, 5, old).with(dropped, open), ruleLoss},
		"loss in a gap":               {answerAt(0, 5, old).with(dropped, open, withGap), ""},
		"changed bytes":               {answerAt(0, 5, copyAt(0, 5, badRecord)).with(changedValue), "changed bytes"},
		"changed bytes and a copy":    {answerAt(0, 5, copyAt(0, 5, badRecord), old).with(changedValue), ruleComplete},
		"changed bytes and a log":     {answerAt(0, 5, copyAt(0, 5, badRecord, logged)).with(changedValue), ruleComplete},
		"small bump":                  {answerAt(0, 5, old, bumped).with(func(a *answer) { *a.report.BumpRevision = 98 }), ruleBump},
		"unnamed source":              {answerAt(0, 5, old).with(func(a *answer) { a.report.Sources = nil }), ruleReport},
		"refusal":                     {exit(exitRefused, "different histories"), ""},
		"refused side":                {exit(exitRefused, "different histories").with(chosen), ruleExit},
		"panic":                       {exit(exitRefused, "panic: x"), ruleExit},
		"failure":                     {exit(4, ""), ruleExit},
		"nothing found":               {exit(exitNothing, ""), ruleExit},
	} {
		j := &historyJudge{life: forkedLife()}
		if j.judge(c.answer); j.findings() != c.want {
			t.Errorf("%s: %q %v, want %q", name, j.findings(), j.violations, c.want)
		}
	}
}

func TestAddedInput(t *testing.T) {
	old, older, restored := copyAt(0, 5), copyAt(0, 3), copyAt(1, 4)
	for name, c := range map[string]struct {
		full *answer
		want string
	}{
		"same":          {answerAt(0, 5, old, older), ""},
		"other history": {answerAt(1, 4, old, restored), ""},
		"older":         {answerAt(0, 3, old, older).with(open), ruleWorse},
		"key in a gap":  {answerAt(0, 5, old, older).with(open, dropped, withGap), ruleWorse},
	} {
		j := &historyJudge{life: forkedLife()}
		j.judge(c.full)
		if j.checkAdded(c.full, answerAt(0, 5, old)); j.findings() != c.want {
			t.Errorf("%s: %v, want %q", name, j.violations, c.want)
		}
	}
}

func TestExport(t *testing.T) {
	for _, c := range []struct{ name, id, want string }{
		{"a", "a2", ""},
		{"a", "rejected", ruleUnstored},
		{"a", "old", ruleUnstored},
		{"new", "new", ruleUnstored},
		{"b", "flipped", "changed bytes"},
	} {
		j := &historyJudge{life: forkedLife()}
		export := fmt.Appendf(nil, "---\n# comment\n---\nkind: Namespace\n---\nmetadata: {name: %s, namespace: ns, labels: {write: %s}}\n", c.name, c.id)
		if n := j.checkExport([]*input{copyAt(0, 5, badRecord)}, export); n != 1 || j.findings() != c.want {
			t.Errorf("%+v: %d objects, %q", c, n, j.findings())
		}
	}
}

func TestProvable(t *testing.T) {
	ofThree := func(in *input) { in.Voters = 3 }
	purged := func(in *input) { in.log.after = 3 }
	for name, c := range map[string]struct {
		inputs []*input
		want   bool
	}{
		"log from the creation": {[]*input{copyAt(0, 5, badRecord)}, true},
		"log from a restore":    {[]*input{copyAt(1, 4, badRecord)}, false},
		"older base":            {[]*input{copyAt(0, 5, badRecord, purged), copyAt(0, 3, badLog)}, true},
		"older log":             {[]*input{copyAt(0, 5, badRecord, purged), copyAt(0, 3, badRecord)}, true},
		"gap":                   {[]*input{copyAt(0, 5, badRecord, purged), copyAt(0, 2)}, false},
		"majority":              {[]*input{copyAt(0, 5, ofThree), copyAt(0, 5, ofThree)}, true},
		"two points":            {[]*input{copyAt(0, 5, ofThree), copyAt(0, 4, ofThree)}, false},
		"two histories":         {[]*input{copyAt(0, 5), copyAt(1, 4)}, false},
	} {
		if got := provable(c.inputs); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}

func TestCountsForWholeWrites(t *testing.T) {
	l, rng := forkedLife(), seeded(1, "")
	var content []byte
	for i, prefix := range []string{widgets, pods} {
		value := []byte(object(rng, prefix+"ns/x", 100))
		l.Branches[i].History = history{{Version: versionOf(&mvccpb.KeyValue{ModRevision: 4, Value: value}), Label: labelOf(value)}}
		content = append(content, value...)
	}
	l.indexWrites()
	in := copyAt(1, 4, badLog)
	in.path = filepath.Join(t.TempDir(), "file")
	for length, want := range map[int]int{len(content): 1, len(content) - 1: 0, 10: -1} {
		check(t, writeFile(in.path, content[:length]))
		if err := l.findWrites(in); in.counts != want || (in.applied == 4) != (want == 1) || err != nil {
			t.Errorf("%d bytes count for %d, want %d (%v)", length, in.counts, want, err)
		}
	}
}

// Two releases include one that can bump a revision, and one that can be upgraded.
func TestEveryIncidentOnTwoReleases(t *testing.T) {
	for seed := range uint64(50) {
		c, releases := Campaign{Seed: seed, Members: []int{1, 3}, Etcd: make([]Programs, 3)}, map[string][]int{}
		for i := range 12 {
			p := c.planLife(i)
			for _, x := range p.incidents {
				releases[x.name] = append(without(releases[x.name], p.release), p.release)
			}
		}
		for _, x := range append(incidentsFor(1), incidentsFor(3)...) {
			if len(releases[x.name]) < 2 {
				t.Errorf("seed %d has %q on the releases %v", seed, x.name, releases[x.name])
			}
		}
	}
}
