package cli

import (
	"os"
	"path/filepath"
	"slices"

	"coldplane/bundle"
	"coldplane/bundle/decode/walframe"
)

const arrangeLog = "copy each member's .wal files to DIR/member/wal and its database to DIR/member/snap/db, and give each DIR"

// A walDir is an input that etcd had as its --wal-dir.
type walDir struct {
	path     string
	segments []diskFile
}

// A diskFile is an open file outside a set.
type diskFile struct {
	*os.File
	size int64
}

func (f diskFile) Size() int64      { return f.size }
func (f diskFile) OSFile() *os.File { return f.File }

// openWALDir opens an input that a set has refused. It fails unless that is a directory of log segments.
func openWALDir(refusal *bundle.MissingError) (walDir, error) {
	d := walDir{path: refusal.Evidence}
	entries, _ := os.ReadDir(d.path) // the refusal says what is wrong
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".wal" {
			continue
		}
		f, size, err := openInput(filepath.Join(d.path, e.Name()))
		if err != nil {
			d.close()
			return d, err
		}
		d.segments = append(d.segments, diskFile{f, size})
	}
	if len(d.segments) == 0 {
		return d, &bundle.InputError{Path: d.path, What: refusal.Detail, Hint: "correct this input or leave it out. If it is a write-ahead log, " + arrangeLog}
	}
	return d, nil
}

func (d walDir) close() {
	for _, f := range d.segments {
		f.Close()
	}
}

// addWALDir gives a log to the only data directory that has none.
func (in *historyInputs) addWALDir(d walDir) error {
	lacking := slices.DeleteFunc(slices.Clone(in.dirs), func(i int) bool { return in.sources[i].Log != nil })
	if len(lacking) != 1 {
		return usagef(arrangeLog, "%s is a write-ahead log, which needs exactly one data directory without a log, and the inputs have %d", d.path, len(lacking))
	}
	s := &in.sources[lacking[0]]
	for _, f := range d.segments {
		if lockedByEtcd(f) {
			return usagef("stop etcd, or copy member/snap to DIR/member/snap, then this directory to DIR/member/wal, and give DIR", "etcd is running on %s", d.path)
		}
		in.files = append(in.files, openedFile{f, bundle.StampOf(f), s.Name})
		s.Log = append(s.Log, walframe.Segment{Name: filepath.Base(f.Name()), Size: f.size, R: f})
	}
	s.Name += " with " + d.path
	return nil
}
