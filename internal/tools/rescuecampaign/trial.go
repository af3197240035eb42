package rescuecampaign

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// A trial is one run of coldplane rescue and verify on a copy of a recording.
type trial struct {
	name       string
	kind       kind
	recording  *recording
	rng        *rand.Rand
	snapshot   string // a further input, if any
	rev        int64  // for --rev, or 0
	reachable  bool   // whether the inputs determine the state at rev
	verifyOnly bool

	dir     string
	members []*member
	story   []string // what was done to the inputs, then the command
}

func (t *trial) revisionFrom(first int64) int64 {
	return first + t.rng.Int64N(t.recording.Acknowledged-first+1)
}

func (t *trial) inputs() string { return filepath.Join(t.dir, "in") }
func (t *trial) output() string { return filepath.Join(t.dir, "rescued.db") }

// prepare links and damages the inputs, and returns their paths.
func (t *trial) prepare() (paths []string, err error) {
	if err := os.RemoveAll(t.dir); err != nil {
		return nil, err
	}
	r, spared := t.recording, -1
	if t.kind.spare && r.Members > 1 && t.rng.IntN(3) == 0 {
		spared = t.rng.IntN(r.Members)
	}
	t.story = []string{"recording " + filepath.Join(filepath.Base(r.dir), r.Name)}
	for i := range r.Members {
		m := &member{dir: filepath.Join(t.inputs(), memberName(i)), original: r.dataDir(i), earlier: r.earlierDatabase(i), layout: r.layouts[i],
			recording: r, undamaged: filepath.Join(r.dataDir(i), databasePath)}
		if err := copyTree(m.original, m.dir, os.Link); err != nil {
			return nil, err
		}
		damage := t.kind.damage
		if i == spared {
			damage = noDamage
		}
		what, err := damage(m, t.rng)
		if err != nil {
			return nil, err
		}
		t.members, t.story, paths = append(t.members, m), append(t.story, memberName(i)+": "+what), append(paths, m.dir)
	}
	if t.snapshot == "" {
		return paths, nil
	}
	path := filepath.Join(t.inputs(), t.snapshot)
	return append(paths, path), os.Link(filepath.Join(r.dir, t.snapshot), path)
}

// complete reports whether the inputs hold every acknowledged write for sure.
func (t *trial) complete() bool {
	if t.recording.undecided() && slices.ContainsFunc(t.members, func(m *member) bool { return m.logDamaged }) {
		return false // a write may be in any two of the logs
	}
	return slices.ContainsFunc(t.members, func(m *member) bool {
		return !m.logDamaged && (!t.recording.purged() || !m.databaseDamaged)
	})
}

// determined reports whether the inputs leave no doubt about the state that is asked for.
func (t *trial) determined() bool { return t.reachable || t.rev == 0 && t.complete() }

// run returns an error only if the trial could not be judged.
func (t *trial) run(ctx context.Context, coldplane string) (*verdict, error) {
	paths, err := t.prepare()
	if err != nil {
		return nil, err
	}
	if t.verifyOnly {
		v := &verdict{}
		return v, t.verifyAll(ctx, coldplane, v)
	}
	before, err := fingerprint(t.inputs())
	if err != nil {
		return nil, err
	}
	code, stdout, stderr, err := t.rescue(ctx, coldplane, paths)
	if err != nil {
		return nil, err
	}
	v, err := t.examine(ctx, code, stdout, stderr)
	if err == nil && t.rev == 0 {
		err = t.verifyAll(ctx, coldplane, v)
	}
	if err != nil {
		return nil, err
	}
	after, err := fingerprint(t.inputs())
	if after != before {
		v.violate("input changed", "the files in %s differ after the run", t.inputs())
	}
	return v, errors.Join(err, ctx.Err())
}

func (t *trial) rescue(ctx context.Context, coldplane string, paths []string) (code int, stdout, stderr []byte, err error) {
	args := slices.Concat([]string{"rescue"}, paths, []string{"--out", t.output(), "-o", "json"})
	if t.rev > 0 {
		args = append(args, "--rev", fmt.Sprint(t.rev))
	}
	t.story = append(t.story, coldplane+" "+strings.Join(args, " "))
	return execute(ctx, coldplane, args, filepath.Join(t.dir, "report.json"), filepath.Join(t.dir, "stderr"))
}

// execute runs a program, and also keeps what it prints in two files.
func execute(ctx context.Context, program string, args []string, outFile, errFile string) (code int, stdout, stderr []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	cmd := exec.CommandContext(ctx, program, args...)
	var out, errs bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &errs
	if err := cmd.Run(); cmd.ProcessState == nil {
		return 0, nil, nil, err
	}
	err = errors.Join(writeFile(outFile, out.Bytes()), writeFile(errFile, errs.Bytes()))
	return cmd.ProcessState.ExitCode(), out.Bytes(), errs.Bytes(), err
}

// examine restores the output, if there is one, and has it judged.
func (t *trial) examine(ctx context.Context, code int, stdout, stderr []byte) (*verdict, error) {
	v := &verdict{live: len(t.recording.History.at(t.goal()))}
	info, missing := os.Stat(t.output())
	if code != exitCertain && code != exitUncertain {
		if missing == nil {
			v.violate("output", "it exists after exit code %d", code)
		}
		left, err := search(t.inputs(), func(string) []byte { return []byte("/registry/") })
		mayRefuse := t.rev > 0 && !t.reachable && (code == exitRefused || code == exitNothing)
		if v.refused = mayRefuse || code == exitNothing && left == ""; !v.refused {
			v.violate("exit code", "%d: %.400s", code, strings.TrimSpace(string(stderr)))
		}
		return v, err
	}
	if missing != nil {
		return v.violate("output", "%v", missing), nil
	}
	var rep report
	if err := json.Unmarshal(stdout, &rep); err != nil {
		return v.violate("report", "%v", err), nil
	}
	served, err := restore(ctx, t.recording.etcd, t.output(), t.dir)
	if err != nil {
		return v.violate("restore", "%v", err), nil
	}
	if v, err = t.judge(code, &rep, served); err == nil && info.Mode().Perm() != 0o600 {
		v.violate("output", "its mode is %v", info.Mode())
	}
	return v, err
}

// goal is the revision that a perfect rescue reaches at least.
func (t *trial) goal() int64 {
	if t.rev > 0 {
		return t.rev
	}
	return t.recording.Acknowledged
}
