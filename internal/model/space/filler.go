package space

import (
	"cmp"
	"path"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/etcdstore"
	"coldplane/analyze/objects"
	"coldplane/internal/model/activity"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

// Types returns the types of a database by the bytes of all their revisions, the largest first.
func Types(s *etcdstore.Store) []etcdstore.TypeStats {
	return slices.SortedStableFunc(slices.Values(s.Types), func(a, b etcdstore.TypeStats) int { return cmp.Compare(b.RecBytes, a.RecBytes) })
}

// Namespaces is Types for the namespaces of a type.
func Namespaces(t etcdstore.TypeStats) []etcdstore.NamespaceStats {
	return slices.SortedStableFunc(slices.Values(t.Namespaces), func(a, b etcdstore.NamespaceStats) int { return cmp.Compare(b.RecBytes, a.RecBytes) })
}

// FillerOf returns what takes the most space in a database that was read, or nil if it has no records.
func FillerOf(c *analyze.Ctx, db *etcddb.DB) *report.Filler {
	s := db.Store
	if len(s.Types) == 0 || s.RecBytes == 0 {
		return nil
	}
	t := Types(s)[0]
	f := &report.Filler{Type: t.Type, Objects: t.Live, Revisions: t.Records, Live: t.LiveRec, History: t.History()}
	if len(t.Formats) > 0 {
		f.Kind = t.Formats[0].Kind
	}
	most := func(bytes int64) bool { return 2*bytes > t.RecBytes }
	if ns := Namespaces(t)[0]; most(ns.RecBytes) {
		f.Namespace, f.Objects, f.Revisions, f.Live, f.History = ns.Namespace, ns.Live, ns.Records, ns.LiveRec, ns.History()
	} else {
		f.Namespaces, f.LargestNamespace = len(t.Namespaces), ns.Namespace
	}
	if t.Type != etcdstore.Foreign {
		k := s.Fattest[0]
		if name := etcdstore.Classify(s.Prefix, []byte(k.Key)); name.Type == t.Type && 4*k.RecBytes > 3*t.RecBytes {
			f.Object, f.Revisions = name.Object, k.Records
		}
		findWriter(c.Context(), objects.New(db), f)
		if f.Writer == "" {
			askAuditLog(c, f)
		}
	}
	f.Percent = int(100 * (f.Live + f.History) / s.RecBytes)
	return f
}

// askAuditLog names the writer of objects that do not tell, such as encrypted ones.
func askAuditLog(c *analyze.Ctx, f *report.Filler) {
	if w, ok := activity.WriterOf(c, activity.ObjectsOf(f.Type).Resource, false); ok && w.Namespace == f.Namespace {
		program, _, _ := strings.Cut(w.Agent, "/")
		f.Writer, f.ControlPlane = w.User, ofControlPlane(program) || ofControlPlane(w.User)
	}
}

// What names a filler's objects and their namespace, as the subject of a sentence.
func What(f *report.Filler) msg.Text {
	kind := cmp.Or(f.Kind, report.TypeName(f.Type))
	what := msg.Count(int(f.Objects), "%d %s object", "%d %s objects", kind)
	switch {
	case f.Type == etcdstore.Foreign && f.Namespace != "":
		return msg.Sprintf("non-Kubernetes keys below %s", f.Namespace)
	case f.Type == etcdstore.Foreign:
		return msg.Text("non-Kubernetes keys")
	case f.Object != "":
		return msg.Count(int(f.Revisions), "%d revision of %s %s", "%d revisions of %s %s", kind, path.Join(f.Namespace, f.Object))
	case f.History > f.Live:
		what = msg.Sprintf("%d revisions of %s objects", f.Revisions, kind)
	}
	switch {
	case f.Namespace != "":
		return msg.Sprintf("%s in namespace %s", what, f.Namespace)
	case f.Namespaces > 0:
		return msg.Sprintf("%s in %d namespaces (the largest is %s)", what, f.Namespaces, f.LargestNamespace)
	}
	return what
}

// Who names a filler's writer, as a remark in parentheses.
func Who(f *report.Filler) msg.Text {
	switch {
	case f.Writer == "":
		return msg.Text("the input does not show a main writer")
	case f.Owner != "":
		return msg.Sprintf("written by %s for %s", f.Writer, f.Owner)
	}
	return msg.Sprintf("written by %s", f.Writer)
}
