package drift_test

import (
	"os"
	"path/filepath"
	"testing"

	"coldplane/analyze"
	"coldplane/analyze/analyzetest"
	"coldplane/analyze/drift"
	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
)

// TestOracle: a node with the manifests that kubeadm wrote for a configuration
// shows no hand edit, for every version and configuration of the oracle.
func TestOracle(t *testing.T) {
	dirs, err := filepath.Glob("../kubeadm/render/testdata/oracle/*/*")
	if err != nil {
		t.Fatal(err)
	}
	minors := map[int]bool{}
	for _, d := range dirs {
		files := map[string][]byte{}
		names, err := filepath.Glob(filepath.Join(d, "*.yaml"))
		if err != nil {
			t.Fatal(err)
		}
		for _, f := range names {
			b, err := os.ReadFile(f)
			if err != nil {
				t.Fatal(err)
			}
			at := filepath.Base(f)
			if at != "kubeadm-config.yaml" {
				at = "etc/kubernetes/manifests/" + at
			}
			files[at] = b
		}
		files["etc/kubernetes/kubelet.conf"] = []byte("users: [{name: \"system:node:cp1\", user: {}}]\nclusters: []\n")
		set, err := bundle.Open(t.Context(), []string{analyzetest.Write(t, files)}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range set.Nodes {
			x, err := drift.OnNode.Get(analyze.New(t.Context(), set, analyze.Options{}).Ctx(n))
			if err != nil {
				t.Fatalf("%s: %v", d, err)
			}
			if len(x.Components) != len(names)-1 || len(x.Unknown) > 0 {
				t.Errorf("%s: %d components of %d files, unknown %v", d, len(x.Components), len(names)-1, x.Unknown)
			}
			for _, c := range x.Components {
				minors[c.Minor] = true
				for _, ch := range c.Edits {
					t.Errorf("%s %s: %s", d, c.Name, ch.Text())
				}
			}
		}
		set.Close()
	}
	if len(minors) < 6 {
		t.Errorf("minors %v", minors)
	}
}

// Manifests that kubeadm wrote in the lab show no hand edit.
func TestUntouched(t *testing.T) {
	untouchedMinors(t, "../../testdata/corpus/untouched-one", "../../testdata/corpus/untouched-three")
}

// Neither do those of kubeadm 1.30, 1.35 and 1.37.
func TestSlowUntouchedReleases(t *testing.T) {
	var inputs []string
	for _, name := range []string{"tree-v130", "tree-v135", "tree-single", "tree-ha-merged", "tree-ext-cp1", "tree-pki-ecdsa"} {
		inputs = append(inputs, testenv.Shared(t, "real/"+name+".tar.zst"))
	}
	if minors := untouchedMinors(t, inputs...); len(minors) < 3 {
		t.Errorf("minors %v", minors)
	}
}

// untouchedMinors fails for each hand edit in the inputs, and returns the versions that it compared.
func untouchedMinors(t *testing.T, inputs ...string) map[int]bool {
	minors := map[int]bool{}
	for _, name := range inputs {
		set, err := bundle.Open(t.Context(), []string{name}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil {
			t.Fatal(err)
		}
		e := analyze.New(t.Context(), set, analyze.Options{})
		for _, n := range set.Nodes {
			d, err := drift.OnNode.Get(e.Ctx(n))
			if err != nil {
				t.Errorf("%s %s: %v", name, n.Name, err)
				continue
			}
			if len(d.Components) < 3 || len(d.Unknown) > 0 {
				t.Errorf("%s %s: %d components compared, unknown %v", name, n.Name, len(d.Components), d.Unknown)
			}
			for _, c := range d.Components {
				minors[c.Minor] = true
				for _, ch := range c.Edits {
					t.Errorf("%s %s %s: %s", name, n.Name, c.Name, ch.Text())
				}
			}
		}
		set.Close()
	}
	return minors
}
