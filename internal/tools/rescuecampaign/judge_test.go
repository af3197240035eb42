package rescuecampaign

import (
	"bytes"
	"encoding/binary"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	bolt "go.etcd.io/bbolt"
	"go.etcd.io/etcd/api/v3/mvccpb"
	"google.golang.org/protobuf/proto"
)

// A rescued is a trial with a perfect outcome, for a test to spoil.
type rescued struct {
	*trial
	code   int
	report report
	served state
}

func stored(key string, rev int64) *mvccpb.KeyValue {
	return &mvccpb.KeyValue{Key: []byte(key), ModRevision: rev, Value: []byte("value of " + key + strings.Repeat(".", 1000))}
}

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newRescued has key-a at revision 2 and key-d at 3. Its log is purged and missing.
func newRescued(t *testing.T) *rescued {
	t.Helper()
	rec := &recording{Members: 1, LogFrom: 3, Acknowledged: 3, dir: t.TempDir(), Final: state{Revision: 3, Leases: map[int64]int64{7: 60}, Auth: []string{"role root"}}}
	path := filepath.Join(rec.dataDir(0), databasePath)
	check(t, os.MkdirAll(filepath.Dir(path), 0o700))
	db, err := bolt.Open(path, 0o600, nil)
	check(t, err)
	r := &rescued{code: exitUncertain, report: report{Revision: 3, Auth: "kept"}, served: rec.Final}
	check(t, db.Update(func(tx *bolt.Tx) error {
		b, err := tx.CreateBucket([]byte("key"))
		check(t, err)
		for _, kv := range []*mvccpb.KeyValue{stored("key-a", 2), stored("key-d", 3)} {
			check(t, b.Put(binary.BigEndian.AppendUint64(nil, uint64(kv.ModRevision)), must(proto.Marshal(kv))))
			rec.History = append(rec.History, event{Key: string(kv.Key), Version: versionOf(kv)})
			r.report.Keys = append(r.report.Keys, reportedKey{Key: string(kv.Key), State: certain, Written: true, Revision: kv.ModRevision})
		}
		return nil
	}))
	check(t, db.Close())
	l, err := readLayout(path)
	check(t, err)
	rec.layouts, r.served.Keys = []*layout{l}, rec.History.at(3)
	r.trial = &trial{recording: rec, kind: kind{damage: missingLog}, dir: filepath.Join(t.TempDir(), "trial")}
	_, err = r.prepare()
	check(t, err)
	return r
}

// flip changes the lowest bit of the last byte of a text in the database.
func (r *rescued) flip(t *testing.T, text string) {
	t.Helper()
	_, err := inDatabase(func(m *member, _ *rand.Rand, db []byte) string {
		m.flipped = 1
		db[bytes.Index(db, []byte(text))+len(text)-1] ^= m.flipped
		return ""
	})(r.members[0], nil)
	check(t, err)
}

func (r *rescued) serve(change func(*version)) {
	v := r.served.Keys["key-d"]
	change(&v)
	r.served.Keys["key-d"] = v
}

func (r *rescued) wrongValue() { r.serve(func(v *version) { v.Sum++ }) }

func (r *rescued) drop() {
	r.report.Keys = r.report.Keys[:1]
	delete(r.served.Keys, "key-d")
}

func (r *rescued) rename() {
	r.served.Keys["key-e"], r.report.Keys[1].Key = r.served.Keys["key-d"], "key-e"
	delete(r.served.Keys, "key-d")
}

func (r *rescued) wholeLog() { r.recording.LogFrom, r.members[0].logDamaged = 0, false }

// differ adds an intact member, and has key-d reported as differing between the two.
func (r *rescued) differ() {
	r.members = append(r.members, &member{layout: r.members[0].layout})
	r.report.Keys[1].State, r.report.Keys[1].Reason = "uncertain", "copies-differ"
}

func TestJudge(t *testing.T) {
	for _, c := range []struct {
		name         string
		spoil        func(*testing.T, *rescued)
		want         []string
		undetectable int
	}{
		{name: "perfect", spoil: func(_ *testing.T, r *rescued) { r.code = exitCertain; r.wholeLog() }},
		{name: "wrong value", spoil: func(_ *testing.T, r *rescued) { r.wrongValue() }, want: []string{"certain and wrong"}},
		{name: "wrong lease", spoil: func(_ *testing.T, r *rescued) { r.serve(func(v *version) { v.Lease = 7 }) }, want: []string{"certain and wrong"}},
		{name: "wrong and uncertain", spoil: func(_ *testing.T, r *rescued) { r.wrongValue(); r.report.Keys[1].State = "uncertain" }},
		{name: "invented key", spoil: func(_ *testing.T, r *rescued) { r.rename() }, want: []string{"unreported loss", "certain and wrong"}},
		{name: "silent loss", spoil: func(_ *testing.T, r *rescued) { r.drop() }, want: []string{"unreported loss"}},
		{name: "loss in a gap", spoil: func(_ *testing.T, r *rescued) { r.drop(); r.report.Gaps = []gap{{3, 3}} }},
		{name: "gap despite a whole log", spoil: func(_ *testing.T, r *rescued) { r.drop(); r.report.Gaps = []gap{{3, 3}}; r.wholeLog() }, want: []string{"incomplete"}},
		{name: "silently early", spoil: func(_ *testing.T, r *rescued) { r.drop(); r.report.Revision = 2 }, want: []string{"unreported loss"}},
		{name: "openly early", spoil: func(_ *testing.T, r *rescued) { r.drop(); r.report.Revision, r.report.LaterWritesMayBeLost = 2, true }},
		{name: "early with exit code 0", spoil: func(_ *testing.T, r *rescued) {
			r.drop()
			r.report.Revision, r.report.LaterWritesMayBeLost, r.code = 2, true, exitCertain
		}, want: []string{"exit code 0"}},
		{name: "another revision than asked", spoil: func(_ *testing.T, r *rescued) { r.rev = 2 }, want: []string{"revision"}},
		{name: "not written", spoil: func(_ *testing.T, r *rescued) { delete(r.served.Keys, "key-d") }, want: []string{"report differs from output"}},
		{name: "lost lease", spoil: func(_ *testing.T, r *rescued) { r.served.Leases = nil; r.wholeLog() }, want: []string{"incomplete"}},
		{name: "lost role", spoil: func(_ *testing.T, r *rescued) { r.served.Auth = nil }, want: []string{"unreported loss"}},
		{name: "copies differ", spoil: func(t *testing.T, r *rescued) { r.flip(t, "of key-d."); r.differ() }},
		{name: "copies differ in another record", spoil: func(t *testing.T, r *rescued) { r.flip(t, "of key-a."); r.differ() }, want: []string{"incomplete"}},
		{name: "copies differ and a log decides", spoil: func(t *testing.T, r *rescued) { r.flip(t, "of key-d."); r.differ(); r.wholeLog() }, want: []string{"incomplete"}},
		{name: "bit in the value", spoil: func(t *testing.T, r *rescued) { r.flip(t, "of key-d."); r.wrongValue() }, undetectable: 1},
		{name: "bit in the key", spoil: func(t *testing.T, r *rescued) { r.flip(t, "key-d"); r.rename() }, undetectable: 2},
		{name: "bit in another record", spoil: func(t *testing.T, r *rescued) { r.flip(t, "of key-a."); r.wrongValue() }, want: []string{"certain and wrong"}},
		{name: "bit in a confirmed value", spoil: func(t *testing.T, r *rescued) {
			r.flip(t, "of key-d.")
			r.wrongValue()
			r.report.Keys[1].Confirmed = true
		}, want: []string{"certain and wrong"}},
		{name: "bit with a second copy", spoil: func(t *testing.T, r *rescued) {
			r.flip(t, "of key-d.")
			r.wrongValue()
			check(t, copyFile(filepath.Join(r.members[0].original, databasePath), filepath.Join(r.inputs(), "snapshot.db")))
		}, want: []string{"certain and wrong"}},
	} {
		t.Run(c.name, func(t *testing.T) {
			r := newRescued(t)
			c.spoil(t, r)
			v, err := r.judge(r.code, &r.report, r.served)
			check(t, err)
			var rules []string
			for _, x := range v.violations {
				rules = append(rules, x.rule)
			}
			if !slices.Equal(rules, c.want) || v.undetectable != c.undetectable {
				t.Errorf("%d undetectable and %v, want %d and %q", v.undetectable, v.violations, c.undetectable, c.want)
			}
		})
	}
}
