package etcdview

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"time"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/facts"
	"coldplane/analyze/objects"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
)

// History is what was written to a database since its last compaction.
type History struct {
	Path      string       `json:"path"`
	Compacted int64        `json:"compacted"`
	Revision  int64        `json:"revision"`
	From      *time.Time   `json:"from,omitempty"`
	To        *time.Time   `json:"to,omitempty"`
	Types     []TypeWrites `json:"types"`
	Keys      []KeyWrites  `json:"keys"`
	Deleted   []KeyWrites  `json:"deleted"`
	Damage    string       `json:"damage,omitempty"` // why writes may be missing
	rows      int
}

// TypeWrites are the writes to one resource type.
type TypeWrites struct {
	Type   string  `json:"type"`
	Writes int64   `json:"writes"`
	Rate   float64 `json:"perMinute,omitempty"`
}

// KeyWrites are the writes to one key. At estimates the time of the last one.
type KeyWrites struct {
	Key      string     `json:"key"`
	Revision int64      `json:"revision"`
	Writes   int64      `json:"writes,omitempty"`
	At       *time.Time `json:"at,omitempty"`
}

// HistoryOf sums up the history of a set's database, with at most n keys in each list.
func HistoryOf(set *objects.Set, n int) History {
	st := set.Store
	span, dated := set.History()
	clock := set.Clock()
	when := func(rev int64) *time.Time {
		if t, ok := clock.At(rev); ok {
			t = t.UTC().Truncate(time.Second)
			return &t
		}
		return nil
	}
	out := History{rows: n, Damage: facts.Store(set.DB, nil).Damage, Path: Name(set.DB), Compacted: st.Compacted(), Revision: st.MaxRev, From: when(max(st.Compacted(), st.FirstRev)), To: when(st.MaxRev)}
	for _, t := range st.Types {
		if t.Writes > 0 {
			h := TypeWrites{Type: t.Type, Writes: t.Writes}
			if dated && span > 30*time.Second {
				h.Rate = float64(t.Writes) / span.Minutes()
			}
			out.Types = append(out.Types, h)
		}
	}
	slices.SortStableFunc(out.Types, func(a, b TypeWrites) int { return cmp.Or(cmp.Compare(b.Writes, a.Writes), cmp.Compare(a.Type, b.Type)) })
	for _, k := range st.Busiest {
		if k.Writes > 1 && len(out.Keys) < n {
			out.Keys = append(out.Keys, KeyWrites{Key: k.Key, Revision: k.Rev.Main, Writes: k.Writes, At: when(k.Rev.Main)})
		}
	}
	dead, _ := st.Dead(1<<20, func([]byte) bool { return true })
	slices.SortStableFunc(dead, func(a, b etcdstore.Version) int {
		return cmp.Or(cmp.Compare(b.Rev.Main, a.Rev.Main), cmp.Compare(b.Rev.Sub, a.Rev.Sub))
	})
	for _, v := range dead[:min(len(dead), n)] {
		out.Deleted = append(out.Deleted, KeyWrites{Key: v.Key, Revision: v.Rev.Main, At: when(v.Rev.Main)})
	}
	return out
}

// WriteText writes the tables of types, keys and deleted keys.
func (h History) WriteText(w io.Writer) {
	plaintext.Row(w, fmt.Sprintf("%s: revisions %d to %d", h.Path, max(h.Compacted, 1), h.Revision))
	if h.From != nil && h.To != nil {
		plaintext.Row(w, fmt.Sprintf("from %s to %s", bundle.FormatTime(*h.From), bundle.FormatTime(*h.To)))
	}
	plaintext.Row(w, "TYPE", "WRITES", "PER MINUTE")
	for _, t := range h.Types[:min(len(h.Types), h.rows)] {
		rate := ""
		if t.Rate > 0 {
			rate = fmt.Sprintf("%.1f", t.Rate)
		}
		plaintext.Row(w, t.Type, t.Writes, rate)
	}
	plaintext.Row(w, "")
	plaintext.Row(w, "KEY", "WRITES", "LAST REVISION", "AT")
	for _, k := range h.Keys {
		plaintext.Row(w, k.Key, k.Writes, k.Revision, timeCell(k.At))
	}
	plaintext.Row(w, "")
	plaintext.Row(w, "DELETED", "REVISION", "AT")
	for _, k := range h.Deleted {
		plaintext.Row(w, k.Key, k.Revision, timeCell(k.At))
	}
}

func timeCell(t *time.Time) string {
	if t == nil {
		return ""
	}
	return bundle.FormatTime(*t)
}
