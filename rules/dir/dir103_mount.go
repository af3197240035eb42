package dir

import (
	"cmp"
	"path"
	"slices"

	"coldplane/analyze"
	"coldplane/bundle"
	"coldplane/internal/evidence/mounttab"
	"coldplane/internal/evidence/planfiles"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/disks"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/text/msg"
)

// withLostData says where the data of an empty directory went, if the node shows that.
func withLostData(p *analyze.Pass, f analyze.Finding) analyze.Finding {
	f = withLostDisk(p, f)
	empty, ok := f.Defect.(defect.DataDirEmpty)
	if nested := nestedData(p.Node(), empty.Dir); ok && empty.Disk == nil && nested != nil {
		empty.Moved, empty.Nested = path.Dir(path.Dir(nested.Origin)), true
		f.Defect, f.Text = empty, msg.Sentences(msg.Sprintf("etcd does not find its data, which is one level too deep in %s.", empty.Moved), f.Text)
		f.Evidence = append(f.Evidence, analyze.Context(nested.Ref(), "modified "+bundle.FormatTime(nested.ModTime)))
		return f
	}
	data := etcddata.Of(p)
	others := slices.DeleteFunc(slices.Clone(data.Spares), func(d *etcddata.Dir) bool {
		written := d.LastWrite()
		if d.OfPlan() { // a plan keeps the times of files
			written = cmp.Or(written, d.Modified())
		}
		return !d.Member() || !f.ObservedAt.IsZero() && written.After(f.ObservedAt) // a copy of the new cluster
	})
	if !ok || empty.Disk != nil || len(others) == 0 {
		return f
	}
	old := others[0]
	if old.Damaged() {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The data in %s is damaged, so etcd cannot go back to it.", old.Path))
		return f
	}
	empty.Moved, empty.Whole, empty.Voters = old.Path, old.Startable(), len(old.Members())
	if f.Defect = empty; !slices.ContainsFunc(f.Evidence, func(e analyze.Evidence) bool { return e.Ref == old.DB.Ref() }) {
		f.Text = msg.Sentences(f.Text, msg.Sprintf("The newest other data on this node is in %s.", old.Path))
	}
	return f
}

// nestedData returns the WAL directory of the one data directory inside another, or nil. mv and cp put it there if their target exists.
func nestedData(n *bundle.Node, dir string) *bundle.File {
	if found := n.Glob(dir + "/*/member/wal"); len(found) == 1 && planfiles.Of(path.Dir(path.Dir(found[0].Origin))) == "" {
		return found[0]
	}
	return nil
}

// lostDisk returns the file system that the node is meant to mount for a directory and has not, or nil.
func lostDisk(p *analyze.Pass, dir string) *disks.Missing {
	missing, _ := disks.Unmounted.Try(p, p.Node()) // always there
	if i := slices.IndexFunc(missing, func(m disks.Missing) bool { return disks.Holds(m.Entry, dir) }); i >= 0 {
		return &missing[i]
	}
	return nil
}

// diskNotGiven reports a directory that is empty only in the input.
func diskNotGiven(p *analyze.Pass, dir string) bool {
	lacking, _ := disks.Lacking.Try(p, p.Node()) // always there
	return lostDisk(p, dir) == nil && slices.ContainsFunc(lacking, func(e mounttab.Entry) bool { return disks.Holds(e, dir) })
}

// withLostDisk says that the data of an empty directory is on such a file system.
func withLostDisk(p *analyze.Pass, f analyze.Finding) analyze.Finding {
	empty, ok := f.Defect.(defect.DataDirEmpty)
	e := lostDisk(p, empty.Dir)
	if !ok || e == nil {
		return f
	}
	cause := msg.Sprintf("etcd's data directory is empty, because %s is not mounted at %s.", e.Source, e.Target)
	if empty.Started {
		cause = msg.Sprintf("etcd started a new, empty cluster, because %s is not mounted at %s.", e.Source, e.Target)
	}
	for i, x := range f.Evidence {
		f.Evidence[i] = analyze.Context(x.Ref, x.Excerpt)
	}
	empty.Disk = &e.Entry
	f.Defect, f.Text = empty, msg.Sentences(cause, msg.Sprintf("%s has that mount, so the data is probably still there.", e.Ref.Origin), f.Text)
	f.Evidence = append([]analyze.Evidence{analyze.See(e.Ref, e.Source+" "+e.Target), e.Seen}, f.Evidence...)
	return f
}
