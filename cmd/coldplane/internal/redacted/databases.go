package redacted

import (
	"errors"
	"io"
	"io/fs"
	"math"
	"os"
	"path"
	"runtime"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/bundle"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/model/kinedb"
)

func isDatabase(f *bundle.File, c bundle.Content) bool {
	return kine.IsSQLite(c) || bundle.Sniff(c, c.Size()) == bundle.FormatDB || f.Name() == "db" || path.Ext(f.Name()) == ".db"
}

// scrubDatabases opens the databases of a node through the filter. Whoever reads one later gets its error.
func (v *View) scrubDatabases(raw *analyze.Ctx, n *bundle.Node) {
	files := kinedb.Candidates(raw.Node())
	for _, db := range etcddb.Unread(raw) {
		files = append(files, db.File)
	}
	for _, original := range files {
		if f, err := n.Stat(original.Origin); err == nil {
			if c, err := f.Peek(); err == nil {
				c.Close()
			}
		}
	}
}

// database scrubs a database of etcd or kine. As in a bundle, one in which a secret survives is left out.
func (v *View) database(f *bundle.File, c bundle.Content) result {
	if f.Input.Redacted() {
		return result{forChecks: true}
	}
	out, err := v.raw.TempFile()
	if err != nil {
		return result{err: err}
	}
	size := c.Size()
	if kine.IsSQLite(c) {
		size, err = v.scrubKine(f, c, out)
	} else if err = out.Truncate(size); err == nil {
		_, err = redact.Store(v.ctx, c, size, out, redact.StoreOptions{Level: redact.LevelValues, Workers: runtime.GOMAXPROCS(0), Secret: v.scanner.Secret})
	}
	if err == nil {
		err = v.scanner.Screen(f.Path, io.NewSectionReader(out, 0, size))
	}
	switch _, ofDisk := errors.AsType[*fs.PathError](err); {
	case errors.Is(err, redact.ErrLeak):
		err = missing(f, bundle.Redacted, "it still contains a secret after scrubbing")
	case err != nil && !ofDisk && bundle.ReasonOf(err) == "":
		err = missing(f, bundle.Damaged, err.Error())
	}
	return result{content: io.NewSectionReader(out, 0, size), forChecks: true, err: err}
}

// scrubKine merges the write-ahead log into the copy.
func (v *View) scrubKine(f *bundle.File, c bundle.Content, out io.Writer) (int64, error) {
	var wal io.ReaderAt
	if log, err := v.nodes[f.Node.Name].Stat(f.Origin + kine.WALSuffix); err == nil && log.Input == f.Input {
		if content, err := log.Open(); err == nil {
			defer content.Close()
			wal = content
		} else if bundle.ReasonOf(err) != bundle.Redacted {
			return 0, err
		}
	}
	db, err := kine.Open(v.ctx, v.raw.SpoolDir(), c, wal)
	if err != nil {
		return 0, err
	}
	defer db.Close()
	scrubbed, err := db.Scrub(v.ctx, v.raw.SpoolDir(), v.values.ScrubRow)
	if err != nil {
		return 0, err
	}
	defer os.Remove(scrubbed.Name()) // on Windows it still has a name
	defer scrubbed.Close()
	return io.Copy(out, io.NewSectionReader(scrubbed, 0, math.MaxInt64))
}
