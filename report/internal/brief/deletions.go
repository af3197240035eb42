package brief

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/report"
)

// recentDeletion is for how long a deleted namespace is worth a section of its own.
const recentDeletion = 24 * time.Hour

// deletions lists the namespaces that were just deleted, the newest first. That is usually on
// purpose, but otherwise the reader must act before etcd overwrites their objects.
func (l *lister) deletions() {
	age := func(f *report.Finding) time.Duration {
		if f.ObservedAt == nil || l.r.AsOf == nil { // a tombstone lasts only until the next compaction
			return 0
		}
		return l.r.AsOf.Sub(*f.ObservedAt)
	}
	var found []*report.Finding
	for i := range l.r.Findings {
		if f := &l.r.Findings[i]; f.Reason == "NamespaceDeleted" && !l.listed[f.ID] && age(f) <= recentDeletion {
			found = append(found, f)
		}
	}
	if len(found) == 0 {
		return
	}
	slices.SortStableFunc(found, func(a, b *report.Finding) int { return cmp.Compare(age(a), age(b)) })
	s := l.singly(l.say.T("Recently deleted"), found)
	advice := l.say.T("If that was a mistake, copy the data directory now.")
	if slices.ContainsFunc(found[0].Fix, func(s report.Step) bool { return strings.Contains(s.Command, "coldplane undelete") }) { // not with kine
		// Beside other findings it takes one line, so that the report stays on one screen.
		if n := len(l.sections); n > 0 && l.sections[n-1].Heading == l.say.T("Other findings") {
			s.Lines[0].Text += " " + l.say.T("Copy the data directory now for coldplane undelete.")
			l.sections[n-1].Lines = append(l.sections[n-1].Lines, s.Lines...)
			return
		}
		advice = l.say.T("If that was a mistake, copy etcd's data directory now, and run coldplane undelete on the copy (steps: -o wide).")
	}
	s.Lines[0].Text += " " + advice
	l.sections = append(l.sections, s)
}
