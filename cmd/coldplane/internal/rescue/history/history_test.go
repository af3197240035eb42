package history

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"flag"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"testing"

	"google.golang.org/protobuf/encoding/protowire"

	"coldplane/bundle/decode/walframe"
	"coldplane/bundle/decode/walframe/walframetest"
	"coldplane/internal/evidence/etcdrecord"
)

var seeds = flag.Uint64("seeds", 3, "simulated members of TestNothingWrongIsCertain")

const page = 4096

// damages change a database. Those of pages take single pages: a long value whose later pages are
// replaced by those of another is what no single copy can reveal.
var damages = []func(db []byte, s *simulation, r *rand.Rand) []byte{
	func(db []byte, _ *simulation, _ *rand.Rand) []byte { return db },
	func([]byte, *simulation, *rand.Rand) []byte { return nil },
	func(db []byte, _ *simulation, r *rand.Rand) []byte { return db[:r.IntN(len(db))] },
	func(db []byte, _ *simulation, r *rand.Rand) []byte {
		from := r.IntN(2)
		clear(db[from*page : (from+1+r.IntN(2))*page])
		return db
	},
	func(db []byte, _ *simulation, r *rand.Rand) []byte {
		for range 1 + r.IntN(6) {
			clear(db[r.IntN(len(db)/page)*page:][:page])
		}
		return db
	},
	func(db []byte, _ *simulation, r *rand.Rand) []byte {
		a, b := firstPage(db, r), firstPage(db, r)
		for i := range page {
			db[a+i], db[b+i] = db[b+i], db[a+i]
		}
		return db
	},
	func(db []byte, s *simulation, r *rand.Rand) []byte { // a write that never reached the disk
		old := s.copies[r.IntN(len(s.copies))]
		for range 3 {
			if at := firstPage(db, r); at < len(old) && (old[at+12] == 0 || db[at+12] == 0 || bytes.Equal(old[at:at+64], db[at:at+64])) {
				copy(db[at:at+page], old[at:])
			}
		}
		return db
	},
}

// firstPage returns the offset of a page that has a header.
func firstPage(db []byte, r *rand.Rand) int {
	for {
		if at := r.IntN(len(db)/page) * page; overwritten(db[at:], 1, int64(at), page) {
			return at
		}
	}
}

func source(name string, db []byte, log []walframe.Segment) Source {
	s := Source{Name: name, Log: log}
	if db != nil {
		s.Database = bytes.NewReader(db)
	}
	return s
}

func TestNothingWrongIsCertain(t *testing.T) {
	for seed := range *seeds {
		s := simulate(t, seed, 500)
		files, sure, live := len(s.log.Files()), 0, 0
		for trial := range 10 * len(damages) {
			r := rand.New(rand.NewPCG(seed, uint64(trial)))
			purged := r.IntN(files + 1)
			log, cut := s.segments(purged), trial%len(damages) > 0 && purged < files && r.IntN(4) == 0
			if cut {
				log[r.IntN(len(log))].Size = r.Int64N(100_000)
			}
			sources := []Source{source("member", damages[trial%len(damages)](s.database(), s, r), log)}
			if r.IntN(4) == 0 {
				sources = append(sources, source("backup", s.copies[r.IntN(len(s.copies))], nil))
			}
			name := fmt.Sprintf("seed %d, trial %d, %d of %d segments purged, %d sources", seed, trial, purged, files, len(sources))
			h, err := Read(t.Context(), sources, Options{Progress: quiet})
			if errors.Is(err, ErrNothing) && (purged == files || cut) {
				continue
			} else if err != nil {
				t.Errorf("%s: %v", name, err)
				continue
			}
			if h.Proven() > s.latest() || h.Proven() < s.latest() && h.Doubts.OpenEnd() == "" {
				t.Errorf("%s: ends at revision %d of %d without notice", name, h.Proven(), s.latest())
			}
			wrong, certain := s.judge(h, h.Latest())
			want := len(s.truth[s.latest()])
			if sure, live = sure+certain, live+want; (purged == 0 && !cut || trial%len(damages) == 0 && purged < files) && (certain != want || len(h.Gaps(h.Latest())) > 0) {
				t.Errorf("%s: %d of %d keys are certain, gaps %v", name, certain, want, h.Gaps(h.Latest()))
			}
			for _, span := range h.Reachable() {
				rev := span.From + r.Int64N(span.To-span.From+1)
				earlier, certain := s.judge(h, rev)
				if purged == 0 && !cut && certain != len(s.truth[rev]) {
					t.Errorf("%s: %d of %d keys are certain at revision %d", name, certain, len(s.truth[rev]), rev)
				}
				for _, w := range earlier {
					wrong = append(wrong, fmt.Sprintf("at revision %d, %s", rev, w))
				}
			}
			if len(wrong) > 0 {
				t.Errorf("%s: %d wrong claims: %s", name, len(wrong), wrong[0])
			}
		}
		if 2*sure < live {
			t.Errorf("seed %d: only %d of %d keys are certain", seed, sure, live)
		}
	}
}

func TestOnlyAChecksumProvesASnapshot(t *testing.T) {
	db := simulate(t, 1, 100).database()
	sum := sha256.Sum256(db)
	for name, c := range map[string]struct {
		end  []byte
		open bool
	}{
		"a snapshot": {sum[:], false},
		"a database that was cut off in its unused end": {make([]byte, sha256.Size), true},
	} {
		h, err := Read(t.Context(), []Source{source("m", slices.Concat(db, c.end), nil)}, Options{Progress: quiet})
		if err != nil {
			t.Fatal(err)
		}
		if (h.Doubts.OpenEnd() != "") != c.open {
			t.Errorf("%s: open end %q", name, h.Doubts.OpenEnd())
		}
	}
}

func TestAnotherHistoryIsRefused(t *testing.T) {
	a, b := simulate(t, 1, 300), simulate(t, 2, 300)
	for name, sources := range map[string][]Source{
		"two databases":        {source("a", a.database(), nil), source("b", b.database(), nil)},
		"two logs":             {source("a", nil, a.segments(0)), source("b", nil, b.segments(0))},
		"a database and a log": {source("a", a.database(), b.segments(0))},
		"a backup and a log":   {source("a", a.copies[len(a.copies)-3], nil), source("b", nil, b.segments(len(b.log.Files())-2))},
	} {
		if _, err := Read(t.Context(), sources, Options{Progress: quiet}); !errors.As(err, new(*ForkError)) {
			t.Errorf("%s: %v", name, err)
		}
	}
	backup := source("b", b.database(), nil)
	backup.Optional = true
	h, err := Read(t.Context(), []Source{source("a", a.database(), a.segments(0)), backup}, Options{Progress: quiet})
	if err != nil {
		t.Fatal(err)
	}
	if wrong, _ := a.judge(h, h.Latest()); len(wrong) > 0 || len(h.Findings) != 2 {
		t.Errorf("with a backup of another cluster: %v, %v", wrong, h.Findings)
	}
}

// The index of a snapshot from before a restore may be below, within or above the new log.
func TestLogAfterRestoreIsNotTakenAsApplied(t *testing.T) {
	s := simulate(t, 1, 100)
	for _, puts := range []int{1, 60, 200} {
		w := walframetest.New(1, 2, 1<<20)
		w.Conf(1, walframe.AddNode, 1, &walframe.MemberInfo{ID: 1}, false)
		w.Mark(1, 1, 1)
		for i := range puts {
			w.Put(2, fmt.Sprint("/new/", i), 10)
		}
		w.State(2, 1, w.Index())
		f := w.Files()[0]
		log := []walframe.Segment{{Name: f.Name, Size: int64(len(f.Data)), R: bytes.NewReader(f.Data)}}
		h, err := Read(t.Context(), []Source{source("member", nil, log), source("backup", s.database(), nil)}, Options{Progress: quiet})
		if err != nil {
			t.Fatal(err)
		}
		old, _ := h.KeyAt("/cold/03", h.Latest())
		if k, _ := h.KeyAt("/new/0", h.Latest()); k.State != Uncertain || old.State != Uncertain || h.Doubts.OpenEnd() == "" {
			t.Errorf("%d puts: the first is %q, a key of the backup is %q, open end %q", puts, k.State, old.State, h.Doubts.OpenEnd())
		}
	}
}

func TestCopiesDoNotVote(t *testing.T) {
	s := simulate(t, 1, 300)
	const key = "/cold/03"
	value := s.truth[s.latest()][key].Value
	flipped := bytes.ReplaceAll(s.database(), value[:8], append(bytes.Clone(value[:7]), value[7]^1))
	bad, good := source("bad", flipped, nil), source("good", s.database(), nil)
	for name, c := range map[string]struct {
		sources []Source
		want    State
	}{
		"the log":        {[]Source{source("bad", flipped, s.segments(0))}, Certain},
		"two members":    {[]Source{bad, good, source("other", s.database(), nil)}, Uncertain},
		"earlier copies": {[]Source{bad, source("a", s.copies[len(s.copies)-2], nil), source("b", s.copies[len(s.copies)-3], nil)}, Certain},
		"one against 1":  {[]Source{bad, good}, Uncertain},
	} {
		h, err := Read(t.Context(), c.sources, Options{Progress: quiet})
		if err != nil {
			t.Fatal(err)
		}
		k, _ := h.KeyAt(key, h.Latest())
		if got, _ := h.Value(k.Version); k.State != c.want || len(c.sources) != 2 && !bytes.Equal(got, value) {
			t.Errorf("%s: %s with %.20q", name, k.State, got)
		}
	}
}

// A purged log has entries whose outcome is never settled. Their values count all the same.
func TestChangedBitIsFoundInAPurgedLog(t *testing.T) {
	for seed := range *seeds {
		s := simulate(t, seed, 300)
		for purged := 1; purged < len(s.log.Files()); purged++ {
			for key, kv := range s.truth[s.latest()] {
				start := protowire.AppendBytes(nil, kv.Value)[:12]
				if !slices.ContainsFunc(s.log.Files()[purged:], func(f walframetest.File) bool { return bytes.Contains(f.Data, start) }) {
					continue
				}
				flipped := bytes.ReplaceAll(s.database(), start, append(bytes.Clone(start[:11]), start[11]^1))
				h, err := Read(t.Context(), []Source{source("m", flipped, s.segments(purged))}, Options{Progress: quiet})
				if err != nil {
					t.Fatal(err)
				}
				if wrong, _ := s.judge(h, h.Latest()); len(wrong) > 0 {
					t.Errorf("seed %d, %d segments purged, a bit of %s: %s", seed, purged, key, wrong[0])
				}
			}
		}
	}
}

func TestChangedKeyIsDisputedByAFreePage(t *testing.T) {
	s := simulate(t, 1, 300)
	db, key := s.database(), []byte("/cold/03")
	h, err := Read(t.Context(), []Source{source("m", db, nil)}, Options{Progress: quiet})
	if err != nil {
		t.Fatal(err)
	}
	k, _ := h.KeyAt(string(key), h.Latest())
	at := bytes.LastIndex(db[:k.record.offset], key)
	free := append(bytes.Clone(db[at-etcdrecord.RevisionBytes-2:int(k.record.offset)+k.Size]), make([]byte, 2*page)...)
	db = append(bytes.ReplaceAll(db, key, []byte("/cold/x3")), free[:2*page]...)
	if h, err = Read(t.Context(), []Source{source("m", db, nil)}, Options{Progress: quiet}); err != nil {
		t.Fatal(err)
	}
	if k, _ := h.KeyAt(string(key), h.Latest()); k.Reason != CopiesDiffer {
		t.Errorf("%s is %q, %q", key, k.State, k.Reason)
	}
}

// Three members have committed /a. What follows is in the logs of some.
func TestOnlyCommittedEntriesAreCertain(t *testing.T) {
	member := func(id uint64, more func(*walframetest.Writer)) Source {
		w := walframetest.New(id, 9, 1<<16)
		for peer := range uint64(3) {
			w.Conf(1, walframe.AddNode, peer+1, &walframe.MemberInfo{ID: peer + 1}, false)
		}
		w.Put(2, "/a", 10)
		logRequest(w, update("/a", "again", 2))
		w.State(2, 1, w.Index())
		more(w)
		f := w.Files()[0]
		return source(fmt.Sprint(id), nil, []walframe.Segment{{Name: f.Name, Size: int64(len(f.Data)), R: bytes.NewReader(f.Data)}})
	}
	nothing, holds := func(*walframetest.Writer) {}, func(w *walframetest.Writer) { w.Put(2, "/b", 10) }
	wentOn := func(w *walframetest.Writer) { w.Put(2, "/c", 10); w.State(2, 1, w.Index()) }
	replaced := func(w *walframetest.Writer) { w.Leader(3); w.State(3, 2, w.Index()) }
	for name, c := range map[string]struct {
		sources []Source
		want    State
		open    bool
	}{
		"one member":              {[]Source{member(1, holds)}, Uncertain, true},
		"the same member twice":   {[]Source{member(1, holds), member(1, holds)}, Uncertain, true},
		"a minority":              {[]Source{member(1, holds), member(2, nothing)}, Uncertain, true},
		"a minority of all three": {[]Source{member(1, holds), member(2, nothing), member(3, nothing)}, "", false},
		"an older copy of it":     {[]Source{member(1, holds), member(1, nothing), member(3, nothing)}, Uncertain, true},
		"an old copy of a third":  {[]Source{member(1, func(w *walframetest.Writer) { wentOn(w); holds(w) }), member(2, wentOn), member(3, nothing)}, Uncertain, true},
		"a majority":              {[]Source{member(1, holds), member(2, holds)}, Certain, false},
		"replaced by a new term":  {[]Source{member(1, holds), member(2, replaced)}, "", false},
		"replaced in its own log": {[]Source{member(1, func(w *walframetest.Writer) { holds(w); w.Entry(3, w.Index(), 0, nil) })}, "", true},
	} {
		h, err := Read(t.Context(), c.sources, Options{Progress: quiet})
		if err != nil {
			t.Fatal(err)
		}
		a, _ := h.KeyAt("/a", h.Latest())
		if b, _ := h.KeyAt("/b", h.Latest()); a.State != Certain || b.State != c.want || (h.Doubts.OpenEnd() != "") != c.open {
			t.Errorf("%s: /a is %s, /b is %q, open end %q", name, a.State, b.State, h.Doubts.OpenEnd())
		}
	}
}

func TestSizeIsEstimated(t *testing.T) {
	h, err := Read(t.Context(), []Source{source("m", simulate(t, 1, 300).database(), nil)}, Options{Progress: quiet})
	if err != nil {
		t.Fatal(err)
	}
	s := h.Snapshot(h.Latest(), func(yield func(Version) bool) {
		for k := range h.At(h.Latest()) {
			yield(k.Version)
		}
	})
	size, _, err := s.Write(t.Context(), filepath.Join(t.TempDir(), "db"), quiet)
	if off := float64(s.Bytes()) / float64(size); err != nil || off < 0.9 || off > 1.1 {
		t.Errorf("estimated %d bytes, wrote %d: %v", s.Bytes(), size, err)
	}
}

func TestSpans(t *testing.T) {
	var s spans
	for _, a := range []Span{{10, 12}, {20, 25}, {13, 14}, {5, 4}, {30, 30}, {24, 29}} {
		s.add(a.From, a.To)
	}
	if !slices.Equal(s, spans{{10, 14}, {20, 30}}) || !slices.Equal(s.outside(2, 40), spans{{2, 9}, {15, 19}, {31, 40}}) || !slices.Equal(s.outside(12, 17), spans{{15, 17}}) {
		t.Errorf("%v, outside %v", s, s.outside(2, 40))
	}
	if !s.covers(20, 30) || s.covers(14, 20) || !s.covers(7, 6) {
		t.Error("covers")
	}
}

// Contract: whatever a database and a log hold, reading them and walking the result neither panics nor hangs.
func FuzzRead(f *testing.F) {
	s := simulate(f, 1, 60)
	log := s.log.Files()[0]
	f.Add(s.database(), bytes.TrimRight(log.Data, "\x00"))
	f.Fuzz(func(t *testing.T, db, segment []byte) {
		h, err := Read(t.Context(), []Source{source("m", db, []walframe.Segment{{Name: log.Name, Size: int64(len(segment)), R: bytes.NewReader(segment)}})}, Options{Progress: quiet})
		if err != nil {
			return
		}
		for k := range h.At(h.Latest()) {
			if _, err := h.Value(k.Version); err != nil {
				t.Errorf("%q: %v", k.Key, err)
			}
		}
	})
}

func TestShortcutAgreesWithEtcd(t *testing.T) {
	s := simulate(t, 1, 500)
	for purged := range len(s.log.Files()) - 1 {
		for _, db := range [][]byte{nil, s.database()} {
			var results [2][]string
			for i := range results {
				in, err := readSources(t.Context(), []Source{source("m", db, s.segments(purged))}, Options{Progress: quiet})
				s.must(err)
				entries := in.members[0].log.entries
				if !slices.ContainsFunc(entries, func(e entry) bool { return e.usual }) {
					t.Fatal("no entry takes the shortcut")
				}
				for j := range entries {
					entries[j].usual = entries[j].usual && i == 0
				}
				groups, err := in.combine(t.Context())
				s.must(err)
				for _, r := range groups[0].records {
					results[i] = append(results[i], fmt.Sprint(r, groups[0].doubts[r.key]))
				}
			}
			if !slices.Equal(results[0], results[1]) {
				t.Errorf("%d segments purged, %d bytes of database: %d and %d records, which differ", purged, len(db), len(results[0]), len(results[1]))
			}
		}
	}
}
