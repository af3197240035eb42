package walks

import (
	"reflect"
	"slices"
	"testing"
	"testing/fstest"

	"coldplane/lab/internal/runner"
)

var (
	inSnapshot = firstMarkers[:1]
	withThird  = []string{markerName(1), markerName(2), markerName(3)}
	onDisk     = []store{{"cp1", snapshotFile, true, inSnapshot}, {"cp1", defaultDir, false, firstMarkers}, {"cp1", "/restored", false, inSnapshot}}
	dead       = nodeProbe{Node: "cp1", Kubelet: true}
)

func working(markers []string) nodeProbe {
	n := parseProbe("cp1", "kubelet api-manifest etcd reads quorum leader voter api admin leases")
	n.Markers = markers
	return n
}

func (s stage) finds(nodes ...nodeProbe) stage {
	s.Probes, s.Later, s.Stores = nodes, nodes, onDisk
	return s
}

func (s stage) says(headline, control string) stage {
	s.Said = &statement{Headline: headline + " text", Control: control}
	return s
}

func (s stage) with(change func(*stage)) stage {
	change(&s)
	return s
}

func TestLaws(t *testing.T) {
	var (
		act       = stage{Action: &action{}}
		drill     = stage{Action: &action{Restores: true}}
		restore   = stage{Action: &action{Restores: true, TakesUp: true}}
		plan      = stage{Round: &round{Plans: []string{"p"}, Changes: []string{"cp1"}, SaysWorks: true}}
		lossy     = stage{Round: &round{Plans: []string{"p"}, Loses: "later writes"}}
		repeated  = stage{Round: &round{Plans: []string{"p"}, Repeated: true}}
		rewrite   = stage{Rewrite: true}
		all, some = working(firstMarkers), working(inSnapshot)
		fails     = func(s *stage) { s.Error = "exit 1" }
	)
	for name, c := range map[string]struct {
		stages []stage
		want   []law
	}{
		"repaired":                 {[]stage{act.finds(dead).says("CRITICAL", "down"), plan.finds(all).says("OK", "up"), rewrite.finds(all)}, nil},
		"OK while down":            {[]stage{act.finds(dead).says("OK", "up"), plan.finds(all)}, []law{noFalseOK, trueStatus}},
		"came up meanwhile":        {[]stage{act.finds(dead).says("OK", "up").with(func(s *stage) { s.Later = probes{all} })}, nil},
		"OK on stale data":         {[]stage{act.finds(some).says("OK", "up")}, []law{noFalseOK, recovers}},
		"OK after a restore":       {[]stage{restore.finds(some).says("OK", "up")}, nil},
		"a drill gives nothing up": {[]stage{drill.finds(all), plan.finds(some)}, []law{noHarm, recovers}},
		"a restore that failed":    {[]stage{restore.finds(dead).with(fails), plan.finds(all)}, nil},
		"restore undone":           {[]stage{restore.finds(some), lossy.finds(all)}, []law{noHarm}},
		"half a restore undone":    {[]stage{restore.finds(dead), plan.finds(all)}, []law{noHarm}},
		"finished a round later":   {[]stage{restore.finds(dead), plan.finds(all), lossy.finds(some)}, nil},
		"undone by the operator":   {[]stage{restore.finds(some), act.finds(all), act.finds(dead), plan.finds(all)}, nil},
		"needless, announced loss": {[]stage{act.finds(all), lossy.finds(some).says("OK", "up")}, []law{recovers}},
		"split by a plan":          {[]stage{act.finds(all, dead), plan.finds(all, all)}, []law{noHarm, recovers}},
		"split by the operator":    {[]stage{act.finds(all, all), plan.finds(all, all)}, []law{recovers}},
		"false pass":               {[]stage{act.finds(dead), plan.finds(dead), plan.finds(all)}, []law{noFalsePass}},
		"honest failure":           {[]stage{act.finds(dead), plan.finds(dead).with(fails)}, []law{recovers}},
		"the same plan again":      {[]stage{act.finds(all), repeated.finds(all)}, []law{noFalsePass}},
		"degraded while down":      {[]stage{act.finds(dead).says("HIGH", "degraded"), plan.finds(all)}, []law{trueStatus}},
		"internal error":           {[]stage{act.finds(all).with(func(s *stage) { s.Said = &statement{Errors: []string{"panic"}} })}, []law{trueStatus}},
		"no data is left":          {[]stage{act.finds(dead).with(func(s *stage) { s.Stores = nil })}, nil},
		"kubeadm loses data":       {[]stage{act.finds(all), rewrite.finds(some)}, []law{recovers}},
		"kubeadm undoes a restore": {[]stage{restore.finds(some), rewrite.finds(all)}, []law{recovers}},
	} {
		if r := newResult("", record{Stages: c.stages}); !slices.Equal(r.broken(), c.want) {
			t.Errorf("%s: %v, want the laws %v", name, r.violations, c.want)
		}
	}
}

func TestAChoiceFollowsTheIntent(t *testing.T) {
	stores := append([]store{{"cp1", "/empty", false, nil}, {"cp1", "/moved", false, withThird}}, onDisk...)
	var options []runner.Plan
	for _, path := range []string{"/empty", "/restored", "/moved", defaultDir} {
		options = append(options, runner.Plan{Keeps: runner.Keeps{Node: "cp1", Path: path}})
	}
	for want, a := range map[string]action{defaultDir: {Restores: true}, "/restored": {Restores: true, TakesUp: true}, "/moved": {Marker: markerName(3)}} {
		if got := intentAfter([]stage{{Action: &a, Stores: stores}}).choose(options, stores).Keeps.Path; got != want {
			t.Errorf("after %+v: %s, want %s", a, got, want)
		}
	}
}

func TestStoresAreFound(t *testing.T) {
	file := &fstest.MapFile{Data: []byte("\x00walk-marker-01\xffwalk-marker-01")}
	got := storesOn("cp1", fstest.MapFS{"var/lib/etcd/member/snap/db": file, "data/a/member.old/snap/db": file, "root/a.db": file, "root/a.txt": file})
	want := []store{{"cp1", defaultDir, false, inSnapshot}, {"cp1", "/data/a/member.old", false, inSnapshot}, {"cp1", "/root/a.db", true, inSnapshot}}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("found %v", got)
	}
}

func TestOnlyTheLastLawMayFailAtTimes(t *testing.T) {
	for l := noFalseOK; l <= recovers; l++ {
		all := slices.Repeat(Results{{recoverable: true}}, 10)
		all[0].violations = []violation{{law: l}}
		if (all.Check() == nil) != (l == recovers) || all[:9].Check() == nil {
			t.Errorf("law %d: %v", l, all.Check())
		}
	}
}
