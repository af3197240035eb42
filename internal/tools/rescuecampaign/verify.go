package rescuecampaign

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"text/tabwriter"

	bolt "go.etcd.io/bbolt"
)

// A fileCount sums what coldplane verify said of database files.
type fileCount struct {
	files, refused int
	// Those that it called restorable have the true keys, damage that one file cannot reveal, or other wrong keys.
	exact, unrevealable, wrong int
	undamaged, wronglyRefused  int
}

func (c *fileCount) add(o fileCount) {
	*c = fileCount{c.files + o.files, c.refused + o.refused, c.exact + o.exact, c.unrevealable + o.unrevealable, c.wrong + o.wrong,
		c.undamaged + o.undamaged, c.wronglyRefused + o.wronglyRefused}
}

// verifyAll judges verify on each database and snapshot among the inputs.
func (t *trial) verifyAll(ctx context.Context, coldplane string, v *verdict) error {
	for _, m := range t.members {
		if file := filepath.Join(m.dir, databasePath); errorOf(os.Stat(file)) == nil {
			if err := t.verify(ctx, coldplane, v, file, m); err != nil {
				return err
			}
		}
	}
	if t.snapshot == "" {
		return nil
	}
	return t.verify(ctx, coldplane, v, filepath.Join(t.inputs(), t.snapshot), &member{})
}

func (t *trial) verify(ctx context.Context, coldplane string, v *verdict, file string, m *member) error {
	run := func(args ...string) (int, []byte, []byte, error) {
		return execute(ctx, coldplane, args, filepath.Join(t.dir, args[0]+".out"), filepath.Join(t.dir, args[0]+".err"))
	}
	code, stdout, stderr, err := run("verify", file, "-o", "json")
	if err != nil {
		return err
	}
	var said struct {
		Files []struct{ Snapshot struct{ Restorable bool } }
	}
	restorable := json.Unmarshal(stdout, &said) == nil && len(said.Files) == 1 && said.Files[0].Snapshot.Restorable
	if code != exitRefused && code != exitNothing && (code != 0 || !restorable) {
		v.violate("verify", "%s: exit code %d, restorable: %t: %.400s", file, code, restorable, stderr)
	}
	if v.verified.files++; !m.databaseDamaged {
		if v.verified.undamaged++; code != 0 {
			v.verified.wronglyRefused++
			v.violate("undamaged and not restorable", "%s%s", stdout, stderr)
		}
	}

	const peer = "http://127.0.0.1:2380"
	dir := filepath.Join(t.dir, "verified")
	defer os.RemoveAll(dir)
	code, _, stderr, err = run("snapshot", "restore", file, "--skip-hash-check", "--data-dir", dir, "--name", "a", "--initial-cluster", "a="+peer, "--initial-advertise-peer-urls", peer)
	switch {
	case err != nil:
		return err
	case restorable != (code == 0) || bytes.Contains(stderr, []byte("goroutine ")):
		v.violate("verify and restore disagree", "%s: restorable: %t, exit code %d: %.400s", file, restorable, code, stderr)
	case restorable:
		t.judgeRestored(v, filepath.Join(dir, databasePath), m)
	default:
		v.verified.refused++
	}
	return nil
}

func (t *trial) judgeRestored(v *verdict, restored string, m *member) {
	got, _, err := readDatabase(restored)
	switch want := t.recording.History.at(got.Revision); {
	case err == nil && maps.Equal(got.Keys, want):
		v.verified.exact++
	case err == nil && m.databaseDamaged && unrevealable(restored, m.undamaged):
		v.verified.unrevealable++
	default:
		v.verified.wrong++
		v.violate("restorable and wrong", "%s has %d keys at revision %d, which differ from etcd's %d (%v)", m.dir, len(got.Keys), got.Revision, len(want), err)
	}
}

// unrevealable reports damage that one file without a checksum cannot show: it has every record of the undamaged
// one, with the same revision and length, and no other. Only bytes inside records differ, and no page of them became zeros.
func unrevealable(damaged, undamaged string) bool {
	got, gotErr := outline(damaged)
	want, wantErr := outline(undamaged)
	return gotErr == nil && wantErr == nil && slices.Equal(got, want)
}

type recordOutline struct {
	revision string
	length   int
	zeroPage bool
}

func outline(path string) (all []recordOutline, err error) {
	db, err := bolt.Open(path, 0o600, &bolt.Options{ReadOnly: true, Timeout: patience})
	if err != nil {
		return nil, err
	}
	defer db.Close()
	zeros := make([]byte, db.Info().PageSize)
	err = db.View(func(tx *bolt.Tx) error {
		return tx.Bucket([]byte("key")).ForEach(func(k, v []byte) error {
			all = append(all, recordOutline{string(k), len(v), bytes.Contains(v, zeros)})
			return nil
		})
	})
	return all, err
}

// writeVerified prints a row for each kind of trial. Its numbers are files.
func (r *Result) writeVerified(w io.Writer) error {
	const all = "all files"
	var names []string
	rows := map[string]*fileCount{all: {}}
	for i, t := range r.trials {
		if rows[t.kind.name] == nil {
			names, rows[t.kind.name] = append(names, t.kind.name), &fileCount{}
		}
		rows[t.kind.name].add(r.verdicts[i].verified)
		rows[all].add(r.verdicts[i].verified)
	}
	tw := tabwriter.NewWriter(w, 0, 0, 2, ' ', 0)
	fmt.Fprintln(tw, "\nVERIFY\tFILES\tREFUSED\tEXACT\tUNREVEALABLE\tWRONG\tUNDAMAGED\tOF THESE REFUSED")
	for _, name := range append(names, all) {
		if c := rows[name]; c.files > 0 {
			fmt.Fprintf(tw, "%s\t%d\t%d\t%d\t%d\t%d\t%d\t%d\n", name, c.files, c.refused, c.exact, c.unrevealable, c.wrong, c.undamaged, c.wronglyRefused)
		}
	}
	return tw.Flush()
}
