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

	"github.com/spf13/cobra"

	"coldplane/lab/internal/campaign"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
)

func campaignCommand() *cobra.Command {
	var (
		c                                     campaign.Campaign
		version, programDir, only, out, saved string
	)
	run := func(ctx context.Context) (results campaign.Results, err error) {
		if saved != "" {
			return campaign.Reanalyze(ctx, c.Coldplane, saved, c.Only)
		}
		if err := node.Isolate(); err != nil {
			return nil, err
		}
		if c.Release, err = programs.Get(ctx, version, programDir); err != nil {
			return nil, err
		}
		if c.Seed == 0 {
			c.Seed = 1 + rand.Uint64N(1e9)
		}
		c.Dir = filepath.Join(out, fmt.Sprintf("%s-%d", c.Release.Version, c.Seed))
		fmt.Printf("seed %d, Kubernetes %s, evidence in %s\n", c.Seed, c.Release.Version, c.Dir)
		return c.Run(ctx)
	}
	cmd := &cobra.Command{
		Use:   "campaign",
		Short: "Start the components with wrong flags and files, and check that coldplane names them",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) (err error) {
			if c.Sample < 0 || c.Follow < 0 {
				return errors.New("--sample and --follow cannot be negative")
			}
			if c.Only, err = regexp.Compile(only); err != nil {
				return err
			}
			if c.Coldplane, err = exec.LookPath(c.Coldplane); err != nil {
				return fmt.Errorf("build coldplane, or name it with --coldplane: %w", err)
			}
			results, err := run(cmd.Context())
			if err != nil && len(results) == 0 {
				return err
			}
			return errors.Join(err, results.Print(os.Stdout), results.Check())
		},
	}
	f := cmd.Flags()
	f.StringVar(&version, "kubernetes", "new", "version of Kubernetes; new is "+programs.New+" and old is "+programs.Old)
	f.StringVar(&programDir, "programs", "", "take kubeadm, kubelet, kubectl and the three components from this directory")
	f.Uint64Var(&c.Seed, "seed", 0, "seed of the mistakes and of their order; 0 takes a random one")
	f.IntVar(&c.Sample, "sample", 260, "refusals to collect; 0 runs every mistake to its end")
	f.IntVar(&c.Follow, "follow", 32, "starts that are followed until they serve; later ones are cut short")
	f.StringVar(&only, "only", "", "run the trials whose COMPONENT/FLAG/MISTAKE matches this regular expression")
	f.StringVar(&c.Coldplane, "coldplane", "bin/coldplane", "the program under test")
	f.StringVar(&out, "out", "bin/campaign-results", "the evidence goes to VERSION-SEED in this directory")
	f.StringVar(&saved, "reanalyze", "", "start nothing, and analyze the evidence in this directory again")
	return cmd
}
