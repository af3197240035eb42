// Package kinedb is the fact about a node's kine database. It presents the rows as an
// etcd store, so that everything that reads stored objects works on both.
package kinedb

import (
	"errors"
	"io"
	"syscall"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/bundle"
	"coldplane/internal/evidence/distro"
	"coldplane/internal/evidence/kine"
	"coldplane/internal/evidence/layout"
)

// A DB is a kine database. Store is nil, and Err says why, when its rows are not
// available. Info can be known even then.
type DB struct {
	*etcddb.DB
	Info kine.Info
}

// Measured reports whether Info is known.
func (d *DB) Measured() bool { return d.Info.PageSize > 0 }

// WALRef points at the -wal file, whether or not the input has it.
func (d *DB) WALRef() bundle.Ref {
	if f, err := d.File.Node.Stat(d.File.Origin + kine.WALSuffix); err == nil {
		return f.Ref()
	}
	return d.Ref()
}

// OnNode reads the kine database of a node.
var OnNode = &analyze.Fact[*DB]{
	Name:  "kinedb.file",
	Kinds: []bundle.Kind{bundle.KindStore},
	Compute: func(c *analyze.Ctx) (*DB, error) {
		for _, f := range Candidates(c.Node()) {
			d := &DB{DB: &etcddb.DB{File: f, Kine: true}}
			err := d.read(c)
			switch {
			case c.Context().Err() != nil:
				return nil, c.Context().Err()
			case errors.Is(err, kine.ErrNotKine) && !wellKnown(f):
				continue
			case err != nil:
				d.Err = d.gap(err)
			}
			d.OmitLost(c)
			return d, nil
		}
		return nil, analyze.Missing(bundle.KindStore, c.Node().Name, bundle.NotCollected, "no etcd database in the input")
	},
}

// OmitLost keeps rules from passing on a database that may lack its newest rows.
func (d *DB) OmitLost(c *analyze.Ctx) {
	switch {
	case d.Info.Torn:
		c.Omit(d.missing(bundle.Damaged, "the database changed while it was copied"))
	case d.Info.WALDamage != "":
		c.Omit(d.missing(bundle.Damaged, d.Info.WALDamage))
	}
}

// Candidates are the files where distributions keep the database, then SQLite files at
// the top of the input.
func Candidates(n *bundle.Node) (files []*bundle.File) {
	places := []string{layout.Of(n).SQLite}
	for _, d := range distro.All { // the database alone does not show the distribution
		places = append(places, d.Default().SQLite)
	}
	for _, p := range places {
		if p != "" {
			if f, err := n.Stat(p); err == nil {
				files = append(files, f)
			}
		}
	}
	for _, pattern := range []string{"/*", "/db/*.db", "/server/db/*.db"} {
		for _, f := range n.Glob(pattern) {
			if f.Mode.IsRegular() && isSQLite(f) {
				files = append(files, f)
			}
		}
	}
	return files
}

// wellKnown reports a file that is meant to be kine's, whatever it holds.
func wellKnown(f *bundle.File) bool { return f.Name() == "state.db" }

func isSQLite(f *bundle.File) bool {
	open := f.Peek // any other file must still be listed as not read
	if f.Cut != "" {
		open = f.OpenPart
	}
	c, err := open()
	if err != nil {
		return false
	}
	defer c.Close()
	return kine.IsSQLite(c)
}

func (d *DB) read(c *analyze.Ctx) error {
	main, err := d.File.Open()
	if err != nil {
		return err
	}
	defer main.Close()
	var wal io.ReaderAt
	if f, err := d.File.Node.Stat(d.File.Origin + kine.WALSuffix); err == nil {
		// A collector merges the log into the database and only lists the file.
		if content, err := f.Open(); err == nil {
			defer content.Close()
			wal = content
		} else if bundle.ReasonOf(err) != bundle.Redacted {
			return err
		}
	}
	spooled, err := kine.Open(c.Context(), c.Set().SpoolDir(), main, wal)
	if err != nil {
		return err
	}
	defer spooled.Close()
	if spooled.Info.Summary {
		d.Info = spooled.Info
		return d.missing(bundle.Redacted, "only a summary of the kine database was collected")
	}
	records, err := c.Set().TempFile()
	if err != nil {
		return err
	}
	if d.Store, err = convert(c.Context(), spooled, records, c.Jobs()); err == nil {
		d.Info = spooled.Info
	}
	return err
}

// gap turns an error of read into a gap of the report.
func (d *DB) gap(err error) error {
	switch {
	case bundle.ReasonOf(err) != "":
		return err
	case errors.Is(err, kine.ErrDamaged), errors.Is(err, kine.ErrNotKine):
		return d.missing(bundle.Damaged, err.Error())
	case errors.Is(err, syscall.ENOSPC), errors.Is(err, syscall.EDQUOT), errors.Is(err, syscall.EFBIG):
		return d.missing(bundle.SpoolFull, "not enough space for a copy of the SQLite database; choose another directory with --spool")
	}
	return d.missing(bundle.Unreadable, err.Error())
}

func (d *DB) missing(r bundle.Reason, detail string) *bundle.MissingError {
	return &bundle.MissingError{Evidence: d.File.Origin, Node: d.File.Node.Name, Reason: r, Detail: detail, Ref: d.Ref()}
}
