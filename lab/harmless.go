package main

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"time"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/harmless"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
)

func harmlessCommand() *cobra.Command {
	var (
		c                                     = harmless.Campaign{Progress: os.Stdout}
		version, programDir, only, out, saved string
	)
	prepare := func(ctx context.Context) (err error) {
		if c.Count < 1 || c.MaxDelay < 5*time.Second {
			return errors.New("--count must be at least 1, and --max-delay at least 5s")
		}
		if c.Only, err = regexp.Compile(only); err != nil {
			return err
		}
		if err := node.Isolate(); err != nil {
			return err
		}
		if c.Release, err = programs.Get(ctx, version, programDir); err != nil {
			return err
		}
		if c.Seed == 0 {
			c.Seed = 1 + rand.Uint64N(1e9)
		}
		c.Dir = filepath.Join(out, fmt.Sprintf("%s-%d", c.Release.Version, c.Seed))
		fmt.Printf("seed %d, Kubernetes %s, bundles in %s\n", c.Seed, c.Release.Version, c.Dir)
		return nil
	}
	cmd := &cobra.Command{
		Use:   "harmless",
		Short: "Restart, upgrade, harden and repair clusters, and check that coldplane raises no alarm",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			ctx := cmd.Context()
			if c.Coldplane, err = exec.LookPath(c.Coldplane); err != nil {
				return fmt.Errorf("build coldplane, or name it with --coldplane: %w", err)
			}
			var incomplete error
			if c.Dir = saved; saved == "" {
				if err := prepare(ctx); err != nil {
					return err
				}
				if err := c.Run(ctx); err != nil {
					incomplete = fmt.Errorf("some collections are missing; the same command with --seed %d makes them: %w", c.Seed, err)
				}
			}
			if ctx.Err() != nil {
				return incomplete
			}
			results, err := harmless.Judge(ctx, c.Coldplane, c.Dir)
			if err != nil {
				return errors.Join(incomplete, err)
			}
			results.Print(os.Stdout)
			return errors.Join(incomplete, results.Check())
		},
	}
	f := cmd.Flags()
	f.StringVar(&version, "kubernetes", "new", "version of Kubernetes, 1.33 or later; new is "+programs.New)
	f.StringVar(&programDir, "programs", "", "take kubeadm, kubelet, kubectl and the three components from this directory")
	f.Uint64Var(&c.Seed, "seed", 0, "seed of the events, clusters and delays; 0 takes a random one")
	f.IntVar(&c.Count, "count", 42, "collections to make")
	f.DurationVar(&c.MaxDelay, "max-delay", 5*time.Minute, "longest time between a cluster's recovery and the collection")
	f.IntVar(&c.Jobs, "jobs", 1, "clusters that run at once")
	f.StringVar(&only, "only", "", "draw from the events whose names match this regular expression")
	f.StringVar(&c.Coldplane, "coldplane", "bin/coldplane", "the program under test")
	f.StringVar(&out, "out", "bin/harmless-results", "the bundles go to VERSION-SEED in this directory")
	f.StringVar(&saved, "reanalyze", "", "start nothing, and analyze the bundles in this directory again")
	return cmd
}
