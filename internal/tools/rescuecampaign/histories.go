package rescuecampaign

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"golang.org/x/sync/errgroup"
)

// RunHistories runs the campaign of histories, whose trials mix all that was saved in the life
// of a cluster. It returns an error if it could not be carried out. Violations are in the result.
func (c Campaign) RunHistories(ctx context.Context) (*HistoryResult, error) {
	c.Dir = filepath.Join(c.Dir, fmt.Sprint("histories-", c.Seed))
	result, byLife := &HistoryResult{}, make([][]*historyTrial, c.Lives)
	for i := range c.Count {
		if name := fmt.Sprint(i + 1); c.Only == "" || c.Only == name {
			t := &historyTrial{campaign: c, name: name, mix: mixes[i/c.Lives%len(mixes)], rng: seeded(c.Seed, "history-"+name), dir: filepath.Join(c.Dir, "trial-"+name)}
			result.trials, byLife[i%c.Lives] = append(result.trials, t), append(byLife[i%c.Lives], t)
		}
	}
	if len(result.trials) == 0 {
		return nil, errors.New("the campaign has no such trial")
	}
	// A recording mostly waits for elections.
	err := inParallel(ctx, 2*c.Jobs, c.Lives, func(ctx context.Context, i int) error {
		if len(byLife[i]) == 0 {
			return nil
		}
		l, err := c.life(ctx, i)
		for _, t := range byLife[i] {
			t.life = l
		}
		return err
	})
	if err != nil {
		return nil, err
	}
	// The trials of a life run together, while its files are cached.
	trials := slices.Concat(byLife...)
	return result, inParallel(ctx, c.Jobs, len(trials), func(ctx context.Context, i int) error {
		t := trials[i]
		if err := t.run(ctx); err != nil {
			return fmt.Errorf("trial %s: %w", t.name, err)
		}
		c.Logf("trial %s (%s): exit code %d, %d violations", t.name, t.class, t.code, len(t.violations))
		if c.Only != "" {
			c.Logf("%s", strings.Join(t.story, "\n  "))
		} else if len(t.violations) == 0 {
			return os.RemoveAll(t.dir)
		}
		return nil
	})
}

func inParallel(ctx context.Context, jobs, n int, f func(context.Context, int) error) error {
	g, ctx := errgroup.WithContext(ctx)
	g.SetLimit(jobs)
	for i := range n {
		g.Go(func() error {
			if err := ctx.Err(); err != nil {
				return err
			}
			return f(ctx, i)
		})
	}
	return g.Wait()
}

// life loads a life, and first records it if it does not exist. A request can time out, and etcd
// does not survive every order of incidents, so each further attempt takes another order.
func (c Campaign) life(ctx context.Context, i int) (*life, error) {
	const attempts = 5
	name := fmt.Sprint("life-", i+1)
	dir := filepath.Join(c.Dir, name)
	l, err := loadLife(dir)
	if !errors.Is(err, fs.ErrNotExist) {
		return l, err
	}
	for attempt := range attempts {
		c.Logf("recording %s", name)
		if err = recordLife(ctx, c.Etcd, c.planLife(i), dir, seeded(c.Seed, fmt.Sprint(name, "-", attempt))); err == nil {
			l, err = loadLife(dir)
		}
		if err == nil || ctx.Err() != nil {
			break
		}
		c.Logf("%s failed: %v", name, err)
	}
	return l, err
}
