package e2e

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

// A layer is a set of directory trees. Its packages import each other and the layers before it.
type layer struct {
	name  string
	trees []string
}

// layers are the picture in docs/architecture.md, from the bottom.
var layers = []layer{
	{"text", []string{"internal/text"}},
	{"decoders", []string{"bundle/decode", "bundle/hostfacts"}},
	{"bundle", []string{"bundle"}},
	{"evidence", []string{"internal/evidence"}},
	{"report", []string{"report", "internal/metrics", "internal/shellword"}},
	{"vocabulary", []string{"internal/model/component", "internal/model/reason"}},
	{"facts", []string{"analyze", "internal/model", "internal/diagnosis/observe", "internal/diagnosis/state"}},
	{"advice", []string{"internal/advice", "internal/model/blame", "internal/model/need", "internal/model/outcome"}},
	{"rules", []string{"rules", "internal/diagnosis"}},
	{"collector", []string{"collect"}},
	{"commands", []string{"cmd"}},
	{"tools", []string{"internal/tools"}},
}

// ceilings name the highest other layer that a layer may import, where that is not the one before it.
var ceilings = map[string]string{"collector": "evidence"}

func named(name string) int {
	return slices.IndexFunc(layers, func(l layer) bool { return l.name == name })
}

// layerOf returns the index of the layer with the narrowest tree that holds a package, or -1.
func layerOf(pkg string) (index int) {
	index, narrowest := -1, ""
	for i, l := range layers {
		for _, tree := range l.trees {
			if strings.HasPrefix(pkg+"/", "coldplane/"+tree+"/") && len(tree) > len(narrowest) {
				index, narrowest = i, tree
			}
		}
	}
	return index
}

func mayImport(from, to int) bool {
	if ceiling, ok := ceilings[layers[from].name]; ok {
		return to == from || to <= named(ceiling)
	}
	return to <= from
}

type listed struct {
	ImportPath string
	Imports    []string
	Deps       []string
}

func list(t *testing.T, args ...string) []listed {
	t.Helper()
	out, err := exec.Command("go", append([]string{"list", "-json=ImportPath,Imports,Deps"}, args...)...).Output()
	if err != nil {
		t.Fatalf("go list: %v", err)
	}
	var ps []listed
	dec := json.NewDecoder(strings.NewReader(string(out)))
	for {
		var p listed
		if err := dec.Decode(&p); errors.Is(err, io.EOF) {
			return ps
		} else if err != nil {
			t.Fatal(err)
		}
		ps = append(ps, p)
	}
}

func TestImportDirection(t *testing.T) {
	linked := list(t, "coldplane/cmd/coldplane")[0].Deps
	if slices.Contains(linked, "testing") {
		t.Error("the program links a helper for tests")
	}
	for _, p := range list(t, "coldplane/...") {
		from := layerOf(p.ImportPath)
		if from < 0 {
			t.Errorf("%s is in no layer: docs/architecture.md says where it belongs", p.ImportPath)
			continue
		}
		if strings.HasSuffix(p.ImportPath, "test") && !slices.Contains(linked, p.ImportPath) {
			continue // a helper for tests, such as storetest, may import anything
		}
		for _, imp := range p.Imports {
			to := layerOf(imp)
			if to < 0 || !strings.HasPrefix(imp, "coldplane/") {
				continue
			}
			if !mayImport(from, to) {
				t.Errorf("%s (%s) imports %s (%s)", p.ImportPath, layers[from].name, imp, layers[to].name)
			}
			if from == named("decoders") && to != from && imp != "coldplane/internal/text/lazyregexp" {
				t.Errorf("%s imports %s: decoders import only each other and lazyregexp", p.ImportPath, imp)
			}
		}
	}
}

// The collector runs as root on a sick node: it must carry neither the etcd
// server nor the rules.
func TestCollectorStaysSmall(t *testing.T) {
	ps := list(t, "coldplane/collect/...")
	if len(ps) == 0 {
		t.Fatal("no packages")
	}
	for _, p := range ps {
		for _, d := range p.Deps {
			if strings.HasPrefix(d, "go.etcd.io/etcd/server/") || strings.HasPrefix(d, "coldplane/rules") || strings.HasPrefix(d, "coldplane/analyze") {
				t.Errorf("%s links %s", p.ImportPath, d)
			}
		}
	}
}
