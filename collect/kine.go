//go:build linux

package collect

import (
	"context"
	"errors"
	"io"
	"io/fs"
	"os"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/redact"
	"coldplane/internal/evidence/helm"
	"coldplane/internal/evidence/kine"
)

// kinePath returns the node's kine database, or "".
func (r *run) kinePath() string {
	if p := r.paths.layout.SQLite; p != "" {
		if _, err := r.root.lstat(p); !errors.Is(err, fs.ErrNotExist) {
			return p
		}
	}
	return ""
}

// A kineFiles is a kine database, opened.
type kineFiles struct {
	path          string
	main, wal     io.ReaderAt // wal is nil when there is none
	info          fs.FileInfo
	size, walSize int64
}

// kine takes the SQLite datastore of k3s or k0s without locking it: a scrubbed copy, or
// else a summary. Either has the -wal file merged in.
func (r *run) kine(ctx context.Context, s *sink) error {
	p := r.kinePath()
	if p == "" || r.o.Etcd == EtcdNone {
		return errNothing
	}
	rate := newRated(ctx, r.o.Rate)
	defer func() { s.didRead(rate.read()) }()
	main, fi, err := r.root.open(p)
	if err != nil {
		s.failed1(p, fi, err)
		return nil
	}
	defer main.Close()
	k := kineFiles{path: p, main: rate.file(main), info: fi, size: fi.Size()}
	if wal, fi, err := r.root.open(p + kine.WALSuffix); err == nil {
		defer wal.Close()
		k.wal, k.walSize = rate.file(wal), fi.Size()
		s.record(archive.Entry{Path: entryPath(p + kine.WALSuffix), Treatment: archive.Dropped, Rule: "merged into the database", Source: sourceOf(p+kine.WALSuffix, fi, "")})
	} else if !errors.Is(err, fs.ErrNotExist) {
		return err // the database alone would lack its newest rows
	}
	if r.dry {
		s.planned(r.kineEntry(k), k.size+k.walSize)
		r.planReleases(s, helm.KinePath)
		return nil
	}
	if err := r.takeKine(ctx, s, k); err != nil {
		e := archive.Entry{Path: entryPath(p), Treatment: archive.Failed, Error: clean(reason(err)), Source: sourceOf(p, fi, "")}
		if errors.Is(err, kine.ErrDamaged) || errors.Is(err, kine.ErrNotKine) {
			e.Treatment, e.Rule, e.Fault, e.Error = archive.Dropped, "damaged", e.Error, ""
		}
		s.record(e)
		s.fail(p, err)
	}
	return ctx.Err()
}

func (r *run) kineEntry(k kineFiles) archive.Entry {
	e := archive.Entry{Path: entryPath(k.path), Treatment: archive.Scrubbed, Rule: "level " + string(r.o.Level), Source: sourceOf(k.path, k.info, "")}
	switch r.o.Etcd {
	case EtcdFull:
		e.Treatment, e.Rule = archive.Kept, "etcd mode full"
	case EtcdSummary:
		e.Treatment, e.Rule = archive.Derived, "summary without rows"
	}
	return e
}

func (r *run) takeKine(ctx context.Context, s *sink, k kineFiles) error {
	// One copy for SQLite to read, and one to write.
	if need, room := 2*(k.size+k.walSize), r.o.Room(r.o.SpoolDir); room < need {
		s.note("not enough disk space to copy the database (%s needed, %s free above the reserve), so only its sizes were collected", bundle.FormatBytes(need), bundle.FormatBytes(max(room, 0)))
		s.cap("free-space")
		info, err := kine.Sizes(k.main, k.size, k.walSize)
		if err != nil {
			return err
		}
		return r.stageSummary(ctx, s, k, info)
	}
	c, err := kine.Open(ctx, r.o.SpoolDir, k.main, k.wal)
	if err != nil {
		return err
	}
	defer c.Close()
	st := staged{entry: r.kineEntry(k), file: &spoolFile{dir: r.o.SpoolDir, room: r.o.Room}}
	if st.entry.Consistency = archive.RawClean; c.Info.Torn {
		st.entry.Consistency = archive.RawTorn
	}
	if r.o.Etcd != EtcdFull {
		if err := r.kineReleases(ctx, s, k.path, c); err != nil { // also completes c.Info
			return err
		}
	}
	switch r.o.Etcd {
	case EtcdSummary:
		return r.stageSummary(ctx, s, k, c.Info)
	case EtcdFull:
		err = copyInto(st.file, c.Bytes())
	default:
		if err = adoptFile(st.file)(c.Scrub(ctx, r.o.SpoolDir, redact.NewValues(r.o.Level, r.scan.Secret).ScrubRow)); err == nil {
			st.entry.Counts = map[string]int{"records": int(c.Info.Rows)}
			st.instead, err = r.kineSummary(ctx, k, c.Info)
		}
	}
	if err != nil {
		st.file.close()
		return err
	}
	st.size = st.file.size
	s.stage(st)
	return nil
}

// adoptFile returns a function that makes a finished temporary file the content of sp.
func adoptFile(sp *spoolFile) func(*os.File, error) error {
	return func(f *os.File, err error) error {
		if err == nil {
			sp.f = f
			sp.size, err = f.Seek(0, io.SeekEnd)
		}
		return err
	}
}

func (r *run) stageSummary(ctx context.Context, s *sink, k kineFiles, info kine.Info) error {
	st, err := r.kineSummary(ctx, k, info)
	if err == nil {
		s.stage(*st)
	}
	return err
}

func (r *run) kineSummary(ctx context.Context, k kineFiles, info kine.Info) (*staged, error) {
	b, err := kine.Summary(ctx, r.o.SpoolDir, info)
	e := archive.Entry{Path: entryPath(k.path), Treatment: archive.Derived, Rule: "summary without rows", Source: sourceOf(k.path, k.info, "")}
	return &staged{entry: e, mem: b, size: int64(len(b))}, err
}
