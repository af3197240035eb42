package main

import (
	"context"
	"fmt"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/node"
)

// hold keeps a cluster until the lab is interrupted, with files in dir by which exec finds its nodes.
func hold(ctx context.Context, c *cluster.Cluster, dir string, result error) {
	if result != nil {
		log.Print(result)
	}
	for _, n := range c.All() {
		if !n.On() {
			continue
		}
		file := filepath.Join(dir, n.Name+".pid")
		if n.Machine != nil {
			fmt.Printf("For a shell: nsenter --mount --target %d %s\n", os.Getpid(), n.Command(ctx))
			continue
		}
		if err := os.WriteFile(file, fmt.Append(nil, n.PID()), 0o644); err != nil {
			log.Print(err)
			return
		}
		defer os.Remove(file)
	}
	log.Printf("the cluster runs until process %d is interrupted; enter it with: %s exec %s NODE", os.Getpid(), os.Args[0], dir)
	<-ctx.Done()
}

func execCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:     "exec DIR NODE [COMMAND...]",
		Aliases: []string{"shell"},
		Short:   "Run a command, or a shell, on a node that run --keep has kept",
		Long:    "DIR is the scenario's output directory. On the node, /run/lab/functions.sh has the functions that scenarios use.",
		Args:    cobra.MinimumNArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			pid, err := keptNode(args[0], args[1])
			if err != nil {
				return err
			}
			program := args[2:]
			if len(program) == 0 {
				program = []string{"bash"}
			}
			enter := node.Enter(context.Background(), pid, program...)
			enter.Env = append(enter.Env, "TERM="+os.Getenv("TERM"))
			enter.Stdin, enter.Stdout, enter.Stderr = os.Stdin, os.Stdout, os.Stderr
			return enter.Run()
		},
	}
	cmd.Flags().SetInterspersed(false)
	return cmd
}

// keptNode returns the id of a node's first process.
func keptNode(dir, name string) (int, error) {
	text, err := os.ReadFile(filepath.Join(dir, name+".pid"))
	if err != nil {
		return 0, fmt.Errorf("no node %s is kept: %w", name, err)
	}
	pid, err := strconv.Atoi(string(text))
	if err != nil {
		return 0, err
	}
	// The file outlives a lab that was killed, and the id may then be another process's.
	environment, _ := os.ReadFile(fmt.Sprintf("/proc/%d/environ", pid))
	if !slices.Contains(strings.Split(string(environment), "\x00"), "container=coldplane-lab") {
		return 0, fmt.Errorf("%s no longer runs", name)
	}
	return pid, nil
}
