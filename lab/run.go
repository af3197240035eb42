package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/sync/errgroup"
	"golang.org/x/sync/semaphore"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/programs"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
)

func runCommand() *cobra.Command {
	var (
		r                                runner.Runner
		version, programDir, scenarioDir string
		only                             string
		jobs, containerd                 int
		keep, externalEtcd               bool
		forms, traits                    []string
	)
	cmd := &cobra.Command{
		Use:   "run",
		Short: "Run scenarios",
		Args:  cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error {
			ctx := cmd.Context()
			if err := node.Isolate(); err != nil {
				return err
			}
			if len(forms) == 0 || slices.ContainsFunc(forms, func(f string) bool { return !slices.Contains(runner.Forms, runner.Form(f)) }) {
				return fmt.Errorf("--form is %v; use some of %v", forms, runner.Forms)
			}
			pattern, err := regexp.Compile(only)
			if err != nil {
				return err
			}
			scenarios, err := scenario.Load(scenarioDir, pattern)
			if err != nil {
				return err
			}
			switch containerd {
			case 1:
			case 2:
				traits = append(traits, string(cluster.Containerd2))
			default:
				return fmt.Errorf("--containerd is %d; use 1 for the host's, or 2 for %s", containerd, programs.ContainerdVersion)
			}
			all := cluster.Options{LivedIn: true}
			for _, name := range traits {
				all.Traits = append(all.Traits, cluster.Trait(name))
			}
			if err := all.Check(cluster.One); err != nil {
				return err
			}
			scenarios = slices.DeleteFunc(scenarios, func(s *scenario.Scenario) bool {
				err := vary(s, all.Traits, externalEtcd)
				if err != nil {
					fmt.Printf("skip %s: %v\n", s.Name, err)
				}
				return err != nil
			})
			if keep && len(scenarios) > 1 {
				return fmt.Errorf("--keep is for one scenario, and %d match", len(scenarios))
			}
			if r.Coldplane, err = exec.LookPath(r.Coldplane); err != nil {
				return fmt.Errorf("build coldplane, or name it with --coldplane: %w", err)
			}
			if r.Release, err = programs.Get(ctx, version, programDir); err != nil {
				return err
			}
			if keep {
				r.Hold = func(c *cluster.Cluster, dir string, result error) { hold(ctx, c, dir, result) }
			}
			return runAll(ctx, r, scenarios, forms, jobs)
		},
	}
	f := cmd.Flags()
	f.StringVar(&version, "kubernetes", "new", "version of Kubernetes; new is "+programs.New+" and old is "+programs.Old)
	f.IntVar(&containerd, "containerd", 1, "major version of containerd; 1 is the host's, and 2 builds "+programs.ContainerdVersion)
	f.StringSliceVar(&traits, "trait", nil, "give every scenario's cluster this trait, such as customized")
	f.BoolVar(&externalEtcd, "external-etcd", false, "run etcd on a node of its own, and skip the scenarios that touch its pod")
	f.StringVar(&programDir, "programs", "", "take kubeadm, kubelet, kubectl and the three components from this directory")
	f.StringVar(&scenarioDir, "scenarios", "lab/scenarios", "directory of the scenarios")
	f.StringVar(&only, "only", "", "run the scenarios whose names match this regular expression")
	f.IntVar(&jobs, "jobs", 1, "scenarios that run at once, with at most twice as many nodes")
	f.StringVar(&r.Coldplane, "coldplane", "bin/coldplane", "the program under test")
	f.StringVar(&r.Out, "out", "bin/lab-results", "bundles, reports and transcripts go to VERSION/NAME in this directory")
	f.BoolVar(&r.Capture, "capture", false, "stop after the first analysis")
	f.BoolVar(&r.Reboot, "reboot", false, "cut the power of the control plane between the fault and the analysis")
	f.BoolVar(&r.RebootLate, "reboot-late", false, "cut it between the analysis and the plan")
	f.StringSliceVar(&forms, "form", []string{"script", "sudo"}, fmt.Sprint("how plans are followed; the scenarios take these in turn, the largest first and then by name: ", runner.Forms))
	f.BoolVar(&r.FromTerminal, "from-terminal", false, "begin with the scenario's terminal, and collect only if the report asks for that")
	f.BoolVar(&r.Kill, "kill", false, "kill the script in every step that changes something, and run it again")
	f.IntVar(&r.Cut, "cut", 0, "cut off the plan after this many changes, and follow a new analysis; -1 does so after every change")
	f.DurationVar(&r.Quiet, "quiet-within", 90*time.Second, "how long the second analysis is repeated until it is quiet")
	f.BoolVar(&keep, "keep", false, "keep the cluster until an interrupt, for lab exec")
	return cmd
}

// vary changes a scenario's cluster as the flags say, or returns why the scenario does not fit them.
func vary(s *scenario.Scenario, traits []cluster.Trait, externalEtcd bool) error {
	if s.Containerd != 0 && (s.Containerd == 2) != slices.Contains(traits, cluster.Containerd2) {
		return fmt.Errorf("it needs --containerd %d", s.Containerd)
	}
	for _, t := range traits {
		if err := s.AddTrait(t); err != nil {
			return err
		}
	}
	if externalEtcd {
		return s.UseExternalEtcd()
	}
	return nil
}

func runAll(ctx context.Context, r runner.Runner, scenarios []*scenario.Scenario, forms []string, jobs int) error {
	var failed atomic.Int32
	var g errgroup.Group
	g.SetLimit(max(jobs, 1))
	// Too many nodes at once make etcd and the API servers slow, which the reports then rightly say.
	most := int64(max(2*jobs, 3))
	nodes := semaphore.NewWeighted(most)
	size := func(s *scenario.Scenario) int64 {
		return min(int64(len(s.Cluster.Nodes())+len(s.Options.Workers())), most)
	}
	slices.SortStableFunc(scenarios, func(a, b *scenario.Scenario) int { return cmp.Compare(size(b), size(a)) })
	for i, s := range scenarios {
		r := r
		r.Form = runner.Form(forms[i%len(forms)])
		g.Go(func() error {
			if nodes.Acquire(ctx, size(s)) != nil {
				return errors.New("interrupted")
			}
			defer nodes.Release(size(s))
			start := time.Now()
			result, why := "ok", ""
			if err := r.Run(ctx, s); err != nil {
				failed.Add(1)
				result = "FAIL"
				why, _, _ = strings.Cut("  "+err.Error(), "\n")
			}
			fmt.Printf("%-4s %s %-32s %-9s %4.0fs%s\n", result, r.Release.Version, s.Name, r.Form, time.Since(start).Seconds(), why)
			return nil
		})
	}
	if err := g.Wait(); err != nil {
		return err
	}
	if n := failed.Load(); n > 0 {
		return fmt.Errorf("%d of %d scenarios failed; see transcript.txt in %s/%s/NAME", n, len(scenarios), r.Out, r.Release.Version)
	}
	return nil
}
