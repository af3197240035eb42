// Package clitest builds and drives the program for the tests in cmd/coldplane/e2e and the benchmarks in cmd/coldplane/bench.
package clitest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"coldplane/internal/tools/testenv"
)

var built struct {
	once sync.Once
	dir  string
	err  error
}

// Main runs the tests, and removes the program that they have built.
func Main(m *testing.M) {
	code := m.Run()
	if built.dir != "" {
		_ = os.RemoveAll(built.dir) // scratch
	}
	os.Exit(code)
}

// Program builds the binary, once for all tests.
func Program(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		t.Skip("builds and runs the program")
	}
	built.once.Do(func() {
		if built.dir, built.err = os.MkdirTemp("", "coldplane-test-"); built.err != nil {
			return
		}
		if out, err := Build(built.dir); err != nil {
			built.err = fmt.Errorf("%w: %s", err, out)
		}
	})
	if built.err != nil {
		t.Fatal(built.err)
	}
	return filepath.Join(built.dir, "coldplane")
}

// Build builds it static, as it is released.
func Build(dir string) ([]byte, error) {
	c := exec.Command("go", "build", "-ldflags=-s -w", "-o", dir, "coldplane/cmd/coldplane")
	c.Env = append(os.Environ(), "CGO_ENABLED=0")
	return c.CombinedOutput()
}

// PeerTool builds a tool of the module internal/tools/peers. It skips the test where
// that cannot be done, without the modules or the go command.
func PeerTool(t testing.TB, name, pkg string) string {
	t.Helper()
	bin := filepath.Join(t.TempDir(), name)
	c := exec.Command("go", "build", "-trimpath", "-o", bin, pkg)
	c.Dir = "../../../internal/tools/peers"
	if out, err := c.CombinedOutput(); err != nil {
		testenv.Missing(t, "%s cannot be built here: %v\n%s", name, err, out)
	}
	return bin
}

// RealPrograms returns the directories of Kubernetes 1.34 and of etcd 3.6.
func RealPrograms(t testing.TB) []string {
	t.Helper()
	testenv.Tool(t, "bwrap")
	dirs := strings.Fields(os.Getenv("COLDPLANE_PROGRAMS"))
	if len(dirs) != 2 {
		testenv.Missing(t, "set COLDPLANE_PROGRAMS to the output of: go run -C lab . programs --servers")
	}
	return dirs
}

// Rehearse allows a control plane on the host, because other tests run an etcd.
func Rehearse(t testing.TB, args ...string) *exec.Cmd {
	if dirs := RealPrograms(t); !slices.Contains(args, "--programs") {
		args = append(args, "--programs", dirs[0], "--programs", dirs[1])
	}
	return exec.Command(Program(t), append([]string{"rehearse", "--allow-control-plane"}, args...)...)
}

func Fleet(t testing.TB, source, dest string, flags ...string) *exec.Cmd {
	c := exec.Command(Program(t), append([]string{"fleet", "analyze", source, "--out", dest}, flags...)...)
	c.Env = append(os.Environ(), "TMPDIR="+t.TempDir())
	return c
}
