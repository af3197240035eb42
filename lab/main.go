// Command lab breaks real Kubernetes control planes and mends them by coldplane's plans.
package main

import (
	"context"
	"log"
	"os"
	"os/exec"
	"os/signal"
	"syscall"

	"github.com/spf13/cobra"
)

func main() {
	log.SetFlags(0)
	root := &cobra.Command{
		Use:           "lab",
		Short:         "Break real Kubernetes control planes and mend them by coldplane's plans",
		SilenceUsage:  true,
		SilenceErrors: true,
	}
	root.AddCommand(bloatCommand(), fillCommand(), walksCommand(), timerCommand(), scoreCommand())
	root.AddCommand(runCommand(), campaignCommand(), harmlessCommand(), faultsCommand(), incidentsCommand(), proceduresCommand(), settingsCommand(), slowCommand(),
		upgradesCommand(), surveyCommand(), kineCommand(), postmortemCommand(), examplesCommand(), programsCommand(), execCommand(), expireCommand(), probeCommand(), inventoryCommand())
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
	err := root.ExecuteContext(ctx)
	stop()
	if exit, ok := err.(*exec.ExitError); ok { // of the command that exec ran
		os.Exit(exit.ExitCode())
	}
	if err != nil {
		log.Fatal("lab: ", err)
	}
}
