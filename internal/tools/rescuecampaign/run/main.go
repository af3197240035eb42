// Command run is the campaigns rescue and histories of `make campaign`. Its arguments are directories that
// each hold the programs of one release of etcd, oldest first. It fails if any trial has a violation.
package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"os/signal"
	"strings"
	"syscall"

	"github.com/spf13/pflag"

	"coldplane/internal/tools/rescuecampaign"
)

func main() {
	log.SetFlags(log.Ltime)
	c := rescuecampaign.Campaign{Logf: log.Printf}
	pflag.StringVar(&c.Coldplane, "coldplane", "bin/coldplane", "the program to test")
	pflag.Uint64Var(&c.Seed, "seed", 0, "the seed; 0 takes a random one")
	pflag.IntVar(&c.Count, "count", 500, "the number of damages, or of trials with --lives")
	pflag.IntSliceVar(&c.Members, "members", []int{1, 3}, "the sizes of the clusters")
	pflag.IntVar(&c.Jobs, "jobs", 2, "how many trials run at once")
	pflag.StringVar(&c.Dir, "keep", "", "keep the recordings in this directory, and use those that are there")
	pflag.StringVar(&c.Only, "only", "", "run only this trial, such as 17 or r3, and keep its files")
	pflag.IntVar(&c.Lives, "lives", 0, "run the campaign of histories, on this many clusters")
	pflag.Parse()
	for _, dir := range pflag.Args() {
		c.Etcd = append(c.Etcd, rescuecampaign.ProgramsIn(dir))
	}
	if err := run(c); err != nil {
		log.Fatal(err)
	}
}

// An outcome is the result of either campaign.
type outcome interface {
	Failed() []string
	WriteViolations(io.Writer)
	WriteTable(io.Writer) error
}

func run(c rescuecampaign.Campaign) (err error) {
	if len(c.Etcd) == 0 || c.Jobs < 1 {
		return errors.New("name at least one directory of etcd's programs, and at least one job")
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	if c.Seed == 0 {
		c.Seed = 1 + rand.Uint64N(1e9)
	}
	keep := c.Dir != "" || c.Only != ""
	if c.Dir == "" {
		if c.Dir, err = os.MkdirTemp("", "rescue-campaign-"); err != nil {
			return err
		}
	}
	log.Printf("seed %d, files in %s", c.Seed, c.Dir)
	var result outcome
	target := "rescue-campaign"
	if c.Lives > 0 {
		target = "rescue-histories"
		result, err = c.RunHistories(ctx)
	} else {
		result, err = c.Run(ctx)
	}
	if err != nil {
		return err
	}
	result.WriteViolations(os.Stdout)
	if err := result.WriteTable(os.Stdout); err != nil {
		return err
	}
	if failed := result.Failed(); len(failed) > 0 {
		return fmt.Errorf("violations in the trials %s. Repeat one with: make %s SEED=%d COUNT=%d KEEP=%s ONLY=%s",
			strings.Join(failed, ", "), target, c.Seed, c.Count, c.Dir, failed[0])
	}
	if h, ok := result.(*rescuecampaign.HistoryResult); ok && c.Only == "" && !h.CompleteEnough() {
		return errors.New("too few of the provable trials are COMPLETE")
	}
	if keep {
		return nil
	}
	return os.RemoveAll(c.Dir)
}
