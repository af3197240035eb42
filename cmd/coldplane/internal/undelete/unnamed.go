package undelete

import (
	"fmt"
	"slices"
	"strings"

	"coldplane/cmd/coldplane/internal/get/resources"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

// findUnnamed records why the request may cover objects of which not even the name is known, or
// objects that are wrong without a sign.
func (f *finder) findUnnamed() error {
	for _, source := range f.Sources {
		if source.Used && source.Altered {
			f.export.unnamed = append(f.export.unnamed, fmt.Sprintf("Uncertain: the checksum of %q does not match, so any name or value may be wrong. Use an intact copy, or review every object.", source.Source))
		}
	}
	open := slices.DeleteFunc(slices.Clone(f.Queries), func(q resources.Query) bool {
		return q.Name != "" && len(f.History.Versions(f.named(&q.Type, q.Namespace, q.Name).key)) > 0
	})
	if len(open) == 0 && len(f.Queries) > 0 {
		return nil
	}
	if len(f.History.Gaps(f.History.Latest())) > 0 {
		f.export.unnamed = append(f.export.unnamed, "Incomplete: a part of the database is missing, so objects may be missing even by name. Add another member's data directory or a snapshot.")
	}
	deletions, err := f.History.UnaccountedDeletions()
	for _, d := range deletions {
		t, dated := f.View.NotAfter(d.By)
		if f.FromBackup || dated && t.Unix() < f.Since.Unix() || !f.mayCover(d, open) {
			continue
		}
		keys := fmt.Sprintf("from %q to %q", d.Key, d.End)
		if d.End == prefixEnd(d.Key) {
			keys = fmt.Sprintf("with the prefix %q", d.Key)
		}
		line := fmt.Sprintf("Incomplete: one request deleted all keys %s. Objects that are older than the write-ahead log may be missing, even by name. Add a snapshot from just before the deletion.", keys)
		if !slices.Contains(f.export.unnamed, line) {
			f.export.unnamed = append(f.export.unnamed, line)
		}
	}
	return err
}

// mayCover reports whether a range can hold an object of some queries, or without any, of the namespace.
func (f *finder) mayCover(d history.RangeDeletion, queries []resources.Query) bool {
	overlaps := func(prefix string) bool { return d.Key < prefixEnd(prefix) && (d.End > prefix || d.End == "\x00") }
	if len(queries) > 0 {
		return slices.ContainsFunc(queries, func(q resources.Query) bool { return overlaps(f.named(&q.Type, q.Namespace, q.Name).key) })
	}
	for _, t := range f.byKey {
		all := f.Prefix + "/" + t.Key
		if within := (d.Key == all || strings.HasPrefix(d.Key, all+"/")) && d.End > d.Key && d.End <= prefixEnd(all); !within {
			continue
		}
		if t.Key == namespaceKey {
			return overlaps(all + "/" + f.Namespace)
		}
		return !isEphemeral(t) && (f.Namespace == "" || t.Namespaced && overlaps(all+"/"+f.Namespace+"/"))
	}
	return overlaps(f.Prefix + "/") // several types, or one that has left no trace
}

// prefixEnd returns the first key after all that have a prefix of text.
func prefixEnd(prefix string) string {
	end := []byte(prefix)
	if len(end) > 0 {
		end[len(end)-1]++
	}
	return string(end)
}
