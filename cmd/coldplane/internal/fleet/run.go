package fleet

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"golang.org/x/sync/errgroup"
)

// Exit codes of analyze, also for what keeps it from being run.
const (
	exitBadInput    = 2
	exitFailure     = 4
	exitInterrupted = 130
)

// A Run analyzes the clusters of one shard that have no current record.
type Run struct {
	Source, Dest Store
	Shard        Shard
	Jobs         int    // clusters at once; at least 1
	TempDir      string // for downloads; absolute
	Settings     string // identifies the version and the options
	Analyze      Analyzer
	// Done is told of each cluster once its record is in Dest, one call at a time.
	Done func(r Result, total int)
}

// A Result is what a run did with one cluster.
type Result struct {
	Status
	Flaws      string // of the report; see [Flaws]
	Verdict    string // of the report; "" if there is none
	Skipped    bool   // the record is from an earlier run
	NotFetched bool   // the error is that of the transfer
}

// Do ends early only if it is cancelled, a store is unreachable or a record
// cannot be written.
func (r Run) Do(ctx context.Context) error {
	skip, err := destEntry(r.Source, r.Dest)
	if err != nil {
		return err
	}
	clusters, err := listClusters(ctx, r.Source, skip)
	if err != nil {
		return err
	}
	if len(clusters) == 0 {
		return &LocationError{r.Source.String(), "no clusters found", "put one bundle, or one folder of bundles, per cluster directly in it"}
	}
	clusters = slices.DeleteFunc(clusters, func(c cluster) bool { return !r.Shard.has(c.name) })
	if d, ok := r.Dest.(dirStore); ok {
		if err := d.prepare(); err != nil {
			return err
		}
	}
	recorded, err := recordNames(ctx, r.Dest)
	if err != nil {
		return err
	}
	var mu sync.Mutex
	g, running := errgroup.WithContext(ctx)
	g.SetLimit(r.Jobs)
	for _, c := range clusters {
		if running.Err() != nil {
			break
		}
		g.Go(func() error {
			_, hasRecord := slices.BinarySearch(recorded, c.name)
			res, err := r.one(running, c, hasRecord)
			if err == nil {
				mu.Lock()
				defer mu.Unlock()
				r.Done(res, len(clusters))
			}
			return err
		})
	}
	return cmp.Or(g.Wait(), ctx.Err())
}

// one brings a cluster's record up to date.
func (r Run) one(ctx context.Context, c cluster, hasRecord bool) (Result, error) {
	if len(c.entries) > 1 {
		return r.record(ctx, c, Result{Status: Status{Error: sameName(c.entries), ExitCode: exitBadInput}}, nil)
	}
	fingerprint, err := c.fingerprint(ctx, r.Source, r.Settings)
	if err != nil {
		return r.notFetched(ctx, c, err, hasRecord) // the record may still be current
	}
	if hasRecord {
		b, err := readRecord(ctx, r.Dest, c.name)
		if err != nil {
			return Result{}, err
		}
		if old := decodeRecord(b); old.Fingerprint == fingerprint {
			res := Result{Status: old.Status, Skipped: true}
			if old.Report != nil {
				res.Flaws, res.Verdict = Flaws(old.Report), Verdict(old.Report)
			}
			return res, nil
		}
	}
	scratch, err := os.MkdirTemp(r.TempDir, "coldplane-fleet-*")
	if err != nil {
		return Result{}, err
	}
	defer os.RemoveAll(scratch)
	dir, err := c.fetch(ctx, r.Source, filepath.Join(scratch, "input"))
	if err != nil {
		return r.notFetched(ctx, c, err, false)
	}
	a, err := r.Analyze(ctx, dir, c.entries[0].Key, scratch)
	if err != nil {
		return Result{}, err
	}
	if a.ExitCode == exitInterrupted { // Ctrl-C may reach analyze first
		return Result{}, context.Canceled
	}
	res := Result{Status: Status{Error: a.Error, ExitCode: a.ExitCode}}
	if a.Error == "" || a.ExitCode == exitBadInput { // a crash may be the machine's fault
		res.Fingerprint = fingerprint
	}
	if rep := decodeRecord(a.Report).Report; rep != nil {
		if res.Flaws, res.Verdict = Flaws(rep), Verdict(rep); nothingRecognized(rep) {
			res.Error = "nothing recognized in " + c.entries[0].Key + "; run coldplane analyze on it for details"
			res.ExitCode = exitBadInput
		}
	}
	return r.record(ctx, c, res, a.Report)
}

// notFetched records that a cluster could not be read, for the next run to try again.
func (r Run) notFetched(ctx context.Context, c cluster, err error, keepRecord bool) (Result, error) {
	res := Result{Status: Status{Cluster: c.name, Error: "cannot fetch the input: " + err.Error(), ExitCode: exitFailure}, NotFetched: true}
	var unsafe unsafeKeyError
	var noFile noFileError
	switch {
	case errors.Is(err, errUnreachable):
		return Result{}, err
	case errors.As(err, &unsafe), errors.As(err, &noFile):
		return r.record(ctx, c, Result{Status: Status{Error: err.Error(), ExitCode: exitBadInput}}, nil)
	case keepRecord:
		return res, ctx.Err()
	}
	return r.record(ctx, c, res, nil)
}

func (r Run) record(ctx context.Context, c cluster, res Result, report []byte) (Result, error) {
	if ctx.Err() != nil && res.Error != "" { // the error may be the cancellation
		return Result{}, ctx.Err()
	}
	res.Cluster = c.name
	return res, Write(ctx, r.Dest, res.Status, report)
}

func sameName(entries []Entry) string {
	var keys []string
	for _, e := range entries {
		if e.Dir {
			e.Key += "/"
		}
		keys = append(keys, e.Key)
	}
	slices.Sort(keys)
	return fmt.Sprintf("%s have the same cluster name; rename one, or move them into one folder", strings.Join(keys, " and "))
}

// destEntry returns the name of dest if it is a folder directly in source. It
// refuses a dest that is source, or that lies in what would be a cluster.
func destEntry(source, dest Store) (string, error) {
	below, inside := strings.CutPrefix(address(dest), address(source))
	name := strings.TrimSuffix(below, "/")
	switch top, _, deeper := strings.Cut(name, "/"); {
	case !inside:
		return "", nil
	case name == "" || deeper && !notCluster.MatchString(top):
		return "", &LocationError{dest.String(), "the reports would be among the inputs in " + source.String(), "choose a location outside the inputs, or a folder of its own directly beside them"}
	}
	return name, nil
}

// address is a store's location in one spelling, with a final slash.
func address(s Store) string {
	d, ok := s.(dirStore)
	if !ok {
		return s.String()
	}
	existing, _ := filepath.Abs(string(d))
	for missing := ""; ; existing, missing = filepath.Dir(existing), filepath.Join(filepath.Base(existing), missing) {
		if real, err := filepath.EvalSymlinks(existing); err == nil || existing == filepath.Dir(existing) {
			return strings.TrimSuffix(filepath.ToSlash(filepath.Join(real, missing)), "/") + "/"
		}
	}
}
