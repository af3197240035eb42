package cluster

import (
	"io/fs"
	"math/rand/v2"
	"os/exec"
	"slices"
	"strings"
	"testing"

	"coldplane/lab/internal/programs"
)

func TestDrawnTraitsFit(t *testing.T) {
	random, seen := rand.New(rand.NewPCG(1, 1)), map[Trait]bool{}
	for range 50 {
		for _, kind := range []Kind{One, Service} {
			o := Options{LivedIn: true, Traits: DrawTraits(random, kind, TimeZone)}
			if err := o.Check(kind); err != nil {
				t.Fatal(err)
			}
			for _, trait := range o.Traits {
				seen[trait] = true
			}
		}
	}
	for _, trait := range traits {
		if want := trait != TimeZone; seen[trait] != want {
			t.Errorf("%s drawn: %t, want %t", trait, seen[trait], want)
		}
	}
}

func TestCheckRefuses(t *testing.T) {
	for name, o := range map[string]Options{
		"unknown trait": {LivedIn: true, Traits: []Trait{"selinux"}},
		"not lived in":  {Traits: []Trait{UFW}},
		"two firewalls": {LivedIn: true, Traits: []Trait{UFW, Firewalld}},
		"no etcd image": {LivedIn: true, Traits: []Trait{NoEtcdutl}},
	} {
		if o.Check(Service) == nil {
			t.Errorf("%s: accepted", name)
		}
	}
}

func TestFilesRenderAndScriptsParse(t *testing.T) {
	for _, chosen := range [][]Trait{nil, traits} {
		s := newSettings(&programs.Release{Minor: 34, Images: map[string]string{"etcd": "etcd:3", "pause": "pause:3"}}, Three, Options{LivedIn: true, Traits: chosen})
		scripts := map[string]string{"functions.sh": s.functions()}
		err := fs.WalkDir(files, "files", func(name string, d fs.DirEntry, err error) error {
			if err != nil || d.IsDir() {
				return err
			}
			content, err := s.render(name)
			if strings.HasSuffix(name, ".sh") {
				scripts[name] = content
			}
			return err
		})
		if err != nil {
			t.Fatal(err)
		}
		for name, script := range scripts {
			if out, err := exec.Command("bash", "-n", "-c", script).CombinedOutput(); err != nil || len(out) > 0 {
				t.Errorf("%s: %v: %s", name, err, out)
			}
			if trait, ok := strings.CutPrefix(name, "files/traits/"); ok && !slices.Contains(traits, Trait(strings.TrimSuffix(trait, ".sh"))) {
				t.Errorf("%s is the script of no trait", name)
			}
		}
	}
}
