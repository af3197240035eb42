// Package campaign gives the real control plane programs wrong flags and files, made from
// their help and a seed, and checks that coldplane names what made them refuse to run.
package campaign

import (
	"context"
	"errors"
	"fmt"
	"log"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/help"
	"coldplane/lab/internal/programs"
)

// A Campaign is one run of trials.
type Campaign struct {
	Release   *programs.Release
	Coldplane string // the program under test
	Dir       string // is replaced by the evidence
	Seed      uint64
	Only      *regexp.Regexp // matches the names of trials

	// Sample is the number of refusals to collect, and Follow that of the other starts that are
	// followed until they serve. With a Sample of 0, every trial is run and followed.
	Sample, Follow int
}

// A series is the trials of one component.
type series struct {
	component
	program string
	trials  []Trial
}

// Run runs the campaign on a cluster of its own. With an error it returns the results so far.
func (c *Campaign) Run(ctx context.Context) (results Results, err error) {
	cl, err := cluster.Start(ctx, c.Release, cluster.One, cluster.Options{}, c.Coldplane)
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, cl.Close()) }()
	b, err := newBench(ctx, cl.Nodes[0])
	if err != nil {
		return nil, err
	}
	if err := errors.Join(os.RemoveAll(c.Dir), c.checkUntouched(ctx, b)); err != nil {
		return nil, err
	}
	var plan []series
	total := 0
	for i, comp := range components {
		s, err := c.generate(ctx, b, comp, generator{rand.New(rand.NewPCG(c.Seed, uint64(i)))})
		if err != nil {
			return nil, err
		}
		plan, total = append(plan, s), total+len(s.trials)
	}
	if total == 0 {
		return nil, fmt.Errorf("no trial matches %s", c.Only)
	}
	for _, s := range plan {
		share := func(n int) int { return (n*len(s.trials) + total - 1) / total }
		more, err := c.runSeries(ctx, b, s, share(c.Sample), share(c.Follow))
		if results = append(results, more...); err != nil {
			return results, err
		}
	}
	return results, nil
}

// checkUntouched makes sure that an incident in a trial comes from the trial.
func (c *Campaign) checkUntouched(ctx context.Context, b *bench) error {
	dir := filepath.Join(c.Dir, "untouched")
	if err := b.base.write(filepath.Join(dir, "root")); err != nil {
		return err
	}
	r, err := analyze(ctx, c.Coldplane, dir)
	if err == nil && hasIncident(r) {
		err = fmt.Errorf("the untouched node has an incident: %s", r.Verdict.Summary)
	}
	return err
}

// generate makes the trials of a component from its help.
func (c *Campaign) generate(ctx context.Context, b *bench, comp component, g generator) (s series, err error) {
	s.component = comp
	if s.program, err = b.program(comp); err != nil {
		return s, err
	}
	text, err := b.node.Command(ctx, s.program, "--help").CombinedOutput()
	flags := help.Parse(string(text))
	if len(flags) == 0 {
		return s, errors.Join(fmt.Errorf("the help of %s has no flags", comp.name), err)
	}
	m, err := parseManifest(b.base[manifestPath(comp.name)].data)
	if err != nil {
		return s, err
	}
	for _, f := range flags {
		for _, t := range g.trials(comp.name, f, m, b.base) {
			if c.Only.MatchString(t.Name()) {
				s.trials = append(s.trials, t)
			}
		}
	}
	s.trials = g.order(s.trials)
	log.Printf("%s: %d flags, %d mistakes", comp.name, len(flags), len(s.trials))
	return s, nil
}

// runSeries runs trials until it has that many refusals, and follows that many other starts.
func (c *Campaign) runSeries(ctx context.Context, b *bench, s series, refusals, follow int) (results Results, err error) {
	if err := b.vacate(ctx, s.component); err != nil {
		return nil, err
	}
	for i, t := range s.trials {
		if c.Sample > 0 && refusals == 0 {
			break
		}
		outcome, files, err := b.try(ctx, s.component, s.program, t, c.Sample == 0 || follow > 0)
		if err != nil {
			return results, fmt.Errorf("%s: %w", t.Name(), err)
		}
		r := &Result{Trial: t, Outcome: outcome, dir: filepath.Join(c.Dir, fmt.Sprintf("%s-%04d-%s", s.name, i, t.Flag))}
		if err := errors.Join(r.save(files), r.judge(ctx, c.Coldplane)); err != nil {
			return results, err
		}
		results = append(results, r)
		if outcome == Refused {
			refusals--
		} else {
			follow--
		}
	}
	log.Printf("%s: %d trials done", s.name, len(results))
	return results, nil
}
