// Package series runs the steps of a campaign, several in a row on each cluster, and keeps
// what they collect. A campaign that was interrupted takes only the steps that it lacks.
package series

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/programs"
)

// Settings are what every campaign on running clusters is told.
type Settings struct {
	Release   *programs.Release
	Coldplane string // the program that collects
	Dir       string // each step gets a directory in it
	Seed      uint64
	Count     int
	MaxDelay  time.Duration
	Jobs      int            // clusters that run at once, with at most twice as many control plane nodes
	Only      *regexp.Regexp // of the names of what the seed draws from
	Progress  io.Writer

	HostRuntime bool // no cluster gets containerd 2
	Again       bool // steps that have a record are taken too
}

// A Step ends with a collection.
type Step interface{ Dir() string }

// A Series is the steps that follow each other on one cluster.
type Series[S Step] struct {
	Kind   cluster.Kind
	Traits []cluster.Trait
	Steps  []S
}

// DrawTraits gives each series its traits. They have a random source of their own, so a seed's steps do not depend on them.
func DrawTraits[S Step](seed uint64, all []Series[S], except ...cluster.Trait) []Series[S] {
	random := rand.New(rand.NewPCG(seed, 1))
	for i := range all {
		all[i].Traits = cluster.DrawTraits(random, all[i].Kind, except...)
	}
	return all
}

// dealRuntimes gives one of every two clusters containerd 2, again from a random source of its own.
func dealRuntimes[S Step](seed uint64, all []Series[S]) []Series[S] {
	next := Dealer(rand.New(rand.NewPCG(seed, 3)), [][]cluster.Trait{nil, {cluster.Containerd2}})
	all = slices.Clone(all)
	for i := range all {
		all[i].Traits = slices.Concat(all[i].Traits, next())
	}
	return all
}

// recordFile is written last, so a collection that has it is complete.
const recordFile = "event.json"

// Run takes the steps that have no record yet. take starts a cluster, takes steps until one
// fails, and returns how many it tried. The rest go on with a new cluster.
func Run[S Step](ctx context.Context, c Settings, all []Series[S], take func(context.Context, Series[S]) (int, error)) error {
	if err := os.MkdirAll(c.Dir, 0o755); err != nil {
		return err
	}
	if !c.HostRuntime {
		// A build beside running clusters would slow them down.
		if _, err := programs.Containerd(ctx); err != nil {
			return err
		}
		all = dealRuntimes(c.Seed, all)
	}
	failures := make([]error, len(all))
	var g errgroup.Group
	g.SetLimit(max(c.Jobs, 1))
	var host gate
	// Most of the load comes from control plane nodes.
	nodes := semaphore.NewWeighted(int64(max(2*c.Jobs, len(cluster.Three.Nodes()))))
	for i, s := range all {
		s.Steps = slices.DeleteFunc(s.Steps, func(st S) bool {
			_, err := os.Stat(filepath.Join(c.Dir, st.Dir(), recordFile))
			return err == nil && !c.Again
		})
		g.Go(func() error {
			size := int64(len(s.Kind.Nodes()))
			if err := nodes.Acquire(ctx, size); err != nil {
				return err
			}
			defer nodes.Release(size)
			for len(s.Steps) > 0 && ctx.Err() == nil {
				if err := host.enter(ctx); err != nil {
					return err
				}
				tried, err := take(ctx, s)
				host.leave()
				failures[i], s.Steps = errors.Join(failures[i], err), s.Steps[tried:]
			}
			return nil
		})
	}
	return errors.Join(append(failures, g.Wait(), ctx.Err())...)
}

// Begin empties a step's directory and creates its transcript.
func Begin(dir string) (*os.File, error) {
	if err := errors.Join(os.RemoveAll(dir), os.Mkdir(dir, 0o755)); err != nil {
		return nil, err
	}
	return os.Create(filepath.Join(dir, "transcript.txt"))
}

// Finish marks a step's directory as complete, with a record of what happened.
func Finish(dir string, record any) error {
	data, err := json.Marshal(record)
	if err != nil {
		return err
	}
	return os.WriteFile(filepath.Join(dir, recordFile), data, 0o644)
}

// Each calls visit with the directory and the record of every complete step of a campaign.
func Each[R any](campaign string, visit func(dir string, record R) error) error {
	files, err := filepath.Glob(filepath.Join(campaign, "*", recordFile))
	if err != nil {
		return err
	}
	for _, file := range files {
		var record R
		data, err := os.ReadFile(file)
		if err == nil {
			err = json.Unmarshal(data, &record)
		}
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		if err := visit(filepath.Dir(file), record); err != nil {
			return err
		}
	}
	return nil
}

// Delay draws a time that is uniform on a logarithmic scale, because the first minute is the hard one.
func Delay(random *rand.Rand, shortest, longest time.Duration) time.Duration {
	stretch := math.Pow(float64(longest)/float64(shortest), random.Float64())
	return time.Duration(float64(shortest) * stretch).Round(time.Second)
}

// Sleep waits for a time, or until the context ends.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-time.After(d):
		return nil
	}
}

// Dealer returns a function that deals cards from shuffled decks, so that all come up equally often.
func Dealer[T any](random *rand.Rand, cards []T) func() T {
	var deck []int
	return func() T {
		if len(deck) == 0 {
			deck = random.Perm(len(cards))
		}
		card := cards[deck[0]]
		deck = deck[1:]
		return card
	}
}
