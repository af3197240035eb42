package e2e

import (
	"bytes"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"coldplane/bundle/archive"
	"coldplane/cmd/coldplane/internal/clitest"
	"coldplane/collect"
	"coldplane/internal/tools/testenv"
	"coldplane/internal/tools/torture"
)

func nodeTree(t *testing.T, name string) string {
	t.Helper()
	dir := t.TempDir()
	for p, c := range map[string]string{
		"etc/hostname": name + "\n",
		"etc/kubernetes/manifests/kube-scheduler.yaml":                                "apiVersion: v1\nkind: Pod\nmetadata:\n  name: kube-scheduler\n",
		"var/log/pods/kube-system_kube-scheduler-" + name + "_1/kube-scheduler/0.log": strings.Repeat("2026-01-01T00:00:00.0Z stderr F I0101 00:00:00.0 1 x.go:1] a line of a log\n", 60_000),
	} {
		full := filepath.Join(dir, p)
		if err := os.MkdirAll(filepath.Dir(full), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(full, []byte(c), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

func stateOf(t *testing.T, p string) *archive.Verification {
	t.Helper()
	f, err := os.Open(p)
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	r, err := archive.Unwrap(f, nil)
	if err != nil {
		return &archive.Verification{State: archive.Altered, Problems: []string{err.Error()}}
	}
	return archive.Verify(r, archive.Limits{})
}

// Killed at any moment, a collection leaves no half bundle under a final name;
// ended by a signal, it leaves a valid one named interrupted, or none.
func TestSlowKilledCollections(t *testing.T) {
	bin, root := clitest.Program(t), nodeTree(t, "cp1")
	r := rand.New(rand.NewPCG(1, 2))
	interrupted := 0
	signals := []syscall.Signal{syscall.SIGKILL, syscall.SIGHUP, syscall.SIGINT, syscall.SIGTERM}
	if os.Getenv(torture.ScaleVar) == "full" { // 300 killed, 60 interrupted
		signals = slices.Concat(slices.Repeat([]syscall.Signal{syscall.SIGKILL}, 10), []syscall.Signal{syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP})
	}
	rows := map[syscall.Signal]*torture.Row{}
	for _, sig := range signals {
		rows[sig] = &torture.Row{Group: "collections ended at a random moment", Class: map[syscall.Signal]string{syscall.SIGKILL: "SIGKILL", syscall.SIGHUP: "SIGHUP", syscall.SIGINT: "SIGINT", syscall.SIGTERM: "SIGTERM"}[sig]}
	}
	collection := func(out string) *exec.Cmd {
		return exec.Command(bin, "collect", "--root", root, "-o", out, "--rate", "20000000", "--reserve", "0", "--low-priority=false")
	}
	began := time.Now()
	if err := collection(filepath.Join(t.TempDir(), "whole")).Run(); err != nil {
		t.Fatal(err)
	}
	lasts := min(time.Since(began), 1500*time.Millisecond) // a signal after the end would test nothing
	for i := range torture.Count(40, 40, 360) {
		sig := signals[i%len(signals)]
		dir := t.TempDir()
		out := filepath.Join(dir, "b.tar.zst")
		c := collection(out)
		if err := c.Start(); err != nil {
			t.Fatal(err)
		}
		time.Sleep(time.Duration(r.Float64() * 1.1 * float64(lasts)))
		ended := time.Now()
		_ = c.Process.Signal(sig) // it may have ended
		_ = c.Wait()              // the exit code is not the question
		o := torture.Refused      // no bundle at all
		if _, err := os.Stat(out); err == nil {
			o = torture.Right
			if v := stateOf(t, out); v.State != archive.Intact {
				o = torture.Breach
				t.Errorf("round %d, %s: the bundle is %s: %v", i, sig, v.State, v.Problems)
			}
		} else if _, err := os.Stat(out + archive.InterruptedSuffix); err == nil {
			interrupted++
			o = torture.Flagged
			v := stateOf(t, out+archive.InterruptedSuffix)
			if v.Manifest == nil || v.Manifest.Status != archive.Interrupted || len(v.Problems) != 1 {
				o = torture.Breach
				t.Errorf("round %d, %s: the interrupted bundle: %v", i, sig, v.Problems)
			}
		}
		rows[sig].Add(o, time.Since(ended))
		if left, _ := filepath.Glob(filepath.Join(dir, "*")); sig != syscall.SIGKILL {
			for _, l := range left {
				if strings.HasSuffix(l, archive.PartialSuffix) || strings.Contains(l, "spool") {
					t.Errorf("round %d, %s: left behind: %s", i, sig, l)
				}
			}
		}
	}
	torture.Note(t, *rows[syscall.SIGKILL], *rows[syscall.SIGHUP], *rows[syscall.SIGINT], *rows[syscall.SIGTERM])
	if interrupted == 0 {
		t.Error("no round was interrupted: the test does not test")
	}
}

// Every thread of a collection gives way, not only the one that said so.
func TestSlowGivesWay(t *testing.T) {
	bin, root := clitest.Program(t), nodeTree(t, "cp1")
	c := exec.Command(bin, "collect", "--root", root, "-o", filepath.Join(t.TempDir(), "b.tar.zst"), "--rate", "1000000", "--reserve", "0")
	if err := c.Start(); err != nil {
		t.Fatal(err)
	}
	defer func() {
		_ = c.Process.Kill()
		_ = c.Wait() // killed
	}()
	var nice []string
	for range 50 { // until it has begun
		time.Sleep(100 * time.Millisecond)
		nice = nil
		tasks, _ := filepath.Glob(fmt.Sprintf("/proc/%d/task/*/stat", c.Process.Pid))
		for _, p := range tasks {
			b, _ := os.ReadFile(p)
			if _, rest, ok := strings.Cut(string(b), ") "); ok {
				nice = append(nice, strings.Fields(rest)[16])
			}
		}
		if len(nice) > 3 && !slices.ContainsFunc(nice, func(n string) bool { return n != strconv.Itoa(collect.Nice) }) {
			return
		}
	}
	t.Errorf("nice values of its threads: %v, want %d of all", nice, collect.Nice)
}

// A small disk: the collection ends with an error, and nothing is left.
func TestSlowSmallDisk(t *testing.T) {
	bin, root := clitest.Program(t), nodeTree(t, "cp1")
	dir := t.TempDir()
	if err := syscall.Mount("tmpfs", dir, "tmpfs", 0, "size=2m"); err != nil {
		testenv.Missing(t, "cannot mount a small tmpfs: %v", err)
	}
	defer func() {
		if err := syscall.Unmount(dir, 0); err != nil {
			t.Error(err)
		}
	}()
	row := torture.Row{Group: "full disks", Class: "tmpfs of 2 MiB"}
	for _, reserve := range []string{"-1", "0"} {
		start, o := time.Now(), torture.Refused
		c := exec.Command(bin, "collect", "--root", root, "-o", filepath.Join(dir, "b.tar"), "--compress", "none", "--rate", "0", "--low-priority=false", "--reserve", reserve, "--spool", t.TempDir())
		var stderr bytes.Buffer
		c.Stderr = &stderr
		err := c.Run()
		if ee, ok := err.(*exec.ExitError); !ok || ee.ExitCode() != exitFailure {
			t.Errorf("reserve %s: %v, want exit code %d: %s", reserve, err, exitFailure, stderr.String())
		}
		if left, _ := os.ReadDir(dir); len(left) != 0 {
			t.Errorf("reserve %s: left on the disk: %v", reserve, left)
			o = torture.Breach
		}
		row.Add(o, time.Since(start))
	}
	torture.Note(t, row)
}

// Three nodes over the system's ssh, one of which fails.
func TestSlowNodesOverSSH(t *testing.T) {
	if _, err := exec.LookPath("sudo"); err != nil && os.Geteuid() != 0 {
		testenv.Missing(t, "not root, and sudo, with which a collection over ssh becomes root, is not installed here")
	}
	bin := clitest.Program(t)
	testenv.Tool(t, "ssh")
	srv := startSSH(t)
	roots := t.TempDir()
	for _, n := range []string{"cp1", "cp2"} {
		if err := os.Rename(nodeTree(t, n), filepath.Join(roots, n)); err != nil {
			t.Fatal(err)
		}
	}
	out := t.TempDir()
	before, _ := filepath.Glob("/tmp/.coldplane.*")
	c := exec.Command(bin, "collect", "--nodes", "cp1,cp2,cp3", "-o", out, "--root", roots+"/%n", "--ssh-config", srv.config, "--rate", "0", "--low-priority=false", "--reserve", "0", "--case-id", "it's a \"case\"; $(touch "+out+"/pwned)")
	var stderr bytes.Buffer
	c.Stderr = &stderr
	err := c.Run()
	if ee, ok := err.(*exec.ExitError); !ok || ee.ExitCode() != exitFailure {
		t.Errorf("%v, want exit code %d because cp3 fails:\n%s", err, exitFailure, stderr.String())
	}
	for _, n := range []string{"cp1", "cp2"} {
		m, _ := filepath.Glob(filepath.Join(out, "coldplane-"+n+"-*.tar.zst"))
		if len(m) != 1 {
			t.Fatalf("%s: %v\n%s", n, m, stderr.String())
		}
		if v := stateOf(t, m[0]); v.State != archive.Intact || v.Header.Node != n || !strings.Contains(v.Header.CaseID, `it's a "case"`) {
			t.Errorf("%s: %s %v %+v", n, v.State, v.Problems, v.Header)
		}
	}
	if all, _ := os.ReadDir(out); len(all) != 2 {
		t.Errorf("in the directory: %v", all)
	}
	for _, d := range []string{"/run", "/tmp", "/var/tmp"} {
		after, _ := filepath.Glob(d + "/.coldplane.*")
		// The far side removes its copy when its session ends, which may be
		// moments after ours.
		for i := 0; i < 100 && len(after) > len(before); i++ {
			time.Sleep(100 * time.Millisecond)
			after, _ = filepath.Glob(d + "/.coldplane.*")
		}
		if len(after) > len(before) {
			t.Errorf("left behind on the node: %v", after)
		}
	}
	if !strings.Contains(stderr.String(), "cp3: failed") {
		t.Errorf("stderr: %s", stderr.String())
	}
}

// A line of strace -f that begins a call, and the flags of an open that may write.
var (
	traced  = regexp.MustCompile(`^\d+ +([a-z]\w*)\(`)
	writing = regexp.MustCompile(`\bO_(WRONLY|RDWR|CREAT)\b`)
)

// A collection writes nothing but its output and an unlinked spool file.
func TestWritesNothingElse(t *testing.T) {
	strace := testenv.Tool(t, "strace")
	bin, root, dir := clitest.Program(t), nodeTree(t, "cp1"), t.TempDir()
	trace := filepath.Join(t.TempDir(), "trace")
	out, err := exec.Command(strace, "-f", "-qq", "-o", trace, "-e", "trace=open,openat,openat2,creat,mkdir,mkdirat,rename,renameat,renameat2,unlink,unlinkat,link,linkat,symlink,symlinkat,truncate,chmod,fchmodat,chown,fchownat,mknod,mknodat,utimensat",
		bin, "collect", "--root", root, "-o", filepath.Join(dir, "b.tar.zst"), "--rate", "0", "--reserve", "0").CombinedOutput()
	if err != nil {
		testenv.Missing(t, "cannot trace here: %v: %s", err, out)
	}
	b, err := os.ReadFile(trace)
	if err != nil {
		t.Fatal(err)
	}
	changes, spool := 0, 0
	for line := range strings.Lines(string(b)) {
		// Signals, exits and threads that the tracer lost ("???(") are no calls.
		m := traced.FindStringSubmatch(line)
		if m == nil || strings.HasPrefix(m[1], "open") && !writing.MatchString(line) {
			continue
		}
		if strings.Contains(line, ".coldplane-spool-") {
			spool++
		}
		switch {
		case strings.Contains(line, dir): // the output and, beside it, the spool
			changes++
		case strings.Contains(line, "/proc/self/oom_score_adj"), strings.Contains(line, "/dev/null"):
		default:
			t.Errorf("writes elsewhere: %s", line)
		}
	}
	if changes < 3 || spool < 2 { // created and renamed; created and removed
		t.Errorf("%d changes, %d of them of the spool: the trace shows too little:\n%s", changes, spool, b)
	}
}
