//go:build linux

package collect

import (
	"bufio"
	"cmp"
	"context"
	"fmt"
	"io"
	"io/fs"
	"path"
	"slices"
	"time"

	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/bundle/decode/unpack"
	"coldplane/internal/evidence/allowlist"
	"coldplane/internal/evidence/auditlog"
)

// An auditFile is one part of an audit log.
type auditFile struct {
	path  string
	info  fs.FileInfo
	began time.Time // its first event, or else its last change
}

// audit takes the metadata of the newest audit events, one line for each request.
func (r *run) audit(ctx context.Context, s *sink) error {
	files := r.auditFiles(s)
	if len(files) == 0 {
		return errNothing
	}
	a := auditCopy{sink: s, rewriter: auditlog.NewRewriter(), rate: newRated(ctx, r.o.Rate), room: r.o.AuditBytes, names: map[string]bool{}}
	a.since = r.auditEnd(ctx, a.rate, files[0]).Add(-r.o.Since)
	for _, f := range files {
		switch {
		case ctx.Err() != nil:
		case f.info.ModTime().Before(a.since) && f.began.Before(a.since), a.room <= 0 && a.reached:
			a.leave(f, "older than --since")
		case a.room <= 0:
			a.leave(f, "beyond --audit-bytes")
			a.cut = true
		default:
			a.take(ctx, f)
		}
	}
	s.didRead(a.rate.read())
	if a.cut {
		s.note("only the newest %s of the audit log were read. To get all of --since, raise --audit-bytes", bundle.FormatBytes(r.o.AuditBytes))
		s.cap("audit-bytes")
	}
	// The oldest entry says that events before it are missing.
	if (a.cut || ctx.Err() != nil) && len(a.taken) > 0 {
		a.taken[len(a.taken)-1].entry.Treatment = archive.Truncated
	}
	for _, st := range slices.Backward(a.taken) {
		s.stage(st)
	}
	return ctx.Err()
}

// auditFiles returns the parts of the node's audit logs, the newest first.
func (r *run) auditFiles(s *sink) (files []auditFile) {
	places, seen := r.paths.audit, map[string]bool{}
	candidates := slices.Concat(places.Named, places.Likely)
	if r.o.Root != "/" {
		candidates = append(candidates, r.savedFiles()...)
	}
	for i, p := range candidates {
		named := i < len(places.Named)
		target, err := r.root.resolve(p)
		if err != nil || seen[target] || allowlist.Forbidden(target) {
			continue
		}
		seen[target] = true
		f, fi, err := r.root.open(p)
		if err != nil {
			if named {
				s.fail(p, err)
			}
			continue
		}
		head := unpack.Head(f, fi.Size(), auditlog.HeadSize)
		f.Close()
		if fi.Size() > 0 && (named || auditlog.Is(head)) {
			files = append(files, auditFile{p, fi, cmp.Or(auditlog.First(head), fi.ModTime())})
		}
	}
	slices.SortStableFunc(files, func(a, b auditFile) int { return b.began.Compare(a.began) })
	return files
}

// auditEnd is the time from which --since counts back. A mounted disk stands still, so
// there it is the last event; the zero time, which leaves nothing out, if none is found.
func (r *run) auditEnd(ctx context.Context, rate *rated, newest auditFile) time.Time {
	if r.o.Root == "/" {
		return r.o.Now()
	}
	f, fi, err := r.root.open(newest.path)
	if err != nil {
		return time.Time{} // take reports it
	}
	defer f.Close()
	return auditlog.Last(ctx, rate.file(f), fi.Size())
}

// An auditCopy rewrites logs into the spool, from the newest to the oldest.
type auditCopy struct {
	*sink
	rewriter *auditlog.Rewriter
	rate     *rated
	since    time.Time
	room     int64 // bytes of text that may still be read
	names    map[string]bool
	taken    []staged

	reached bool // an event before since was seen
	cut     bool // events after since were left out
}

func (a *auditCopy) leave(f auditFile, why string) {
	a.record(archive.Entry{Path: entryPath(f.path), Treatment: archive.Dropped, Rule: why, Source: sourceOf(f.path, f.info, "")})
}

// take rewrites as much of a log's end as there is room for.
func (a *auditCopy) take(ctx context.Context, log auditFile) {
	f, fi, err := a.run.root.open(log.path)
	if err != nil {
		a.fail(log.path, err)
		return
	}
	defer f.Close()
	e := archive.Entry{Path: a.name(log.path), Treatment: archive.Derived, Rule: auditlog.Rule, Source: sourceOf(log.path, fi, "")}
	if a.run.dry {
		a.planned(e, min(fi.Size(), a.room))
		a.room -= fi.Size()
		return
	}
	defer dropCache(f)
	text, size, done, err := textEnd(a.rate.file(f), fi.Size(), a.room)
	if err != nil {
		a.fail(log.path, err)
		return
	}
	defer done()
	off, out := a.spool.size, bufio.NewWriterSize(a.spool, 256<<10)
	written, broken := 0, 0
	requests := auditlog.NewRequests(func(e *auditlog.Event) bool {
		line := a.rewriter.Line(e)
		if line == nil {
			broken++
			return true
		}
		written++
		_, err := out.Write(line) // Flush returns it again
		return err == nil
	})
	stats, err := auditlog.Scan(ctx, text, func(e *auditlog.Event) bool {
		if e.StageTime.Before(a.since) {
			a.reached = true
			return true
		}
		return requests.Add(e)
	})
	requests.Flush()
	a.room -= size
	a.cut = a.cut || a.room < 0 && !a.reached
	if err := out.Flush(); err != nil {
		a.fail(log.path, err)
		return
	}
	if err != nil {
		e.Treatment, e.Error = archive.Truncated, clean(reason(err))
		a.fail(log.path, err)
	}
	if written == 0 {
		if stats.Events == 0 && stats.Skipped > 0 {
			a.fail(log.path, fmt.Errorf("none of its %d lines is an audit event in JSON", stats.Skipped))
		}
		return
	}
	if skipped := stats.Skipped + broken; skipped > 0 {
		e.Counts = map[string]int{auditlog.SkippedLines: skipped}
	}
	a.taken = append(a.taken, staged{entry: e, off: off, size: a.spool.size - off})
}

// name returns the entry for a log. It is not the log's own path, because it is another text.
func (a *auditCopy) name(log string) string {
	base := auditlog.Uncompressed(path.Base(log))
	name := base
	for i := 2; a.names[name]; i++ {
		name = fmt.Sprintf("%d-%s", i, base)
	}
	a.names[name] = true
	return entryPath(path.Join(auditlog.BundleDir, name))
}

// textEnd returns the whole lines in the last n bytes of a file's text, and the size of all
// of the text. A compressed file is read twice.
func textEnd(f io.ReaderAt, fileSize, n int64) (text *bufio.Reader, size int64, done func(), err error) {
	if !unpack.Encoded(f) {
		size, done = fileSize, func() {}
		from := max(size-n-1, 0)
		text = bufio.NewReader(io.NewSectionReader(f, from, size-from))
	} else {
		if text, done, err = unpack.Text(io.NewSectionReader(f, 0, fileSize)); err != nil {
			return nil, 0, nil, err
		}
		size, _ = io.Copy(io.Discard, text) // the second reading meets the error again
		done()
		if text, done, err = unpack.Text(io.NewSectionReader(f, 0, fileSize)); err != nil {
			return nil, 0, nil, err
		}
		_, _ = io.CopyN(io.Discard, text, max(size-n-1, 0)) // as above
	}
	for more := size > n; more; {
		_, err := text.ReadSlice('\n')
		more = err == bufio.ErrBufferFull
	}
	return text, size, done, nil
}
