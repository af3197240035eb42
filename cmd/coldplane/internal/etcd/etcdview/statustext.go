package etcdview

import (
	"fmt"
	"io"
	"slices"

	"coldplane/bundle"
	"coldplane/cmd/coldplane/internal/plaintext"
	"coldplane/report"
)

// A lineFunc writes an indented line with a label.
type lineFunc func(name, format string, a ...any)

// WriteText writes a block for each database, then the comparison and the account.
func (s Status) WriteText(w io.Writer) {
	line := func(name, format string, a ...any) { plaintext.Row(w, "  "+name, fmt.Sprintf(format, a...)) }
	for _, d := range s.Databases {
		plaintext.Row(w, nameOf(d.Node, d.Path))
		switch {
		case d.Kine != nil:
			kineText(line, d)
		case d.PageSize == 0:
			line("damage", "%s", d.Damage)
		default:
			etcdText(line, d)
		}
	}
	if s.Comparison != nil {
		s.comparisonText(w, line)
	}
	if len(s.Account) > 0 {
		holdingsText(w, s.Account)
	}
}

func etcdText(line lineFunc, d Database) {
	size := bundle.FormatBytes
	quota := "quota unknown"
	if slices.ContainsFunc(d.Alarms, func(a report.Alarm) bool { return a.Type == "NOSPACE" }) {
		quota += " (exceeded)"
	}
	if d.Quota != nil {
		quota = fmt.Sprintf("quota %s (%s)", size(*d.Quota), d.QuotaSource)
		if *d.Quota > 0 {
			quota = fmt.Sprintf("%.0f%% of ", 100*float64(d.Size)/float64(*d.Quota)) + quota
		}
	}
	line("size", "%s, %s", size(d.Size), quota)
	switch {
	case d.PagesCounted:
		line("in use", "%s; %s reclaimable by defragmentation; page size %d", size(d.InUse), size(d.Free), d.PageSize)
	case d.InUse > 0:
		line("in use", "at least %s (damaged pages prevent a full count); page size %d", size(d.InUse), d.PageSize)
	default:
		line("in use", "unknown (no valid meta page); page size %d", d.PageSize)
	}
	least := ""
	if d.Incomplete {
		least = "at least "
	}
	line("content", "%s%s, %s; history %s in %s (%s); %s", least, plaintext.Count(d.Keys, "live key"), size(d.Live), size(d.History),
		plaintext.Count(d.Revisions-d.Keys, "record"), plaintext.Count(d.Tombstones, "tombstone"), plaintext.Count(d.Leases, "lease"))
	line("revision", "%s%d, %s", least, d.Revision, compactedText(d))
	switch {
	case d.MetaLost:
		line("raft", "unknown")
	case d.Term > 0:
		line("raft", "index %d, term %d", d.ConsistentIndex, d.Term)
	default:
		line("raft", "index %d", d.ConsistentIndex) // 3.4 stores no term
	}
	if d.Version+d.ClusterVersion != "" {
		line("version", "storage %s, cluster %s", d.Version, d.ClusterVersion)
	}
	if d.LastWrite != nil {
		line("last write", "%s", bundle.FormatTime(*d.LastWrite))
	}
	line("sha256", "%s", d.Trailer)
	if d.Hash != nil {
		line("KV hash", "%d at revision %d, compacted at %d", d.Hash.Hash, d.Hash.Rev, d.Hash.CompactRev)
	}
	if d.Scrubbed {
		line("KV hash", "unknown (scrubbed copy). coldplane analyze compares the hashes recorded during collection.")
	}
	if d.Opinion != nil {
		line("etcd check", "%s", *d.Opinion)
	}
	if d.Auth {
		line("auth", "enabled")
	}
	for _, a := range d.Alarms {
		line("ALARM", "%s of member %s", a.Type, a.Member)
	}
	if d.Damage == "" {
		line("pages", "no damage")
	}
	for i, x := range d.Faults {
		if i == 20 {
			line("DAMAGE", "and %d more (-o json lists them)", len(d.Faults)-i)
			break
		}
		line("DAMAGE", "%s", x)
	}
}

func kineText(line lineFunc, d Database) {
	size, k := bundle.FormatBytes, d.Kine
	line("datastore", "kine on SQLite")
	if k.PageSize == 0 {
		line("damage", "%s", d.Damage)
		return
	}
	line("size", "%s; %s reclaimable by VACUUM", size(k.Pages*k.PageSize), size(k.FreePages*k.PageSize))
	line("-wal file", "%s", size(k.WALSize))
	content := fmt.Sprintf("%s, %s; history %s in %s; previous values %s", plaintext.Count(d.Keys, "live key"), size(d.Live), size(d.History), plaintext.Count(d.Revisions-d.Keys, "row"), size(k.OldValues))
	if k.Summary {
		content = "not collected"
	}
	line("content", "%s", content)
	if d.Compacted = k.Compacted; k.Revision > 0 {
		line("revision", "%d, %s", k.Revision, compactedText(d))
	}
	if d.LastWrite != nil {
		line("last write", "%s", bundle.FormatTime(*d.LastWrite))
	}
	if k.WALDamage != "" {
		line("DAMAGE", "%s", k.WALDamage)
	}
}

func compactedText(d Database) string {
	switch {
	case d.Compacted == 0 && d.MetaLost:
		return "compaction unknown"
	case d.Compacted == 0:
		return "never compacted"
	case d.Scheduled > d.Finished:
		return fmt.Sprintf("compacted at %d; the compaction at %d did not finish", max(d.Finished, 0), d.Scheduled)
	}
	return fmt.Sprintf("compacted at %d", d.Compacted)
}

func (s Status) comparisonText(w io.Writer, line lineFunc) {
	c := s.Comparison
	if !c.Comparable {
		plaintext.Row(w, "comparison")
	} else {
		plaintext.Row(w, fmt.Sprintf("comparison at revision %d, compacted at %d", c.Rev, c.CompactRev))
	}
	left := 0
	for i, n := range s.Compared {
		if c.Excluded[i] != "" {
			left++
			line(n, "not comparable: %s", c.Excluded[i])
			continue
		}
		line(n, "hash %d", c.Hashes[i])
	}
	who := "the members"
	if left > 0 {
		who = fmt.Sprintf("%d of %d members", len(s.Compared)-left, len(s.Compared))
	}
	switch {
	case !c.Comparable:
		line("result", "unknown (no two databases are comparable)")
	case c.Same:
		line("result", "%s agree", who)
	case c.FirstRev > 0:
		line("result", "%s DIFFER, first at revision %d", who, c.FirstRev)
	default:
		line("result", "%s DIFFER in their hashes, but no differing record was found", who)
	}
	if s.Apart {
		line("", "The member lists differ, so these may be different clusters. See coldplane etcd members.")
	}
	for i, x := range c.Differences {
		if i == 20 {
			line("", "and more")
			break
		}
		line(fmt.Sprintf("rev %d", x.Rev.Main), "%s: %s (A %s, B %s)", x.Key, x.Kind, s.Compared[x.A], s.Compared[x.B])
	}
}
