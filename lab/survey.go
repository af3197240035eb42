package main

import (
	"context"
	"fmt"
	"log"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/programs"
	"coldplane/lab/internal/survey"
)

func surveyCommand() *cobra.Command {
	var values, examples bool
	cmd := &cobra.Command{
		Use:   "survey VERSION...",
		Short: "Record the flags, feature gates and APIs of real releases of Kubernetes and etcd",
		Args:  cobra.MinimumNArgs(1),
		RunE: func(cmd *cobra.Command, versions []string) error {
			ctx := cmd.Context()
			newest, err := programs.Get(ctx, "new", "")
			if err != nil {
				return err
			}
			ask := func(version string) (survey.Answers, error) {
				var major, minor int
				if _, err := fmt.Sscanf(version, "%d.%d", &major, &minor); err != nil {
					return nil, fmt.Errorf("want a version like 1.34.3: %w", err)
				}
				if major == 3 {
					dir, err := programs.BuildEtcd(ctx, version)
					if err != nil {
						return nil, err
					}
					return survey.Etcd(ctx, dir, minor)
				}
				dir, err := programs.Install(ctx, version)
				if err != nil {
					return nil, err
				}
				return survey.Kubernetes(ctx, dir, newest.Etcd, minor)
			}
			for _, version := range versions {
				log.Printf("asking %s", version)
				if examples {
					set, err := programs.Install(ctx, version)
					if err != nil {
						return err
					}
					return survey.TryExamples(ctx, set, newest.Etcd)
				}
				if values {
					if err := surveyValues(ctx, version); err != nil {
						return fmt.Errorf("%s: %w", version, err)
					}
					continue
				}
				answers, err := ask(version)
				if err == nil {
					err = answers.Write(version)
				}
				if err != nil {
					return fmt.Errorf("%s: %w", version, err)
				}
			}
			return nil
		},
	}
	cmd.Flags().BoolVar(&values, "values", false, "record the types, limits and words of the flags instead")
	cmd.Flags().BoolVar(&examples, "examples", false, "try testdata/examples.txt on one version instead")
	return cmd
}

func surveyValues(ctx context.Context, version string) error {
	install, names := programs.Install, programs.Components
	if strings.HasPrefix(version, "3.") {
		install, names = programs.BuildEtcd, []string{"etcd"}
	}
	dir, err := install(ctx, version)
	if err != nil {
		return err
	}
	return survey.WriteValues(ctx, dir, version, names...)
}
