package releases

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

// answers are what the real programs of a release said to the lab's survey, by topic.
type answers struct {
	Version
	of map[string][]string
}

func surveyed(t *testing.T) (all []answers) {
	files, _ := filepath.Glob("testdata/programs/*.txt")
	for _, file := range files {
		b, err := os.ReadFile(file)
		v, ok := Parse(filepath.Base(file))
		if err != nil || !ok {
			t.Fatal(file, err)
		}
		a := answers{v, map[string][]string{}}
		for line := range strings.Lines(string(b)) {
			topic, names, _ := strings.Cut(line, ": ")
			a.of[topic] = strings.Fields(names)
		}
		all = append(all, a)
	}
	if len(all) == 0 {
		t.Fatal("no recorded answers")
	}
	return all
}

func TestTablesAgreeWithThePrograms(t *testing.T) {
	for _, a := range surveyed(t) {
		gate := func(holds func(Gate) bool) func(string) bool {
			return func(name string) bool { p, g, _ := FeatureGate(name, a.Minor); return p == Present && holds(g) }
		}
		locked := slices.Concat(a.of["gates locked on"], a.of["gates locked off"])
		agrees := map[string]func(string) bool{
			"gates": func(n string) bool {
				return gate(func(g Gate) bool { return g.Locked == slices.Contains(locked, n) })(n)
			},
			"gates on":          gate(func(g Gate) bool { return g.Default }),
			"gates off":         gate(func(g Gate) bool { return !g.Default }),
			"gates locked on":   gate(func(g Gate) bool { return g.Default }),
			"gates locked off":  gate(func(g Gate) bool { return !g.Default }),
			"unknown gates":     func(n string) bool { p, _, _ := FeatureGate(n, a.Minor); return p != Present },
			"admission plugins": func(n string) bool { p, _ := AdmissionPlugin(n, a.Minor); return p == Present },
			"kubeadm gates":     func(n string) bool { k, _ := KubeadmOf(a.Minor); return slices.Contains(k.Gates, n) },
			"served": func(n string) bool {
				version, kind, _ := strings.Cut(n, ":")
				p, _ := Decodable(version, kind, a.Minor)
				life, ends := APILife(version, kind)
				return p == Present && (!ends || life.Removed > a.Minor)
			},
		}
		for component := range loadFlags().flags {
			has := func(n string) bool { p, _ := Flag(component, n, a.Minor); return p == Present }
			agrees[component+" flags"], agrees[component+" unknown flags"] = has, func(n string) bool { return !has(n) }
		}
		for topic, names := range a.of {
			wrong := slices.DeleteFunc(slices.Clone(names), func(n string) bool { return agrees[topic](n) || slices.Contains(exceptions[a.String()], n) })
			if len(wrong) > 0 {
				t.Errorf("%s, %s: the tables disagree on %v", a.Version, topic, wrong)
			}
		}
	}
}

// exceptions has what changed between a surveyed release and the later patch that the tables are made from,
// and IPv6DualStack, which 1.25 kept for controller managers alone: the table of gates is one for all components.
var exceptions = map[string][]string{
	"1.22.4": {"aggregator-reject-forwarding-redirect"},
	"1.23.6": {"JobTrackingWithFinalizers", "aggregator-reject-forwarding-redirect"},
	"1.24.3": {"aggregator-reject-forwarding-redirect"},
	"1.25.3": {"UnauthenticatedHTTP2DOSMitigation", "IPv6DualStack"},
	"1.30.3": {"APIServingWithRoutine", "OrderedNamespaceDeletion"},
	"1.31.4": {"OrderedNamespaceDeletion"},
}

func TestWhatIsNoLongerServedIsRemoved(t *testing.T) {
	all := slices.DeleteFunc(surveyed(t), func(a answers) bool { return a.Major != 1 })
	for i, a := range all[1:] {
		for _, api := range all[i].of["served"] {
			version, kind, _ := strings.Cut(api, ":")
			if life, ends := APILife(version, kind); !slices.Contains(a.of["served"], api) && (!ends || life.Removed > a.Minor) {
				t.Errorf("%s does not serve %s, but the table has %+v", a.Version, api, life)
			}
		}
		for _, plugin := range all[i].of["admission plugins"] {
			if p, _ := AdmissionPlugin(plugin, a.Minor); (p == Present) != slices.Contains(a.of["admission plugins"], plugin) {
				t.Errorf("%s: the table disagrees on the admission plugin %s", a.Version, plugin)
			}
		}
	}
}

func TestAReplacementOutlivesWhatItReplaces(t *testing.T) {
	for _, old := range loadLives() {
		if next, ends := loadLives()[old.Replacement]; ends && next.Removed <= old.Removed {
			t.Errorf("%+v is replaced by %+v", old, next)
		}
	}
	if life, _ := APILife("autoscaling/v2beta1", "HorizontalPodAutoscaler"); life.Replacement != "autoscaling/v2 HorizontalPodAutoscaler" {
		t.Errorf("the replacement is not that of the newest release: %+v", life)
	}
}
