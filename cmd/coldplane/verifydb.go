package main

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"strings"
	"sync/atomic"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/etcdstore/opinion"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/bundle/decode/boltpage"
	"coldplane/report/columns"
)

const labelled = 15 // columns before what a label's line says

// verifyDB checks a snapshot or a raw database: its sum, its pages, its records,
// and says whether and how it restores.
func verifyDB(ctx context.Context, e *env, p string, f io.ReaderAt, size int64, jobs int, show *progress) (bool, error) {
	var done atomic.Int64
	before := bundle.StampOf(f)
	s, err := etcdstore.Read(ctx, f, size, etcdstore.Options{Workers: cmp.Or(jobs, runtime.GOMAXPROCS(0)), Trailer: true,
		Progress: func(bytes int64) { show.reading(p, done.Add(bytes), size) }})
	show.done()
	if ctx.Err() != nil {
		return false, ctx.Err()
	}
	if bundle.StampOf(f) != before {
		return false, &bundle.InputError{Path: p, What: "the file changed while it was being read", Hint: "save a snapshot and verify that (etcdctl snapshot save FILE), or stop etcd first"}
	}
	say := func(name, format string, a ...any) {
		w := e.text()
		fmt.Fprintf(w, "  %-12s %s\n", name, visible(fmt.Sprintf(format, a...)))
		_ = w.Flush() // as every other print to stdout
	}
	run := func(command string) {
		for _, l := range columns.Fold(visible(command), e.width-labelled) {
			fmt.Fprintf(e.out, "%*s%s\n", labelled, "", l)
		}
	}
	if err != nil {
		fmt.Fprintf(e.out, "%s: altered\n", visible(p))
		say("problem", "not readable as an etcd database: %v", err)
		return false, nil
	}
	state, problems := judgeDB(s)
	fmt.Fprintf(e.out, "%s: %s\n", visible(p), state)
	sum := map[etcdstore.Trailer]string{etcdstore.TrailerOK: ", SHA-256 matches", etcdstore.TrailerNone: ", no SHA-256"}[s.Trailer]
	say("snapshot", "%s%s", bundle.FormatBytes(size), sum)
	for i, x := range problems {
		if i == 20 {
			say("problem", "%d more", len(problems)-i)
			break
		}
		say("problem", "%s", x)
	}
	if s.Clean() {
		say("pages", "%d of %d bytes each, no damage", s.Pages.HWM, s.Pages.PageSize)
	}
	least, compacted := "", fmt.Sprintf("compacted at %d", s.Compacted())
	if !s.Whole() {
		least = "at least "
	}
	if !s.Meta.HasConsistentIndex && s.Compacted() == 0 {
		compacted = "compaction unknown"
	}
	say("revision", "%s%d, %s; %s%s in %s", least, s.MaxRev, compacted, least, counted(s.Live, "live key"), counted(s.Records, "record"))
	if last, ok := objectsOf(p, s).LastWrite(); ok {
		say("last write", "%s, %s ago", bundle.FormatTime(last.Time), bundle.FormatDuration(e.now().Sub(last.Time)))
	}
	if v := cmp.Or(s.Meta.StorageVersion, s.Meta.ClusterVersion); v != "" { // 3.4 and 3.5 store one of them
		say("version", "storage %s, cluster %s", v, cmp.Or(s.Meta.ClusterVersion, "unknown"))
	}
	for _, m := range s.Members {
		learner := ""
		if m.Learner {
			learner = " (learner)"
		}
		say("member", "%s %s %s%s", etcdstore.MemberID(m.ID), m.Name, strings.Join(m.PeerURLs, ","), learner)
	}
	for _, a := range s.Alarms {
		say("alarm", "%s on member %s. A cluster restored from this file rejects writes until the alarm is disarmed.", a.Type, etcdstore.MemberID(a.MemberID))
	}
	refused := false
	if state == "intact" || state == "unsealed" {
		if h, err := e.helper("on"); err == nil && h.Exe != "" && opinion.Fit(s) {
			o, err := opinion.Ask(ctx, h.Exe, h.Dir, s.File(), s.File().Size(), 0)
			if ctx.Err() != nil {
				return false, ctx.Err()
			}
			if err != nil {
				o = opinion.Opinion{Bolt: "skipped: " + err.Error()}
			}
			say("etcd check", "%s", o)
			refused = err == nil && o.Refused() != ""
		}
	}
	if refused {
		state = "refused by etcd"
	}
	if _, plain := f.(*os.File); !plain {
		say("note", "etcd's tools cannot read a compressed or archived file. Extract the database first, and restore the extracted file.")
	}
	sayRestorable(say, run, p, s, state)
	return state == "intact" || state == "unsealed", nil
}

// objectsOf reads the Kubernetes objects of a file that stands alone.
func objectsOf(p string, s *etcdstore.Store) *objects.Set {
	return objects.New(&etcddb.DB{File: &bundle.File{Node: &bundle.Node{}, Input: &bundle.Input{}, Path: p}, Store: s})
}

// judgeDB names the state of a file and what is wrong with it.
func judgeDB(s *etcdstore.Store) (state string, problems []string) {
	if s.Scrubbed() {
		return "altered", []string{"this is a scrubbed copy and must not be restored (values are overwritten; keys, revisions and sizes are unchanged)"}
	}
	state = "intact"
	switch s.Trailer {
	case etcdstore.TrailerNone:
		state = "unsealed"
	case etcdstore.TrailerMismatch:
		state = "altered"
		problems = append(problems, "the SHA-256 at the end does not match the content")
	case etcdstore.TrailerUnreadable:
		state = "altered"
		problems = append(problems, "the end of the file cannot be read")
	}
	for _, d := range s.Damage {
		problems = append(problems, d.String())
		if d.Class == boltpage.Truncated {
			state = "incomplete"
		}
	}
	if n := s.Undecoded + s.Strange + s.Malformed; n > 0 {
		problems = append(problems, counted(n, "malformed record"))
	}
	if s.MissingTotal > 0 {
		problems = append(problems, fmt.Sprintf("%s after the last compaction, starting at %d", counted(s.MissingTotal, "missing revision"), s.Missing[0].From))
	}
	if rest := s.Rest(); rest != "" && s.Clean() {
		problems = append(problems, rest)
		if state = "ambiguous"; s.Size%512 > 0 && s.Size%512 < 32 {
			state = "incomplete"
		}
	}
	if len(problems) > 0 && (state == "intact" || state == "unsealed") {
		state = "altered"
	}
	return state, problems
}
