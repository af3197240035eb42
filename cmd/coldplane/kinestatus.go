package main

import (
	"fmt"

	"coldplane/bundle"
)

// kineStatusText describes a kine database in `etcd status`.
func kineStatusText(line func(name, format string, a ...any), d dbStatus) {
	size, k := bundle.FormatBytes, d.Kine
	line("datastore", "kine on SQLite")
	if k.PageSize == 0 {
		line("damage", "%s", d.Damage)
		return
	}
	line("size", "%s, of which %s are free pages that only VACUUM returns", size(k.Pages*k.PageSize), size(k.FreePages*k.PageSize))
	line("-wal file", "%s", size(k.WALSize))
	content := fmt.Sprintf("%d keys live, %s; history %s in %d rows; previous values %s", d.Keys, size(d.Live), size(d.History), d.Revisions-d.Keys, size(k.OldValues))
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
