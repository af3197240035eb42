// Package testenv tells tests what the machine has.
//
// A test that lacks a program or a privilege is skipped on a developer's machine. In CI it
// fails, so that CI checks the same things everywhere.
package testenv

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"
)

// strictVar is set by .ci/run.
const strictVar = "COLDPLANE_CI"

// Missing ends a test that cannot run on this machine, and says what it lacks.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv(strictVar) != "" {
		t.Fatalf("CI must be able to run this test: "+format, args...)
	}
	t.Skipf(format, args...)
}

// Tool returns the path of a program that the test needs.
func Tool(t testing.TB, name string) string {
	t.Helper()
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, "%s is not on the PATH", name)
	}
	return path
}

// OptionalTool is Tool for a program that only a part of the test needs. Without it the
// result is "" and the test goes on.
func OptionalTool(t testing.TB, name string) string {
	t.Helper()
	if os.Getenv(strictVar) != "" {
		return Tool(t, name)
	}
	path, err := exec.LookPath(name)
	if err != nil {
		t.Logf("a part is left out, because %s is not on the PATH", name)
	}
	return path
}

// Shared returns the path of a file or directory in "shared", the acceptance cases beside the
// checkout. The test is skipped without them, and fails if they lack the name.
func Shared(t testing.TB, name string) string {
	t.Helper()
	root := "."
	for depth := 0; !exists(filepath.Join(root, "go.mod")); depth++ {
		if root = filepath.Join(root, ".."); depth > 20 {
			t.Fatal("the test does not run inside the repository")
		}
	}
	dir := filepath.Join(root, "..", "shared")
	if !exists(filepath.Join(dir, "cases")) {
		t.Skip("the acceptance cases are not at ../shared")
	}
	path := filepath.Join(dir, name)
	if !exists(path) {
		t.Fatalf("../shared has no %s", name)
	}
	return path
}

func exists(path string) bool {
	_, err := os.Stat(path)
	return err == nil
}
