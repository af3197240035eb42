// Package programtest links programs that carry a release as Kubernetes' own do.
package programtest

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"coldplane/internal/tools/testenv"
)

const source = `package main

import "os"

var (
	gitVersion = "v0.0.0-master+$Format:%H$"
	other      string
)

func main() { os.Stdout.WriteString(gitVersion + other + "v1.20.3") }
`

// Link builds a program for Linux as releases are built, static and without symbols or
// paths, and returns its path. Flags of the linker set main.gitVersion and main.other.
func Link(t testing.TB, flags string) string {
	t.Helper()
	testenv.Tool(t, "go")
	dir := t.TempDir()
	if err := os.WriteFile(filepath.Join(dir, "main.go"), []byte(source), 0o644); err != nil {
		t.Fatal(err)
	}
	c := exec.Command("go", "build", "-trimpath", "-ldflags", "-s -w "+flags, "-o", "program", "main.go")
	c.Dir, c.Env = dir, append(os.Environ(), "CGO_ENABLED=0", "GOOS=linux", "GOARCH=amd64", "GOWORK=off")
	if out, err := c.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return filepath.Join(dir, "program")
}
