package main

import (
	"encoding/json"
	"errors"
	"io"
	"os/exec"
	"strings"
	"testing"
)

// layers give every package of ours a height; imports go only downwards or
// stay within a package's own tree.
var layers = []struct {
	prefix string
	height int
}{
	{"coldplane/internal/text/lazyregexp", -2}, {"coldplane/internal/text/msg", -1}, {"coldplane/internal/evidence/distro", -1}, {"coldplane/bundle/decode", 0}, {"coldplane/bundle/hostfacts", 0}, {"coldplane/internal/evidence/kine", 0}, {"coldplane/bundle", 1}, {"coldplane/report", 2},
	{"coldplane/internal/model/component", 3}, {"coldplane/internal/model/reason", 3}, {"coldplane/internal/evidence/layout", 3},
	{"coldplane/cmd/coldplane/internal/kubeadmconfig/kubeadmedit", 3}, {"coldplane/cmd/coldplane/internal/timeline", 3}, {"coldplane/internal/advice/shell", 4}, {"coldplane/internal/advice/look", 5}, {"coldplane/internal/advice/recovery", 6},
	{"coldplane/collect", 4}, {"coldplane/analyze", 4}, {"coldplane/internal/model/blame", 6},
	{"coldplane/cmd/coldplane/internal/get/kubetable", 0}, {"coldplane/cmd/coldplane/internal/inspect/nested", 2}, {"coldplane/internal/evidence/auditlog", 2}, {"coldplane/cmd/coldplane/internal/plaintext", 3}, {"coldplane/cmd/coldplane/internal/audit/auditview", 6}, {"coldplane/cmd/coldplane/internal/etcd/etcdview", 6}, {"coldplane/cmd/coldplane/internal/diff/statediff", 6}, {"coldplane/internal/model/dbcheck", 7}, {"coldplane/cmd/coldplane/internal/kubeadmconfig", 6},
	{"coldplane/cmd/coldplane/internal/get/resources", 5}, {"coldplane/cmd/coldplane/internal/serve/apiserver", 6}, {"coldplane/cmd/coldplane/internal/get/kubeget", 6},
	{"coldplane/internal/evidence/helm", 2},
	{"coldplane/cmd/coldplane/internal/fleet", 7}, {"coldplane/cmd/coldplane/internal/fleet/fleetreport", 8}, {"coldplane/internal/text/htmlpage", 1},
	{"coldplane/internal/evidence/kine/kinetest", 5}, {"coldplane/rules", 7}, {"coldplane/cmd", 9}, {"coldplane/internal", 10},
}

func height(pkg string) (h int, tree string) {
	best := ""
	if pkg == "coldplane/internal/model/health" || pkg == "coldplane/internal/model/activity" || pkg == "coldplane/internal/model/kinedb" || pkg == "coldplane/internal/model/audittrail" { // a fact that is not offered to other programs
		pkg = "coldplane/analyze"
	}
	if pkg == "coldplane/cmd/coldplane/internal/rules/userrules" {
		pkg = "coldplane/rules"
	}
	for _, l := range layers {
		if (pkg == l.prefix || strings.HasPrefix(pkg, l.prefix+"/")) && len(l.prefix) > len(best) {
			best, h = l.prefix, l.height
		}
	}
	return h, best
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
		t.Skipf("the go command cannot list packages here: %v", err)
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
	for _, p := range list(t, "coldplane/...") {
		h, tree := height(p.ImportPath)
		if tree == "" {
			t.Errorf("%s is in no layer: add it to the design and to this test", p.ImportPath)
			continue
		}
		for _, imp := range p.Imports {
			if !strings.HasPrefix(imp, "coldplane/") {
				continue
			}
			ih, itree := height(imp)
			if ih > h || ih == h && itree != tree {
				t.Errorf("%s imports %s: against the direction", p.ImportPath, imp)
			}
		}
		if tree == "coldplane/bundle/decode" {
			for _, imp := range p.Imports {
				if _, tree := height(imp); strings.HasPrefix(imp, "coldplane/") && tree != "coldplane/bundle/decode" && tree != "coldplane/internal/text/lazyregexp" {
					t.Errorf("%s imports %s: decoders import nothing of ours", p.ImportPath, imp)
				}
			}
		}
	}
}

// The collector runs as root on a sick node: it must carry neither the etcd
// server nor the rules.
func TestCollectorStaysSmall(t *testing.T) {
	ps := list(t, "coldplane/collect/...")
	if len(ps) == 0 {
		t.Skip("there is no collector yet")
	}
	for _, p := range ps {
		for _, d := range p.Deps {
			if strings.HasPrefix(d, "go.etcd.io/etcd/server/") || strings.HasPrefix(d, "coldplane/rules") || strings.HasPrefix(d, "coldplane/analyze") {
				t.Errorf("%s links %s", p.ImportPath, d)
			}
		}
	}
}
