package harmless

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/programs"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
)

// A Campaign collects bundles after the events that a seed picks.
type Campaign struct {
	Release   *programs.Release
	Coldplane string // the program that collects
	Dir       string // each collection gets a directory in it
	Seed      uint64
	Count     int
	MaxDelay  time.Duration
	Jobs      int            // clusters that run at once
	Only      *regexp.Regexp // of the events' names
	Progress  io.Writer
}

// recordFile is written last, so a collection that has it is complete.
const recordFile = "event.json"

// A record says what preceded a collection.
type record struct {
	Cluster   cluster.Kind `json:"cluster"`
	Events    []string     `json:"events"` // all on this cluster so far
	Node      string       `json:"node"`
	Delay     string       `json:"delay"`
	Untouched string       `json:"untouched"` // the directory of the collection before the first event
	Risks     []string     `json:"risks"`
}

// Run makes the collections that Dir lacks. A series that was interrupted goes on with a new cluster.
func (c *Campaign) Run(ctx context.Context) error {
	events, err := loadEvents()
	if err != nil {
		return err
	}
	events = slices.DeleteFunc(events, func(e *Event) bool { return !c.Only.MatchString(e.Name) })
	if len(events) == 0 {
		return fmt.Errorf("no event matches %q", c.Only)
	}
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	all := plan(events, c.Seed, c.Count, c.MaxDelay)
	failures := make([]error, len(all))
	var g errgroup.Group
	g.SetLimit(max(c.Jobs, 1))
	for i, s := range all {
		s.steps = slices.DeleteFunc(s.steps, func(st step) bool {
			_, err := os.Stat(filepath.Join(c.Dir, st.name(), recordFile))
			return err == nil
		})
		g.Go(func() error {
			for len(s.steps) > 0 && ctx.Err() == nil {
				tried, err := c.runSeries(ctx, s)
				failures[i], s.steps = errors.Join(failures[i], err), s.steps[tried:]
			}
			return nil
		})
	}
	return errors.Join(append(failures, g.Wait(), ctx.Err())...)
}

// runSeries starts a cluster and takes steps until one fails. It returns how many it tried.
func (c *Campaign) runSeries(ctx context.Context, s series) (tried int, err error) {
	first := s.steps[0]
	running, err := cluster.Start(ctx, c.Release, s.kind, cluster.Options{PreviousMinor: first.PreviousMinor}, c.Coldplane)
	if err != nil {
		return len(s.steps), err
	}
	defer func() { err = errors.Join(err, running.Close()) }()
	r := record{Cluster: s.kind, Untouched: fmt.Sprintf("%02d-untouched", first.number)}
	if err := c.take(ctx, running, r.Untouched, step{Event: &Event{}, delay: minDelay}); err != nil {
		return len(s.steps), fmt.Errorf("%s: %w", r.Untouched, err)
	}
	for i, st := range s.steps {
		began := time.Now()
		if err := c.take(ctx, running, st.name(), st); err != nil {
			return i + 1, fmt.Errorf("%s: %w", st.name(), err)
		}
		r.Events, r.Risks, r.Node, r.Delay = append(r.Events, st.name()), append(r.Risks, st.Risks...), st.node, st.delay.String()
		data, err := json.Marshal(r)
		if err := errors.Join(err, os.WriteFile(filepath.Join(c.Dir, st.name(), recordFile), data, 0o644)); err != nil {
			return i + 1, err
		}
		fmt.Fprintf(c.Progress, "collected %-52s %-5s delay %-6s %4.0fs\n", st.name(), s.kind, st.delay, time.Since(began).Seconds())
	}
	return len(s.steps), nil
}

// take lets an event happen, waits until the cluster works again and then for the delay, and collects.
func (c *Campaign) take(ctx context.Context, running *cluster.Cluster, name string, st step) error {
	dir := filepath.Join(c.Dir, name)
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755)); err != nil {
		return err
	}
	transcript, err := os.Create(filepath.Join(dir, "transcript.txt"))
	if err != nil {
		return err
	}
	defer transcript.Close()
	session := runner.NewSession(running, transcript)
	nodes := []string{st.node}
	if st.Rolling {
		nodes = nil
		for _, n := range running.Nodes {
			nodes = append(nodes, n.Name)
		}
	}
	for _, node := range nodes {
		if err := session.Perform(ctx, "event", st.actions(node, st.it)...); err != nil {
			return err
		}
		works := scenario.Action{Node: scenario.All, Until: fmt.Sprint("working ", time.Now().Unix())}
		if err := session.Perform(ctx, "recovery", works); err != nil {
			return err
		}
	}
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(st.delay):
	}
	if err := runner.Collect(ctx, running, dir); err != nil {
		return err
	}
	// On a busy host a cluster can fail by itself. An alarm would then be right, so the collection does not count.
	return session.Perform(ctx, "after the collection", scenario.Action{Node: scenario.All, Run: "healthy"})
}

// Judge analyzes the collections in dir.
func Judge(ctx context.Context, coldplane, dir string) (Results, error) {
	files, err := filepath.Glob(filepath.Join(dir, "*", recordFile))
	if err != nil {
		return nil, err
	}
	var results Results
	untouched := map[string]*runner.Report{}
	for _, file := range files {
		var r record
		data, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(data, &r)
		}
		if err != nil {
			return nil, fmt.Errorf("%s: %w", file, err)
		}
		if untouched[r.Untouched] == nil {
			if untouched[r.Untouched], err = runner.AnalyzeBundles(ctx, coldplane, filepath.Join(dir, r.Untouched)); err != nil {
				return nil, err
			}
		}
		report, err := runner.AnalyzeBundles(ctx, coldplane, filepath.Dir(file))
		if err != nil {
			return nil, err
		}
		results = append(results, judge(filepath.Base(filepath.Dir(file)), report, untouched[r.Untouched], r.Risks))
	}
	return results, nil
}
