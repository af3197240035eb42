package facts

import (
	"time"

	"coldplane/analyze"
	"coldplane/analyze/cri"
	"coldplane/analyze/etcddir"
	"coldplane/analyze/logs"
	"coldplane/analyze/objects"
	"coldplane/internal/text/msg"
)

// Witnesses are the sources of an inferred as-of time: what the evidence itself
// dates, and the times of files where they are the node's own.
func Witnesses() []analyze.Witness {
	return []analyze.Witness{fileTimes, logTimes, misdatedLines, containerTimes, storeTimes, exportTimes}
}

// written are the files that components and the collection itself write.
var written = []string{"/crictl/*", "/crictl/*/*", "/journal/*", "/etcdctl/*", "/var/log/pods/*/*/*.log", "/etcd/*"}

// CopiedTimes says why files' times do not count.
const CopiedTimes = "the modification times are from copying the files"

// fileTimes is the newest modification time among the files that components
// and the collection itself write.
func fileTimes(c *analyze.Ctx) (time.Time, string) {
	var t time.Time
	what := ""
	for _, pattern := range written {
		for _, f := range c.Node().Glob(pattern) {
			if f.Mode.IsRegular() && f.ModTime.After(t) {
				t, what = f.ModTime, f.Path
			}
		}
	}
	if ds, err := etcddir.OnNode.Get(c); err == nil {
		if d := ds.InUse(); d != nil && d.Newest().After(t) {
			t, what = d.Newest(), d.Path
		} else if c.Node().StoreOnly && len(ds) > 0 && ds[0].Newest().After(t) {
			t, what = ds[0].Newest(), ds[0].Path
		}
	}
	if t.IsZero() {
		return t, ""
	}
	if copied(c, t) {
		return time.Time{}, CopiedTimes
	}
	return t, c.Render(msg.Sprintf("modification time of %s", what))
}

// copied reports whether the times of a node's files are those of a copy that
// did not keep them: the oldest file is younger by a day than the last thing the
// files tell, or they tell no time and are all of one hour.
func copied(c *analyze.Ctx, newest time.Time) bool {
	oldest := newest
	for _, pattern := range append([]string{"/etc/kubernetes/*", "/etc/kubernetes/*/*", "/var/lib/kubelet/*", "/var/log/*"}, written...) {
		for _, f := range c.Node().Glob(pattern) {
			if f.Mode.IsRegular() && !f.ModTime.IsZero() && f.ModTime.Before(oldest) {
				oldest = f.ModTime
			}
		}
	}
	var said time.Time
	if l, err := logs.OnNode.Get(c); err == nil {
		said, _ = l.LastDated()
	}
	for _, w := range []analyze.Witness{containerTimes, storeTimes} {
		if t, _ := w(c); t.After(said) {
			said = t
		}
	}
	if said.IsZero() {
		return newest.Sub(oldest) < time.Hour
	}
	return oldest.Sub(said) > 24*time.Hour
}

// storeTimes is the last write that the node's database dates.
func storeTimes(c *analyze.Ctx) (time.Time, string) {
	s, err := objects.OnNode.Get(c)
	if err != nil {
		return time.Time{}, ""
	}
	last, ok := s.LastWrite()
	if !ok {
		return time.Time{}, ""
	}
	return last.Time, c.Render(msg.Sprintf("last write in %s", s.DB.File.Path))
}

// exportTimes is the newest heartbeat among exported objects.
func exportTimes(c *analyze.Ctx) (time.Time, string) {
	if c.Set().Export() == nil {
		return time.Time{}, ""
	}
	if s, err := objects.Any.Get(c); err == nil && s.Exported() {
		if last, ok := s.LastWrite(); ok {
			return last.Time, msg.Const("last heartbeat in the exported objects")
		}
	}
	return time.Time{}, ""
}

// logTimes is the time of the newest log line.
func logTimes(c *analyze.Ctx) (time.Time, string) {
	n, err := logs.OnNode.Get(c)
	if err != nil {
		return time.Time{}, ""
	}
	t, s := n.End()
	if s == nil || !s.Dated() {
		t, s = n.LastDated()
	}
	if s == nil {
		return time.Time{}, ""
	}
	return t, c.Render(msg.Sprintf("last line of %s", s.File.Path))
}

// misdatedLines names a log with lines that logTimes passes over.
func misdatedLines(c *analyze.Ctx) (time.Time, string) {
	if n, err := logs.OnNode.Get(c); err == nil {
		for _, s := range n.Streams {
			if s.Result != nil && s.Result.Misdated > 0 {
				return time.Time{}, c.Render(msg.Sprintf("lines of %s that are newer than the file are ignored", s.File.Path))
			}
		}
	}
	return time.Time{}, ""
}

// containerTimes is when the last container began or ended.
func containerTimes(c *analyze.Ctx) (time.Time, string) {
	v, err := cri.OnNode.Get(c)
	if err != nil {
		return time.Time{}, ""
	}
	t, at := v.LastTime()
	if t.IsZero() || at.Path == "" {
		return time.Time{}, ""
	}
	return t, c.Render(msg.Sprintf("last container in %s", at.Path))
}
