package etcdview

import (
	"cmp"
	"fmt"
	"io"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report/columns"
)

// startText says in words what etcd would do.
func startText(s string) string {
	switch s {
	case "opens":
		return "etcd reads the whole log"
	case "repairs":
		return "etcd truncates the incomplete last record and starts"
	case "drops":
		return "etcd starts and silently loses the entries after the damage"
	case "refuses":
		return "etcd fails to start"
	}
	return "no log"
}

// WriteText writes a block for each directory, then the quorum of each cluster.
func (v WAL) WriteText(w io.Writer) {
	cell := plaintext.Cell
	for i, r := range v.Directories {
		if i > 0 {
			fmt.Fprintln(w)
		}
		use := ""
		if r.InUse {
			use = " (in use)"
		}
		fmt.Fprintln(w, columns.Cell(cell(r.Node), max(10, columns.Width(cell(r.Node)))), "", cell(r.Directory)+use)
		if r.Unread != "" {
			fmt.Fprintf(w, "log         %s\n", cell(r.Unread))
		} else {
			if r.Member == "" {
				fmt.Fprintln(w, "member      unknown (the metadata record is unreadable)")
			} else {
				fmt.Fprintf(w, "member      %s of cluster %s\n", r.Member, r.Cluster)
			}
			if r.Term > 0 {
				fmt.Fprintf(w, "state       term %d, voted for %s, committed %d\n", r.Term, cmp.Or(r.Vote, "no member"), r.Commit)
			}
			if r.Entries > 0 {
				fmt.Fprintf(w, "entries     %d, index %d to %d, last term %d, %s\n", r.Entries, r.First, r.Last, r.LastTerm, plaintext.Count(r.Terms, "term"))
			} else {
				fmt.Fprintln(w, "entries     none")
			}
			fmt.Fprintf(w, "next start  %s\n", startText(r.Start))
			if r.Trimmed {
				fmt.Fprintf(w, "            The newest segment has no preallocated space. It was trimmed when copied, or truncated after a record.\n")
			}
		}
		for _, x := range r.Damage {
			fmt.Fprintf(w, "damage      %s in %s at byte %d, after entry %d\n", x.Kind, cell(x.Segment), x.Offset, x.Before)
		}
		for _, s := range r.Segments {
			fmt.Fprintf(w, "segment     %s\t%s of %s written\t%s\t%s\n", cell(s.Name), bundle.FormatBytes(s.Written), bundle.FormatBytes(s.Size), plaintext.Count(s.Entries, "entry"), s.End)
		}
		for _, s := range r.Snapshots {
			what := fmt.Sprintf("index %d, term %d, %s", s.Index, s.Term, plaintext.Count(s.Members, "member"))
			if s.Error != "" {
				what = s.Error
			} else if s.V2Keys > 0 {
				what += ", " + plaintext.Count(s.V2Keys, "v2 API key")
			}
			fmt.Fprintf(w, "snapshot    %s\t%s\n", cell(s.Name), cell(what))
		}
		for _, l := range r.Leftovers {
			fmt.Fprintf(w, "leftover    %s\t%s, %s\n", cell(l.Name), l.Kind, bundle.FormatBytes(l.Size))
		}
		for _, k := range r.Kinds {
			fmt.Fprintf(w, "kind        %s\t%d\t%s\n", cell(k.Name), k.Entries, bundle.FormatBytes(k.Bytes))
		}
		for _, p := range r.Prefixes[:min(len(r.Prefixes), 10)] {
			fmt.Fprintf(w, "writes      %s\t%s, %s\t%s\tlargest %s\n", cell(p.Name), plaintext.Count(p.Entries, "put"), plaintext.Count(p.Deletes, "delete"), bundle.FormatBytes(p.Bytes), bundle.FormatBytes(p.Largest))
		}
		for _, c := range r.Confs {
			fmt.Fprintf(w, "membership  %d\t%s %s\t%s\t%s\t%s\n", c.Index, c.Change, c.Member, cell(c.Name), cell(c.PeerURLs), c.Note)
		}
		for _, a := range r.Alarms {
			what := "cleared"
			if a.Raised {
				what = "raised"
			}
			fmt.Fprintf(w, "alarm       %d\t%s %s on member %s\n", a.Index, a.Type, what, a.Member)
		}
		for _, m := range r.Members {
			role := "voter"
			if m.Learner {
				role = "learner"
			}
			fmt.Fprintf(w, "member      %s\t%s\t%s\t%s\n", m.ID, role, cell(m.Name), cell(m.PeerURLs))
		}
	}
	for _, q := range v.Quorum {
		fmt.Fprintf(w, "\nquorum      %d of %d voters must be up", q.Quorum, q.Voters)
		if q.Cluster != "" {
			fmt.Fprintf(w, " (cluster %s)", q.Cluster)
		}
		fmt.Fprintf(w, "; %d up, %d not responding\n", q.Alive, q.Silent)
		for _, l := range q.Losses {
			fmt.Fprintf(w, "            %s\n", l)
		}
	}
}
