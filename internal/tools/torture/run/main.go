// Command run is `make torture`: it runs every test that feeds coldplane bad input,
// each in a child with limits of memory and processor time, and prints one table.
// It fails when any input led to a panic, a hang or a breach, when more than one
// in a thousand was silently wrong, or when a test failed.
//
// COLDPLANE_TORTURE=short tries a part, in a few minutes. An argument is a regular
// expression for the names of the tests to run.
package main

import (
	"bufio"
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"text/tabwriter"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/internal/tools/torture"
)

// A programme is some tests of one package.
type programme struct {
	pkg, tests string
	nobody     bool // run as an ordinary user when this is root
}

var programmes = []programme{
	{pkg: "bundle/decode/walframe", tests: "^TestDamage(Corpus|dSnapshots)$"},
	{pkg: "analyze/etcdstore", tests: "^TestDamage$"},
	{pkg: "internal/evidence/kine", tests: "^TestDamage$"},
	{pkg: "bundle/redact", tests: "^TestDamageLeaksNoSecret$"},
	{pkg: "cmd/coldplane/e2e", tests: "^TestSlowHostileInputs$"},
	{pkg: "bundle/archive", tests: "^Test(FullDiskAtEveryWrite|DamageIsSeen)$"},
	{pkg: "cmd/coldplane/e2e", tests: "^Test(SlowKilledCollections|SlowSmallDisk|WritesNothingElse)$"},
	{pkg: "cmd/coldplane/e2e", tests: "^Test(SlowNoSecretAnywhere|SlowConfined|PolicyIsEnforced)$"},
	{pkg: "cmd/coldplane/internal/cli", tests: "^TestLimits"},
	{pkg: "collect", tests: "^TestDeniedFiles$", nobody: true},
}

// Limits of one child: address space in KiB and processor time in seconds.
const (
	childMemory = 24 << 20
	childCPU    = 3 * 3600
)

func main() {
	if os.Getenv(torture.ScaleVar) == "" {
		os.Setenv(torture.ScaleVar, "full")
	}
	if len(os.Args) > 1 {
		only, err := regexp.Compile(os.Args[1])
		if err != nil {
			fail(err)
		}
		programmes = slices.DeleteFunc(programmes, func(p programme) bool { return !only.MatchString(p.tests) })
	}
	work, err := os.MkdirTemp("", "coldplane-torture-")
	if err != nil {
		fail(err)
	}
	defer os.RemoveAll(work)
	if err := os.Chmod(work, 0o755); err != nil { // nobody reads the test programs in it
		fail(err)
	}
	start := time.Now()
	if err := build(work); err != nil {
		fail(err)
	}
	results := make([]result, len(programmes))
	var g errgroup.Group
	g.SetLimit(runtime.GOMAXPROCS(0))
	for i, p := range programmes {
		g.Go(func() error {
			results[i] = p.run(work)
			return nil
		})
	}
	_ = g.Wait() // they return no errors
	var bad, skipped []string
	var rows []row
	for i, r := range results {
		if r.err != nil {
			bad = append(bad, fmt.Sprintf("%s %s: %v", programmes[i].pkg, programmes[i].tests, r.err))
		}
		rows, skipped = append(rows, r.rows...), append(skipped, r.skipped...)
	}
	total := print(rows)
	fmt.Printf("\n%s, %s/%s, %d processors, %s: %d bad inputs in %s\n", time.Now().UTC().Format(time.DateOnly), runtime.GOOS, runtime.GOARCH,
		runtime.NumCPU(), os.Getenv(torture.ScaleVar), total, time.Since(start).Round(time.Second))
	for _, s := range skipped {
		fmt.Println("skipped:", s)
	}
	for _, b := range bad {
		fmt.Println("FAILED:", b)
	}
	if len(bad) > 0 {
		os.RemoveAll(work)
		os.Exit(1)
	}
}

func fail(err error) {
	fmt.Fprintln(os.Stderr, err)
	os.Exit(1)
}

// A row is a class with the peak memory of the process that read it.
type row struct {
	torture.Row
	peak int64 // bytes
}

// A result is what came of one programme.
type result struct {
	rows    []row
	skipped []string
	err     error
}

func program(work, pkg string) string {
	return filepath.Join(work, strings.ReplaceAll(pkg, "/", "-")+".test")
}

// build makes the test program of every package.
func build(work string) error {
	for _, p := range programmes {
		if _, err := os.Stat(program(work, p.pkg)); err == nil {
			continue
		}
		if out, err := exec.Command("go", "test", "-c", "-o", program(work, p.pkg), "./"+p.pkg).CombinedOutput(); err != nil {
			return fmt.Errorf("%s: %w: %s", p.pkg, err, out)
		}
	}
	return nil
}

func (p programme) run(work string) (r result) {
	temp, err := os.MkdirTemp(work, "run-")
	if err != nil {
		return result{err: err}
	}
	test, noted := program(work, p.pkg), filepath.Join(temp, "rows")
	c := exec.Command("sh", "-c", `ulimit -v "$1" -t "$2" 2>/dev/null || { ulimit -v "$1"; ulimit -t "$2"; }; shift 2; exec "$@"`, "sh",
		fmt.Sprint(childMemory), fmt.Sprint(childCPU), test, "-test.run", p.tests, "-test.v", "-test.timeout", "5h")
	c.Dir = p.pkg
	c.Env = append(os.Environ(), torture.RowsVar+"="+noted)
	if p.nobody && os.Geteuid() == 0 {
		if err := os.Chown(temp, 65534, 65534); err != nil {
			return result{err: err}
		}
		c.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: 65534, Gid: 65534}}
		c.Dir, c.Env = temp, append(c.Env, "TMPDIR="+temp, "HOME="+temp)
	}
	var out bytes.Buffer
	c.Stdout, c.Stderr = &out, &out
	fmt.Fprintln(os.Stderr, "torture:", p.pkg, p.tests)
	err = c.Run()
	var peak int64
	if ru, ok := c.ProcessState.SysUsage().(*syscall.Rusage); ok {
		peak = ru.Maxrss << 10
	}
	text := out.String()
	if err != nil {
		r.err = fmt.Errorf("%w\n%s", err, failures(text))
	}
	r.skipped = skips(text)
	b, err := os.ReadFile(noted)
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		r.err = errors.Join(r.err, err)
	}
	for line := range bytes.Lines(b) {
		x := row{peak: peak}
		r.err = errors.Join(r.err, json.Unmarshal(line, &x.Row))
		r.rows = append(r.rows, x)
	}
	return r
}

var (
	ended = regexp.MustCompile(`^\s*--- (SKIP|FAIL): (\S+)`)
	said  = regexp.MustCompile(`^\s+\S+\.go:\d+: (.*)`)
)

// skips lists the skipped tests with their reasons.
func skips(out string) (list []string) {
	last := ""
	for s := bufio.NewScanner(strings.NewReader(out)); s.Scan(); {
		if m := said.FindStringSubmatch(s.Text()); m != nil {
			last = m[1]
		}
		if m := ended.FindStringSubmatch(s.Text()); m != nil && m[1] == "SKIP" {
			list = append(list, m[2]+": "+last)
		}
	}
	return list
}

// failures is the end of what a failed test said.
func failures(out string) string {
	lines := strings.Split(strings.TrimSpace(out), "\n")
	return strings.Join(lines[max(0, len(lines)-40):], "\n")
}

// print writes the table and returns how many inputs it counts.
func print(rows []row) (total int) {
	slices.SortStableFunc(rows, func(a, b row) int { return cmp.Compare(a.Group, b.Group) })
	w := tabwriter.NewWriter(os.Stdout, 0, 0, 2, ' ', tabwriter.AlignRight)
	width := len("inputs")
	for _, r := range rows {
		width = max(width, len(r.Group), len(r.Class))
	}
	fmt.Fprintf(w, "%-*s\ttried\t%s\tslowest\tpeak\t\n", width, "inputs", strings.Join(torture.Names(), "\t"))
	line := func(name string, r row) {
		fmt.Fprintf(w, "%-*s\t%d\t", width, name, r.Runs())
		for _, n := range r.Counts {
			fmt.Fprintf(w, "%s\t", cmp.Or(strings.TrimLeft(fmt.Sprint(n), "0"), "·"))
		}
		fmt.Fprintf(w, "%s\t%d MiB\t\n", r.Slowest.Round(10*time.Millisecond), r.peak>>20)
	}
	for i := 0; i < len(rows); {
		j, sum := i, row{}
		for ; j < len(rows) && rows[j].Group == rows[i].Group; j++ {
			for o, n := range rows[j].Counts {
				sum.Counts[o] += n
			}
			sum.Slowest, sum.peak = max(sum.Slowest, rows[j].Slowest), max(sum.peak, rows[j].peak)
		}
		line(strings.ToUpper(rows[i].Group), sum)
		for _, r := range rows[i:j] {
			line(r.Class, r)
		}
		total += sum.Runs()
		i = j
	}
	w.Flush()
	return total
}
