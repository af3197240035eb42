//go:build linux

package collect

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path"
	"slices"
	"strings"
	"time"

	"coldplane/bundle/archive"
	"coldplane/bundle/decode/unpack"
	"coldplane/internal/evidence/allowlist"
)

const podLogs = "/var/log/pods"

// logs takes the logs of the control plane's containers straight from the disk,
// so that they do not depend on a runtime that answers.
func (r *run) logs(ctx context.Context, s *sink) error {
	own := r.root.globAll(r.paths.layout.Logs...)
	for _, p := range own {
		if s.look(p) {
			s.takeLog(ctx, p, nil)
		}
	}
	names, _, err := r.root.readdir(podLogs, maxListing)
	if err != nil {
		if errors.Is(err, os.ErrNotExist) {
			s.setNoDir(podLogs)
			if len(own) > 0 {
				return ctx.Err()
			}
			return errNothing
		}
		return err
	}
	for _, pod := range names {
		if !allowlist.PodLogs(pod) {
			continue
		}
		dir := path.Join(podLogs, pod)
		containers, _, err := r.root.readdir(dir, 100)
		if err != nil {
			s.fail(dir, err)
			continue
		}
		for _, c := range containers {
			r.containerLogs(ctx, s, path.Join(dir, c))
		}
	}
	return ctx.Err()
}

func (r *run) containerLogs(ctx context.Context, s *sink, dir string) {
	files, _, err := r.root.readdir(dir, 500)
	if err != nil {
		s.fail(dir, err)
		return
	}
	since := r.o.Now().Add(-r.o.Since)
	newest := ""
	var newestTime time.Time
	for _, f := range files {
		if fi, err := r.root.stat(path.Join(dir, f)); err == nil && fi.ModTime().After(newestTime) {
			newest, newestTime = f, fi.ModTime()
		}
	}
	for _, f := range files {
		p := path.Join(dir, f)
		fi, err := r.root.stat(p)
		switch {
		case ctx.Err() != nil:
			return
		case err != nil, !fi.Mode().IsRegular():
			s.look(p)
		case !r.leadsToLog(p):
			s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "not-a-log", Source: sourceOf(p, fi, "")})
		case strings.HasSuffix(f, ".gz"):
			s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "rotated", Source: sourceOf(p, fi, "")})
		case fi.ModTime().Before(since) && f != newest && r.o.Root == "/":
			s.record(archive.Entry{Path: entryPath(p), Treatment: archive.Dropped, Rule: "older than --since", Source: sourceOf(p, fi, "")})
		default:
			s.takeLog(ctx, p, nil)
		}
	}
	if ctx.Err() == nil {
		s.setDir(dir)
	}
}

// leadsToLog reports that a path ends, behind all links, at a file named as runtimes name
// a container's log, in a directory of that container's name. Any other file would leave
// the node with no more care than a log.
func (r *run) leadsToLog(p string) bool {
	target, err := r.root.resolve(p)
	return err == nil && !allowlist.Forbidden(target) && strings.Contains(path.Base(target), ".log") && (strings.HasSuffix(target, strings.TrimPrefix(p, path.Dir(path.Dir(p)))) || strings.HasSuffix(target, "-json.log"))
}

// takeLog takes a log of any size: of one over the limit its beginning and its
// end, with a line between that says how much is left out. The size is taken
// once; what is appended meanwhile is not. With keep, only the lines that it accepts are.
func (s *sink) takeLog(ctx context.Context, p string, keep func(line []byte) bool) {
	f, fi, err := s.run.root.open(p)
	if err != nil {
		s.failed1(p, fi, err)
		return
	}
	defer f.Close()
	size, limit := fi.Size(), s.run.o.LogBytes
	e := archive.Entry{Path: entryPath(p), Treatment: archive.Redacted, Rule: "text", Source: sourceOf(p, fi, "")}
	if unpack.Encoded(f) { // no secret would be told in it
		e.Treatment, e.Rule = archive.Dropped, "binary"
		s.record(e)
		return
	}
	if s.run.dry {
		s.planned(e, min(size, limit))
		return
	}
	t := s.textWriter()
	if inside(p, []string{podLogs}) { // other containers write their own log to standard output
		t.Expected = slices.Contains(s.run.paths.audit.Named, p)
	}
	if keep != nil {
		t.out.w, e.Rule = &allowlist.LineFilter{W: t.out.w, Keep: keep}, "text, lines of the control plane"
	}
	var n int64
	if size <= limit {
		n, err = copyRange(ctx, t, f, size, s.run.o.Rate)
	} else {
		head := limit / 8
		tail := limit - head
		var k int64
		n, err = t.part(ctx, f, 0, head)
		if err == nil {
			fmt.Fprintf(t, "\n[coldplane: %d bytes left out]\n", size-limit)
			k, err = t.part(ctx, f, size-tail, tail)
			n += k
		}
		e.Treatment, e.Rule = archive.Truncated, archive.HeadAndTail
		s.cap("log-bytes")
	}
	if keep != nil {
		fmt.Fprintln(t) // the last line may lack its end
	}
	s.didRead(n)
	dropCache(f)
	if err == nil && n < min(size, limit) {
		e.Error = "the file was truncated while it was being read"
	}
	if err == nil || n > 0 && ctx.Err() != nil {
		if err != nil {
			e.Treatment, e.Error = archive.Truncated, clean(err.Error())
		}
		if derr := t.done(e); derr != nil {
			s.fail(p, derr)
		}
		return
	}
	s.failed1(p, fi, err)
}
