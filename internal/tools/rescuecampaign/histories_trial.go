package rescuecampaign

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
)

// restoreEvery is how rarely an output also goes through the real restore tool and server.
const restoreEvery = 25

// The classes of trials.
const (
	classProvable = "one history, provable"
	classOne      = "one history, other"
	classSeveral  = "several histories"
)

// A historyTrial runs rescue and undelete on some of what a life has saved.
type historyTrial struct {
	historyJudge
	campaign  Campaign
	name, dir string
	mix       mix
	rng       *rand.Rand

	story           []string
	class           string
	code            int // of the rescue from all inputs
	sides, exported int // how many were judged
}

func (t *historyTrial) file(name string) string { return filepath.Join(t.dir, name) }

func (t *historyTrial) prepare() (inputs []*input, err error) {
	if err := os.RemoveAll(t.dir); err != nil {
		return nil, err
	}
	t.story = append([]string{filepath.Base(t.life.dir)}, t.life.Story...)
	majority, others := t.mix(t.life, t.rng)
	percent := pick(t.rng, []int{0, 30, 30, 70})
	for _, s := range sample(t.rng, slices.Concat(majority, others), maxInputs) {
		harm := anyOf(anyDamage, anyDamage, anyDamage, missingDatabase)
		switch {
		case t.rng.IntN(100) >= percent:
			harm = noDamage
		case s.backup():
			harm = anyOf(pageDamages...)
		case slices.Contains(majority, s):
			harm = anyOf(anyOf(pageDamages...), anyOf(pageDamages...), missingDatabase)
		}
		in, err := t.life.newInput(s, t.file("in"), harm, t.rng)
		if err != nil {
			return nil, err
		}
		inputs, t.story = append(inputs, in), append(t.story, in.String())
	}
	switch {
	case provable(inputs):
		t.class = classProvable
	case oneHistory(inputs):
		t.class = classOne
	default:
		t.class = classSeveral
	}
	return inputs, nil
}

// run returns an error only if the trial could not be judged.
func (t *historyTrial) run(ctx context.Context) error {
	inputs, err := t.prepare()
	if err != nil {
		return err
	}
	fewer, sampled := without(inputs, pick(t.rng, inputs)), t.rng.IntN(restoreEvery) == 0
	before, err := listing(t.file("in"))
	if err != nil {
		return err
	}
	full, err := t.rescue(ctx, "all", inputs, "")
	if err != nil {
		return err
	}
	t.code, t.refused = full.code, refusal(full.code, full.stderr)
	if sampled && full.wrote() {
		t.checkRestore(ctx, full)
	}
	if t.refused {
		err = t.trySides(ctx, full)
	} else if len(fewer) > 0 {
		var a *answer
		if a, err = t.rescue(ctx, "fewer", fewer, ""); err == nil {
			t.attribute("fewer", func() { t.checkAdded(full, a) })
		}
	}
	if err := errors.Join(err, t.undelete(ctx, inputs)); err != nil {
		return err
	}
	after, err := listing(t.file("in"))
	if after != before {
		t.violate("input changed", "the files in %s differ after the runs", t.file("in"))
	}
	return errors.Join(err, ctx.Err())
}

// attribute names a run in the violations that check finds.
func (t *historyTrial) attribute(run string, check func()) {
	first := len(t.violations)
	check()
	for i := first; i < len(t.violations); i++ {
		t.violations[i].detail = "[" + run + "] " + t.violations[i].detail
	}
}

func (t *historyTrial) command(ctx context.Context, run, verb string, inputs []*input, flags ...string) (int, []byte, string, error) {
	args := []string{verb}
	for _, in := range inputs {
		args = append(args, in.path)
	}
	args = append(args, flags...)
	code, stdout, stderr, err := execute(ctx, t.campaign.Coldplane, args, t.file(run+".stdout"), t.file(run+".stderr"))
	t.story = append(t.story, fmt.Sprintf("[%s] exit code %d: %s %s", run, code, t.campaign.Coldplane, strings.Join(args, " ")))
	return code, stdout, string(stderr), err
}

// rescue runs the command, with --history if a side is given, and has the answer judged.
func (t *historyTrial) rescue(ctx context.Context, run string, inputs []*input, side string) (*answer, error) {
	out := t.file(run + ".db")
	flags := []string{"--out", out, "-o", "json"}
	if side != "" {
		flags = append(flags, "--history", side)
	}
	code, stdout, stderr, err := t.command(ctx, run, "rescue", inputs, flags...)
	if err != nil {
		return nil, err
	}
	a := &answer{inputs: inputs, side: side != "", code: code, stderr: stderr}
	t.attribute(run, func() {
		var err error
		if a.wrote() {
			a.output, _, err = readDatabase(out)
			err = errors.Join(err, json.Unmarshal(stdout, &a.report))
		} else if _, missing := os.Stat(out); missing == nil {
			err = fmt.Errorf("it exists after exit code %d", code)
		}
		if err != nil {
			t.violate("output", "%v", err)
		} else {
			t.judge(a)
		}
	})
	return a, nil
}

var sideFlag = regexp.MustCompile(`--history[ =](\d+)`)

func (t *historyTrial) trySides(ctx context.Context, refused *answer) error {
	var sides []string
	for _, match := range sideFlag.FindAllStringSubmatch(refused.stderr, -1) {
		sides = append(without(sides, match[1]), match[1])
	}
	if len(sides) < 2 {
		t.violate("no choice", "the refusal has %d commands with --history", len(sides))
	}
	for _, side := range sample(t.rng, sides, 2) {
		t.sides++
		if _, err := t.rescue(ctx, "side-"+side, refused.inputs, side); err != nil {
			return err
		}
	}
	return nil
}

func (t *historyTrial) checkRestore(ctx context.Context, a *answer) {
	served, err := restore(ctx, t.campaign.Etcd[t.life.Release], t.file("all.db"), t.dir)
	if err != nil {
		t.violate(ruleRestore, "%v", err)
	} else if served.Revision < a.report.Revision || !maps.Equal(served.Keys, a.output.Keys) {
		t.violate(ruleRestore, "etcd serves other keys than the file has, at revision %d", served.Revision)
	}
}

func (t *historyTrial) undelete(ctx context.Context, inputs []*input) error {
	out := t.file("undelete.yaml")
	code, _, stderr, err := t.command(ctx, "undelete", "undelete", inputs, "-A", "--include-secrets", "--out", out)
	if err != nil {
		return err
	}
	export, err := os.ReadFile(out)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	t.attribute("undelete", func() {
		t.checkExit(inputs, code, stderr)
		t.exported = t.checkExport(inputs, export)
	})
	return nil
}
