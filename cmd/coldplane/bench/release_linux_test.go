package bench

import (
	"crypto/sha256"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"

	"coldplane/cmd/coldplane/internal/clitest"
)

// lastRelease is the commit that every benchmark of whole commands is compared with.
const lastRelease = "181e68c040188ab847eded69f26b9f0f6ab1ebac"

// A contender is one build of coldplane in a benchmark.
type contender struct{ name, bin string }

// contenders returns the working tree's program, and that of the last release if the clone has its commit.
func contenders(t *testing.B) []contender {
	current := contender{"coldplane", freshCopy(t, clitest.Program(t))}
	if exec.Command("git", "cat-file", "-e", lastRelease+"^{commit}").Run() != nil {
		t.Logf("release %.8s is left out, because this clone does not have its commit", lastRelease)
		return []contender{current}
	}
	return []contender{current, {lastRelease[:8], freshCopy(t, buildRelease(t))}}
}

// buildRelease builds the last release as the working tree is built. The program stays in the
// user's cache directory, one for each Go version and set of build flags.
func buildRelease(t *testing.B) string {
	cache, err := os.UserCacheDir()
	if err != nil {
		cache = t.TempDir()
	}
	build := sha256.Sum256([]byte(runtime.Version() + os.Getenv("GOFLAGS")))
	bin := filepath.Join(cache, "coldplane-benchmarks", fmt.Sprintf("%.8s-%x", lastRelease, build[:4]), "coldplane")
	if _, err := os.Stat(bin); err == nil {
		return bin
	}
	const script = `git -C ../../.. archive "$0" | tar -x -C "$1" && CGO_ENABLED=0 go build -C "$1" -buildvcs=false -ldflags "-s -w" -o "$2.$$" ./cmd/coldplane && mv "$2.$$" "$2"`
	if out, err := exec.Command("sh", "-c", script, lastRelease, t.TempDir(), bin).CombinedOutput(); err != nil {
		t.Fatalf("cannot build release %.8s: %v: %s", lastRelease, err, out)
	}
	return bin
}

// withRelease puts after each peer that runs coldplane the same command with the last release.
func withRelease(t *testing.B, peers []*peer) (out []*peer) {
	all := contenders(t)
	for _, p := range peers {
		out = append(out, p)
		i := slices.Index(p.args, clitest.Program(t))
		if i < 0 {
			continue
		}
		if p.args[i] = all[0].bin; len(all) > 1 && strings.HasPrefix(p.name, all[0].name) {
			out = append(out, &peer{name: "the same with " + all[1].name, before: p.before, args: slices.Replace(slices.Clone(p.args), i, i+1, all[1].bin)})
		}
	}
	return out
}

// freshCopy writes a program again. How many of its pages count as resident depends on how they came into the page cache.
func freshCopy(t *testing.B, bin string) string {
	name := filepath.Join(t.TempDir(), "coldplane")
	if err := os.WriteFile(name, clitest.ReadFile(t, bin), 0o700); err != nil {
		t.Fatal(err)
	}
	return name
}
