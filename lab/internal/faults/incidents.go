package faults

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"coldplane/lab/internal/bench"
	"coldplane/lab/internal/cluster"
	"coldplane/lab/internal/probe"
	"coldplane/lab/internal/runner"
	"coldplane/lab/internal/scenario"
	"coldplane/lab/internal/series"
)

const (
	// MinDuration is the shortest time between a fault and its repair.
	MinDuration = time.Minute
	// Afterwards is the time from the repair to the collection in a measuring run.
	Afterwards = 5 * time.Minute
	// calm is how long everything has worked when a fault is made, so that the decoy's restart is no part of the incident.
	calm = 70 * time.Second
)

// A pastRecord says what was broken and repaired before a collection, and what the probes saw since the cluster's start.
type pastRecord struct {
	record
	Edited    []string     `json:"edited"` // the files that the fault wrote or removed
	Broke     time.Time    `json:"broke"`
	Repaired  time.Time    `json:"repaired"`
	Collected time.Time    `json:"collected"`
	Probes    probe.Record `json:"probes"`
}

// RunIncidents is the fault campaign with a repair before each collection, which comes some time after it.
func RunIncidents(ctx context.Context, c series.Settings, after time.Duration) error {
	all, err := drawSeries(c)
	if err != nil {
		return err
	}
	for _, s := range all {
		for i := range s.Steps {
			st := &s.Steps[i]
			st.faults, st.delay = st.faults[:1], max(st.delay, MinDuration)
		}
	}
	return series.Run(ctx, c, all, func(ctx context.Context, s series.Series[step]) (tried int, err error) {
		running, err := campaign(c).start(ctx, s.Kind, s.Traits)
		if err != nil {
			return len(s.Steps), err
		}
		defer func() { err = errors.Join(err, running.Close()) }()
		p := incidents{campaign(c), running, after}
		for i, st := range s.Steps {
			if err := p.take(ctx, s, st, i == 0); err != nil {
				fmt.Fprintf(c.Progress, "failed    %s\n", st.Dir())
				return i + 1, fmt.Errorf("%s: %w", st.Dir(), err)
			}
		}
		return len(s.Steps), nil
	})
}

// incidents follow each other on one cluster.
type incidents struct {
	campaign
	running *cluster.Cluster
	after   time.Duration
}

const startProbes = `ssl=/etc/ssl/etcd/ssl/admin-${HOSTNAME%%.*} client="$pki/etcd/healthcheck-client.crt $pki/etcd/healthcheck-client.key"
[ ! -e $ssl.pem ] || client="$ssl.pem $ssl-key.pem"
systemd-run --quiet --unit probe --setenv GOMAXPROCS=1 --property StandardOutput=append:$shared/probes-$HOSTNAME /run/lab/bin/lab probe $HOSTNAME $address $shared/super-admin.conf $client
sleep 3; systemctl is-active probe`

func (p incidents) take(ctx context.Context, s series.Series[step], st step, first bool) error {
	began, dir := time.Now(), filepath.Join(p.Dir, st.Dir())
	transcript, err := series.Begin(dir)
	if err != nil {
		return err
	}
	defer transcript.Close()
	session := runner.NewSession(p.running, transcript)
	before := scenario.Action{Node: scenario.All, Until: script("", "repair_all")} // the last decoy
	if first {
		before = scenario.Action{Node: scenario.All, Run: script("", startProbes)}
	}
	if err := session.Perform(ctx, "before", before, bench.AllWork); err != nil {
		return err
	}
	r, prepared := pastRecord{record: record{Cluster: s.Kind, Traits: s.Traits, Delay: st.delay.String()}}, ""
	r.Decoy, r.Faults, err = inject(ctx, p.running, session, st, func() error {
		err := p.awaitCalm(ctx, began)
		r.Broke, prepared = time.Now(), p.undoSteps(ctx, st)
		return err
	})
	if err != nil {
		return err
	}
	r.Edited = editedFiles(p.undoSteps(ctx, st)[len(prepared):])
	if err := series.Sleep(ctx, st.delay); err != nil {
		return err
	}
	r.Repaired = time.Now()
	if err := session.Perform(ctx, "repair", scenario.Action{Node: st.faults[0].node, Until: script("", undoDir(1)+"repair")}, bench.AllWork); err != nil {
		return err
	}
	if err := series.Sleep(ctx, p.after-time.Since(r.Repaired)); err != nil {
		return err
	}
	if err := runner.Collect(ctx, p.running, dir); err != nil {
		return err
	}
	r.Collected = time.Now()
	if r.Probes, err = p.probes(); err != nil {
		return err
	}
	_, r.Broken = r.outage()
	fmt.Fprintf(p.Progress, "collected %-26s %-7s broken %-5t %4.0fs %v\n", st.Dir(), s.Kind, r.Broken, time.Since(began).Seconds(), s.Traits)
	return series.Finish(dir, r)
}

func (p incidents) probes() (probe.Record, error) {
	files, _ := filepath.Glob(p.running.Shared("probes-*"))
	return probe.Read(files...)
}

// awaitCalm waits until no probe has failed for a while. On a new cluster, that counts from the start of the probes.
func (p incidents) awaitCalm(ctx context.Context, since time.Time) error {
	ctx, cancel := context.WithTimeout(ctx, 5*time.Minute)
	defer cancel()
	for {
		record, err := p.probes()
		if err != nil {
			return err
		}
		last := since.Add(-calm / 2)
		for _, s := range record.Outages(time.Now()) {
			last = slices.MaxFunc([]time.Time{last, s.To}, time.Time.Compare)
		}
		if time.Since(last) >= calm {
			return nil
		}
		if err := series.Sleep(ctx, calm-time.Since(last)); err != nil {
			return fmt.Errorf("probes keep failing before the fault: %w", err)
		}
	}
}

// undoSteps are the notes on how to undo a fault and its preparation. There are none before the first change.
func (p incidents) undoSteps(ctx context.Context, st step) string {
	steps, _ := p.running.Node(st.faults[0].node).Run(ctx, undoDir(1)+"cat $undo_dir/steps 2>/dev/null")
	return steps
}

var restoresFile = regexp.MustCompile(`(?m)^(?:cat \S+ >|rm -f )(/[^\s*]+)(?: &&|$)`)

func editedFiles(undoSteps string) (files []string) {
	for _, m := range restoresFile.FindAllStringSubmatch(undoSteps, -1) {
		files = append(files, m[1])
	}
	return files
}
