package etcdview

import (
	"encoding/json"
	"fmt"
	"io"

	"coldplane/analyze"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/facts"
	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/internal/model/space"
	"coldplane/report"
)

// Top is what uses the space in each database.
type Top struct {
	Stores []report.Store
	rows   int
}

// TopOf sums up dbs for tables of so many rows.
func TopOf(e *analyze.Engine, dbs []*etcddb.DB, rows int) Top {
	t := Top{rows: rows}
	for _, d := range dbs {
		s := facts.StoreRows(d, nil, rows)
		// Finding the writer takes time, which a database without a culprit is spared.
		if len(s.Types) > 0 && (2*(s.Types[0].Live+s.Types[0].History) > s.Live+s.History || space.Full(d.Store, nil)) {
			s.Filler = space.FillerOf(e.Ctx(nil), d)
		}
		t.Stores = append(t.Stores, s)
	}
	return t
}

// MarshalJSON writes the list of stores.
func (t Top) MarshalJSON() ([]byte, error) { return json.Marshal(t.Stores) }

// WriteText writes the tables of types, largest keys and most written keys.
func (t Top) WriteText(w io.Writer) {
	for _, s := range t.Stores {
		topText(w, s, t.rows)
	}
}

func topText(w io.Writer, s report.Store, n int) {
	least := ""
	if s.Damage != "" {
		least = "at least "
	}
	size := bundle.FormatBytes
	inUse := ""
	if s.InUse > 0 {
		inUse = least + size(s.InUse) + " in use, "
	}
	plaintext.Row(w, fmt.Sprintf("%s: %s, %s%s%s, revision %d", nameOf(s.Node, s.Path), size(s.Size), inUse, least, plaintext.Count(s.Keys, "live key"), s.Revision))
	if s.Damage != "" {
		plaintext.Row(w, "DAMAGE: "+s.Damage)
	}
	if f := s.Filler; f != nil {
		plaintext.Row(w, fmt.Sprintf("%d%% of the data: %s (%s)", f.Percent, space.What(f).String(), space.Who(f).String()))
	}
	plaintext.Row(w, "TYPE", "OBJECTS", "LIVE", "REVISIONS", "HISTORY", "SHARE", "LARGEST NAMESPACE")
	for i, t := range s.Types {
		if i == n {
			break
		}
		ns := ""
		if len(t.Namespaces) > 0 && t.Namespaces[0].Namespace != "" {
			ns = fmt.Sprintf("%s (%s, %s)", t.Namespaces[0].Namespace, plaintext.Count(t.Namespaces[0].Objects, "object"), size(t.Namespaces[0].Live+t.Namespaces[0].History))
		}
		plaintext.Row(w, report.TypeName(t.Type), t.Objects, size(t.Live), t.Revisions, size(t.History), share(t.Live+t.History, s.Live+s.History), ns)
	}
	if left := len(s.Types) - n; left > 0 {
		plaintext.Row(w, fmt.Sprintf("and %d more (show all with -n %d)", left, len(s.Types)))
	}
	plaintext.Row(w, "")
	plaintext.Row(w, "LARGEST", "SIZE", "REVISIONS", "TOTAL SIZE")
	for i, k := range s.Largest {
		if i == n {
			break
		}
		plaintext.Row(w, k.Key, size(k.Size), k.Revisions, size(k.Bytes))
	}
	plaintext.Row(w, "")
	plaintext.Row(w, "MOST WRITTEN", "REVISIONS", "TOTAL SIZE", "STATE")
	for i, k := range s.Hot {
		if i == n || k.Revisions < 2 {
			break
		}
		state := "live"
		if k.Deleted {
			state = "deleted"
		}
		plaintext.Row(w, k.Key, k.Revisions, size(k.Bytes), state)
	}
	plaintext.Row(w, "")
}

// share is a part of a whole in percent.
func share(part, whole int64) string {
	if whole <= 0 {
		return ""
	}
	return fmt.Sprintf("%.0f%%", 100*float64(part)/float64(whole))
}
