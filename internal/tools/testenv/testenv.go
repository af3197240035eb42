// Package testenv tells tests what the machine has.
//
// A test that lacks a program or a privilege is skipped on a developer's machine. In CI it
// fails, so that CI checks the same things everywhere.
package testenv

import (
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// strictVar is set by .ci/run.
const strictVar = "COLDPLANE_CI"

// skippedVar names a file that gets a line for each test that lacks something. make test prints it.
const skippedVar = "COLDPLANE_SKIPPED"

// Missing ends a test that cannot run on this machine, and says what it lacks.
func Missing(t testing.TB, format string, args ...any) {
	t.Helper()
	if os.Getenv(strictVar) != "" {
		t.Fatalf("CI must be able to run this test: "+format, args...)
	}
	noteSkipped(t, fmt.Sprintf(format, args...))
	t.Skipf(format, args...)
}

func noteSkipped(t testing.TB, why string) {
	t.Helper()
	list := os.Getenv(skippedVar)
	if list == "" {
		return
	}
	test, _, _ := strings.Cut(t.Name(), "/")
	why, _, _ = strings.Cut(why, "\n")
	f, err := os.OpenFile(list, os.O_WRONLY|os.O_APPEND|os.O_CREATE, 0o644)
	if err == nil {
		_, err = fmt.Fprintf(f, "skipped %s: %s\n", test, why)
		err = errors.Join(err, f.Close())
	}
	if err != nil {
		t.Errorf("%s: %v", skippedVar, err)
	}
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
		noteSkipped(t, "the part that needs "+name)
	}
	return path
}

// Shared returns the path of a file or directory in "shared", the acceptance cases beside the
// checkout. The test is skipped without them, and fails if they lack the name.
// Only slow tests and benchmarks may ask, so that make test is the same in every clone.
func Shared(t testing.TB, name string) string {
	t.Helper()
	if !strings.HasPrefix(t.Name(), "TestSlow") && !strings.HasPrefix(t.Name(), "Benchmark") {
		t.Fatalf("%s reads ../shared: give it an input of its own, or name it TestSlow…", t.Name())
	}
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
