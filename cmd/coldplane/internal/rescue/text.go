package rescue

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/cmd/coldplane/internal/rescue/history"
)

// shownRows bounds each list of the text report.
const shownRows = 20

var reasons = map[history.Reason]string{
	history.MayHaveChanged: "a lost revision may have changed or deleted it",
	history.OnFreePage:     "found only on a free page, so it may have been deleted",
	history.UnknownOutcome: "the outcome of a write is not known",
	history.CopiesDiffer:   "its copies differ",
	history.ValueSuspect:   "a part of its value may be overwritten",
	history.NewerValueLost: "a newer value is lost",
	history.Outdated:       "it was deleted, or a newer value is lost",
	history.ValueMalformed: "its value is damaged",
	history.ValueLost:      "no value is left",
}

// WriteText prints the report for people.
func (r *Result) WriteText(w io.Writer) {
	r.writeSummary(w)
	r.writeLaterWrites(w)
	r.writeAccess(w)
	r.writeSources(w)
	r.writeKeys(w)
	r.writeDeletions(w)
	if r.Output != "" {
		restore := r.restore
		restore.File = r.Output
		restore.WriteText(w)
	}
}

func (r *Result) writeSources(w io.Writer) {
	fmt.Fprintln(w, "\nSources")
	for _, s := range r.Sources {
		gave := "not used"
		if s.Values > 0 {
			gave = "gave " + plaintext.Count(s.Values, "value")
		} else if s.Used {
			gave = "read and compared; no value was needed from it"
		}
		text := "database: " + s.Database
		if s.Log != "" {
			text += "; log: " + s.Log
		}
		fmt.Fprintf(w, "  %s: %s\n", plaintext.Cell(s.Source), gave)
		for _, line := range append([]string{text}, s.Notes...) {
			fmt.Fprintln(w, "    "+plaintext.Cell(line))
		}
		if n := len(s.Dropped); n > 0 {
			const shown = 3
			fmt.Fprintf(w, "    Taken as deleted, because the newer sources lack them: %s", plaintext.Cell(strings.Join(s.Dropped[:min(n, shown)], ", ")))
			if n > shown {
				fmt.Fprintf(w, " and %d more (-o json)", n-shown)
			}
			fmt.Fprintln(w)
		}
	}
}

func (r *Result) writeDeletions(w io.Writer) {
	switch n := len(r.ControllerDeletions); {
	case n+r.Encrypted == 0:
		fmt.Fprintln(w, "\nControllers would delete nothing.")
		return
	case n == 0:
		fmt.Fprintln(w, "\nControllers would delete none of the objects that could be read")
	default:
		fmt.Fprintf(w, "\nControllers would delete %s\n", plaintext.Count(n, "object"))
	}
	list := slices.Clone(r.ControllerDeletions)
	slices.SortStableFunc(list, func(a, b Deletion) int { return r.rank(a.Key) - r.rank(b.Key) })
	rows(w, list, func(d Deletion) []any { return []any{d.Key, d.Reason} })
	if r.Encrypted > 0 {
		fmt.Fprintf(w, "  Not checked: %s. To check them, %s.\n", plaintext.Count(r.Encrypted, "encrypted object"), keysHint)
	}
	fmt.Fprintln(w, "  After the restore, start kube-apiserver alone. Set such volumes to Retain, and remove")
	fmt.Fprintln(w, "  the ownerReferences of what must stay, before you start kube-controller-manager.")
}

func (r *Result) name(key string) etcdstore.Name { return etcdstore.Classify(r.prefix, []byte(key)) }

func (r *Result) writeSummary(w io.Writer) {
	word, did := "COMPLETE", "Wrote "+plaintext.Cell(r.Output)+" ("+bundle.FormatBytes(r.Bytes)+")"
	if !r.Complete {
		word = "INCOMPLETE"
	}
	if r.Output == "" {
		did = "Would write about " + bundle.FormatBytes(r.Bytes)
	}
	at := fmt.Sprintf("revision %d", r.Revision)
	if !r.Time.IsZero() {
		at += ", about " + bundle.FormatTime(r.Time)
	} else {
		at += " (time unknown)"
	}
	c := r.Counts
	fmt.Fprintf(w, "%s  %s with %s at %s\n", word, did, plaintext.Count(c.Written, "key"), at)
	fmt.Fprintf(w, "Keys: %d certain, %d uncertain (%d written), %d lost", c.Certain, c.Uncertain, c.Written-c.Certain, c.Lost)
	if c.Excluded > 0 {
		fmt.Fprintf(w, ", %d excluded", c.Excluded)
	}
	fmt.Fprintf(w, "   Leases: %d   etcd users and roles: %s\n", r.Leases, r.Auth)
	for _, u := range r.Unmet {
		fmt.Fprintln(w, "! "+plaintext.Cell(u.Reason))
	}
	if r.Corrected > 0 {
		fmt.Fprintf(w, "The log corrected %s of the database.\n", plaintext.Count(r.Corrected, "record"))
	}
	if c.Unconfirmed > 0 {
		fmt.Fprintf(w, "No checksum or second copy covers %s, so a changed bit there would not show.\n", plaintext.Count(c.Unconfirmed, "value"))
	}
}

// rank orders keys by how much they matter to a reader: volumes first, and last what changes all the time.
func (r *Result) rank(key string) int {
	switch r.name(key).Type {
	case "persistentvolumes":
		return -1
	case "events", "leases", "masterleases", "peerserverleases", etcdstore.Foreign:
		return 1
	}
	return 0
}

func (r *Result) writeLaterWrites(w io.Writer) {
	if r.Revision == r.LatestRevision {
		return
	}
	fmt.Fprintf(w, "\nLater writes that are lost: %s changed in revisions %d to %d\n", plaintext.Count(len(r.LaterWrites), "key"), r.Revision+1, r.LatestRevision)
	list := slices.Clone(r.LaterWrites)
	slices.SortStableFunc(list, func(a, b LaterWrite) int {
		return cmp.Or(r.rank(a.Key)-r.rank(b.Key), strings.Compare(effects[b.Change], effects[a.Change]))
	})
	rows(w, list, func(l LaterWrite) []any { return []any{l.Key, l.Change + " later, " + effects[l.Change]} })
}

// effects are what a rollback does to a key. Backwards by alphabet, the losses come first.
var effects = map[string]string{"created": "will be gone", "modified": "goes back to its old value", "deleted": "comes back"}

func (r *Result) writeKeys(w io.Writer) {
	if len(r.Keys) == 0 {
		return
	}
	groups := slices.DeleteFunc(slices.Clone(r.Groups), func(g Group) bool { return g.Uncertain+g.Lost == 0 })
	slices.SortStableFunc(groups, func(a, b Group) int { return cmp.Or(b.Lost-a.Lost, b.Uncertain-a.Uncertain) })
	fmt.Fprintln(w, "\nTypes with uncertain or lost keys")
	plaintext.Row(w, "  TYPE", "NAMESPACE", "CERTAIN", "UNCERTAIN", "LOST", "WRITTEN")
	rows(w, groups, func(g Group) []any {
		return []any{g.Type, cmp.Or(g.Namespace, "-"), g.Certain, g.Uncertain, g.Lost, g.Written}
	})

	keys := slices.DeleteFunc(slices.Clone(r.Keys), Key.restoresAccess)
	order := func(k Key) int { // what the cluster will lack, then what it may have wrong, then what is probably deleted
		return slices.Index([]bool{!k.Written && k.Reason != history.Outdated, k.Written, true}, true)
	}
	slices.SortStableFunc(keys, func(a, b Key) int { return cmp.Or(max(r.rank(a.Key), 0)-max(r.rank(b.Key), 0), order(a)-order(b)) })
	if len(keys) > 0 {
		fmt.Fprintln(w, "\nUncertain and lost keys")
	}
	rows(w, keys, func(k Key) []any {
		did := map[bool]string{true: "written", false: "left out"}[k.Written]
		if k.State == history.Lost {
			did = "lost"
		}
		return []any{k.Key, did + ": " + reasons[k.Reason]}
	})
	if n := r.withheld[Safe]; n > 0 {
		fmt.Fprintf(w, "  --uncertain safe adds %s.\n", plaintext.Count(n, "key"))
	}
	if n := r.withheld[Likely]; n > 0 {
		fmt.Fprintf(w, "  --uncertain likely adds %s of Secrets and RBAC from free pages. Some may have been revoked.\n", plaintext.Count(n, "key"))
	}
	if n := r.withheld[All]; n > 0 {
		fmt.Fprintf(w, "  --uncertain all adds %s with outdated or damaged values. Most were deleted on purpose.\n", plaintext.Count(n, "key"))
	}
}

// rows prints the beginning of a list as an indented table.
func rows[T any](w io.Writer, list []T, cells func(T) []any) {
	for _, item := range list[:min(len(list), shownRows)] {
		row := cells(item)
		row[0] = "  " + fmt.Sprint(row[0])
		plaintext.Row(w, row...)
	}
	if n := len(list) - shownRows; n > 0 {
		fmt.Fprintf(w, "  … and %d more (-o json)\n", n)
	}
}
