package e2e

import (
	"io/fs"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"coldplane/bundle"
	"coldplane/internal/tools/testenv"
	"coldplane/report"
	"coldplane/rules"
)

// No rule or fact panics on the root of any distribution, whatever files it lacks and whenever it is analyzed.
func TestNoCheckCrashes(t *testing.T) { distributionsNeverCrash(t, 1, 8) }

func TestSlowNoCheckCrashes(t *testing.T) {
	distributionsNeverCrash(t, 2, 60)
	t.Run("corpus", func(t *testing.T) { archivesNeverCrash(t, filepath.Join(corpusDir, "*", "cp1.tar.zst")) })
	for _, dir := range []string{"foreign", "threads"} { // with Talos, OpenShift and other tools' bundles
		t.Run(dir, func(t *testing.T) { archivesNeverCrash(t, filepath.Join(testenv.Shared(t, dir), "*.tar.zst")) })
	}
}

func distributionsNeverCrash(t *testing.T, seed uint64, rounds int) {
	for _, c := range fakeDistributions {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			neverCrashes(t, newFakeNode(t, c.db, "", c.build).write("version 3.5"), seed, rounds)
		})
	}
}

func archivesNeverCrash(t *testing.T, pattern string) {
	archives, err := filepath.Glob(pattern)
	if err != nil || len(archives) == 0 {
		t.Fatalf("%s matches no file (%v)", pattern, err)
	}
	for i, archive := range archives {
		t.Run(filepath.Base(filepath.Dir(archive))+"-"+strings.TrimSuffix(filepath.Base(archive), ".tar.zst"), func(t *testing.T) {
			t.Parallel()
			dir := t.TempDir()
			unpack(t, archive, dir)
			neverCrashes(t, dir, uint64(i), len(referenceYears))
		})
	}
}

// referenceYears move the reference time to before the certificates were issued, and to after
// the leaves and then the CAs have expired. 0 leaves it to the input.
var referenceYears = []int{0, -3, 2, 12}

func neverCrashes(t *testing.T, root string, seed uint64, rounds int) {
	random := rand.New(rand.NewPCG(seed, 0))
	for round := range rounds {
		share := []float64{0, 0.05, 0.2, 0.5}[(round+round/len(referenceYears))%4]
		dir, removed := withoutSomeFiles(t, root, share, random)
		set, err := bundle.Open(t.Context(), []string{dir}, bundle.Options{SpoolDir: t.TempDir()})
		if err != nil && share == 0 {
			t.Fatal(err)
		} else if err != nil {
			continue // too little is left to recognize it
		}
		var o rules.Options
		o.Now, o.Target = fakeNow, []string{"", "v1.35"}[random.IntN(2)]
		if years := referenceYears[round%len(referenceYears)]; years != 0 {
			o.AsOf = fakeNow.AddDate(years, 0, 0)
		}
		fail := func(what string) {
			t.Errorf("seed %d, round %d, as of %s, target %q, without %q:\n%s", seed, round, o.AsOf.Format(time.DateOnly), o.Target, removed, what)
		}
		o.Defect = func(what string, stack []byte) { fail(what + "\n" + string(stack)) }
		r, err := rules.Evaluate(t.Context(), set, o)
		set.Close()
		if err != nil {
			t.Fatal(err)
		}
		for _, x := range r.Results {
			if x.Outcome == report.Errored {
				fail(x.Rule + ": " + x.Detail)
			}
		}
	}
}

// withoutSomeFiles links the files of root into a new directory. It leaves out a share of the
// files, and a quarter of that share of the directories.
func withoutSomeFiles(t *testing.T, root string, share float64, random *rand.Rand) (dir string, removed []string) {
	t.Helper()
	dir = filepath.Join(t.TempDir(), "cp1")
	err := filepath.WalkDir(root, func(path string, d fs.DirEntry, err error) error {
		name := strings.TrimPrefix(path, root)
		switch {
		case err != nil:
			return err
		case d.IsDir() && name != "" && random.Float64() < share/4:
			removed = append(removed, name)
			return filepath.SkipDir
		case d.IsDir():
			return os.Mkdir(dir+name, 0o755)
		case random.Float64() < share:
			removed = append(removed, name)
			return nil
		}
		return os.Link(path, dir+name) // of a symbolic link, the link itself
	})
	if err != nil {
		t.Fatal(err)
	}
	return dir, removed
}
