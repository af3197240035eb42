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
	line("size", "%s; %s reclaimable by VACUUM", size(k.Pages*k.PageSize), size(k.FreePages*k.PageSize))
	line("-wal file", "%s", size(k.WALSize))
	content := fmt.Sprintf("%s, %s; history %s in %s; previous values %s", counted(d.Keys, "live key"), size(d.Live), size(d.History), counted(d.Revisions-d.Keys, "row"), size(k.OldValues))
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
