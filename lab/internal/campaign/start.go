package campaign

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"coldplane/lab/internal/bare"
)

// An Outcome is what a program did with a mistake.
type Outcome string

// The outcomes. Only the first two are analyzed.
const (
	Refused   Outcome = "refused"   // it exited with an error, twice
	Served    Outcome = "served"    // it started and passed its probe
	Undecided Outcome = "undecided" // it did neither within the limits, or exited with success
	CutShort  Outcome = "cut short" // it had not refused early, and enough such starts had been followed
)

const (
	// trialDir is where the node has the files of the current trial.
	trialDir = "/tmp/trial"

	// startLimit is longer than the API server waits for etcd.
	startLimit = 25 * time.Second

	// A start that is not followed ends at the first of these.
	shortCPU       = 500 * time.Millisecond
	shortWait      = 3 * time.Second
	afterListening = 200 * time.Millisecond
)

// trialFiles shows the files of the trial to a program.
const trialFiles = "mount --bind " + trialDir + "/etc/kubernetes /etc/kubernetes; cd " + trialDir

var exhausted = regexp.MustCompile(`fatal error: .*(?:out of memory|cannot allocate memory)|pthread_create failed`)

// start runs a command until its outcome is known.
func (b *bench) start(ctx context.Context, c component, command []string, follow bool) (Outcome, *podLog, error) {
	running, kill := context.WithCancel(ctx)
	defer kill()
	out := &podLog{}
	stdout, stderr := out.stream("stdout"), out.stream("stderr")
	cmd := b.node.Command(running, bare.Confined(trialFiles, command...)...)
	cmd.Stdout, cmd.Stderr = stdout, stderr
	if err := cmd.Start(); err != nil {
		return "", nil, err
	}
	watched := make(chan Outcome, 1)
	go func() {
		watched <- b.watch(running, c, cmd.Process.Pid, out, follow)
		kill()
	}()
	failed := cmd.Wait() != nil
	kill()
	outcome := <-watched
	switch {
	case outcome != "":
	case failed && !out.has(exhausted):
		outcome = Refused
	default:
		outcome = Undecided
	}
	return outcome, out, errors.Join(ctx.Err(), stdout.Close(), stderr.Close())
}

// watch returns the outcome of a program that keeps running, or "" when ctx ends first.
func (b *bench) watch(ctx context.Context, c component, parent int, out *podLog, follow bool) Outcome {
	began, pause := time.Now(), 50*time.Millisecond
	if follow {
		pause = 400 * time.Millisecond
	}
	var listens time.Time
	for {
		select {
		case <-ctx.Done():
			return ""
		case <-time.After(pause):
		}
		if !follow {
			if listens.IsZero() && out.has(listening) {
				listens = time.Now()
			}
			if !listens.IsZero() && time.Since(listens) > afterListening || childCPU(parent) > shortCPU || time.Since(began) > shortWait {
				return CutShort
			}
			continue
		}
		if out.has(c.working) && b.node.Command(ctx, "curl", "-fsk", "-m", "2", "-o", "/dev/null", c.probe).Run() == nil {
			return Served
		}
		if time.Since(began) > startLimit {
			return Undecided
		}
	}
}

// childCPU returns the processor time that the child of a process has used, or 0 if it has none.
func childCPU(parent int) (used time.Duration) {
	const tick = 10 * time.Millisecond
	child, _ := os.ReadFile(fmt.Sprintf("/proc/%[1]d/task/%[1]d/children", parent))
	stat, _ := os.ReadFile("/proc/" + strings.TrimSpace(string(child)) + "/stat")
	_, after, _ := strings.Cut(string(stat), ") ")
	if fields := strings.Fields(after); len(fields) > 12 {
		for _, field := range fields[11:13] { // utime and stime
			n, _ := strconv.Atoi(field)
			used += time.Duration(n) * tick
		}
	}
	return used
}
