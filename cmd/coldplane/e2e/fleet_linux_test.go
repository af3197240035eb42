package e2e

import (
	"bufio"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/google/go-cmp/cmp"
	batchv1 "k8s.io/api/batch/v1"
	"sigs.k8s.io/yaml"

	"coldplane/cmd/coldplane/internal/clitest"
)

// wantFleet runs a command and checks its exit code and a part of its output.
func wantFleet(t *testing.T, c *exec.Cmd, code int, text string) {
	t.Helper()
	if got, out, errs := runProgram(t, c); got != code || !strings.Contains(out+errs, text) {
		t.Fatalf("%q: exit %d, want %d and %q:\n%s%s", c.Args[1:], got, code, text, out, errs)
	}
}

func fleetFiles(t *testing.T, dir string) map[string]string {
	files := map[string]string{}
	names, _ := filepath.Glob(filepath.Join(dir, "*"))
	for _, name := range names {
		b, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		files[filepath.Base(name)] = string(b)
	}
	return files
}

func TestFleetAnalyze(t *testing.T) {
	source, dest := clitest.GenerateFleet(t, 6), t.TempDir()
	wantFleet(t, clitest.Fleet(t, source, dest), exitIncomplete, "6 clusters: 6 analyzed, 0 already done")
	want := fleetFiles(t, dest)

	t.Run("reports are those of analyze", func(t *testing.T) {
		single := exec.Command(clitest.Program(t), "analyze", "c0001", "-o", "json")
		single.Dir = source
		_, direct, _ := runProgram(t, single)
		if _, rest, _ := strings.Cut(want["c0001.json"], "},"); "{"+rest != direct {
			t.Error("the reports differ")
		}
		if code, _, errs := coldplane(t, "render", filepath.Join(dest, "c0001.json")); code != exitOK {
			t.Error(errs)
		}
	})
	t.Run("exit codes count earlier results", func(t *testing.T) {
		wantFleet(t, clitest.Fleet(t, source, dest), exitIncomplete, "c0005: error: c0005.tar.zst: ")
		wantFleet(t, clitest.Fleet(t, source, dest, "--exit-zero", "--jobs", "1"), exitOK, "0 analyzed, 6 already done")
	})
	t.Run("killed half-way", func(t *testing.T) {
		dest := t.TempDir()
		c := clitest.Fleet(t, source, dest, "--jobs", "1")
		c.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
		out, err := c.StdoutPipe()
		if err := errors.Join(err, c.Start()); err != nil {
			t.Fatal(err)
		}
		lines := bufio.NewScanner(out)
		for range 3 {
			lines.Scan()
		}
		_, _ = syscall.Kill(-c.Process.Pid, syscall.SIGKILL), c.Wait()
		done, _ := filepath.Glob(filepath.Join(dest, "*.json"))
		if len(done) < 3 {
			t.Fatalf("3 clusters were announced, and there are %v", done)
		}
		wantFleet(t, clitest.Fleet(t, source, dest), exitIncomplete, fmt.Sprintf("%d analyzed, %d already done", 6-len(done), len(done)))
		if d := cmp.Diff(want, fleetFiles(t, dest)); d != "" {
			t.Error(d)
		}
	})
	t.Run("the example Job", func(t *testing.T) {
		var job batchv1.Job
		b, err := os.ReadFile(filepath.Join(examplesDir, "fleet-job.yaml"))
		if err := errors.Join(err, yaml.Unmarshal(b, &job)); err != nil {
			t.Fatal(err)
		}
		dest := t.TempDir()
		for i := range *job.Spec.Completions {
			c := clitest.Fleet(t, source, dest, job.Spec.Template.Spec.Containers[0].Args[4:]...)
			c.Env = append(c.Env, fmt.Sprint("JOB_COMPLETION_INDEX=", i))
			wantFleet(t, c, exitOK, " 0 already done")
		}
		if d := cmp.Diff(want, fleetFiles(t, dest)); d != "" {
			t.Error(d)
		}
	})
}

func TestFleetFlags(t *testing.T) {
	source, dest, cwd := clitest.GenerateFleet(t, 1), t.TempDir(), t.TempDir()
	with := func(config string, flags ...string) *exec.Cmd {
		if err := os.WriteFile(filepath.Join(cwd, "c.yaml"), []byte(config), 0o600); err != nil {
			t.Fatal(err)
		}
		c := clitest.Fleet(t, source, dest, append([]string{"--config", "c.yaml"}, flags...)...)
		c.Dir = cwd
		return c
	}
	wantFleet(t, with("rules: [-PKI]"), exitFindings, "1 analyzed")
	wantFleet(t, with("rules: [-PKI]"), exitFindings, "0 analyzed")
	wantFleet(t, with("rules: [PKI]", "--exit-zero"), exitOK, "1 analyzed")
	wantFleet(t, with("rules: [PKI]", "--target", "1.38", "--fail-on", "none", "--no-digest", "--limit", "cpu=90s"), exitOK, "1 analyzed")
	if r := fleetFiles(t, dest)["c0000.json"]; !strings.Contains(r, `"target": "v1.38`) || strings.Contains(r, `"rule": "CAP`) {
		t.Error("the flags did not reach the analysis")
	}
	wantFleet(t, with("", "--limit", "memory=256MiB"), exitIncomplete, "memory limit is 256MiB")

	before := fleetFiles(t, dest)
	wantFleet(t, with("typo: 1"), exitUsage, "c.yaml")
	for _, flag := range []string{"--target=x", "--identity=c.yaml", "--spool=missing", "--shard=3/3", "--shard=", "--jobs=-1", "--baseline=x", "--out="} {
		wantFleet(t, with("", flag), exitUsage, "coldplane: error: ")
	}
	if !cmp.Equal(before, fleetFiles(t, dest)) {
		t.Error("a usage error changed the results")
	}
}
