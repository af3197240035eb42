package history

import "slices"

// markDamage marks a copy that is in one file only, if another copy shows it to be the wrong one.
func (c *catalog) markDamage(ballot []variant) {
	for i := range ballot {
		v := &ballot[i]
		if len(ballot) > 1 && !v.is(confirmed|damaged|logged) && slices.ContainsFunc(ballot, func(o variant) bool {
			return !o.agrees(&v.record) && !o.is(damaged|carved|disputed) && c.showsDamage(v, &o)
		}) {
			v.flags |= suspect
		}
	}
}

func (c *catalog) showsDamage(v, other *variant) bool {
	d, holders := c.databases[v.file], c.holders(other)
	cleaner := d.flawed && slices.ContainsFunc(holders, func(o *database) bool { return !o.flawed })
	if cleaner && d.hidesDamage() || other.is(confirmed) && d.onceAgreedWith(holders) {
		return true
	}
	// A wrong page departs from the right one where it begins.
	first, only := c.difference(&v.record, &other.record)
	return !only && v.beginsPage(first) && (cleaner || !other.beginsPage(first))
}

// hidesDamage reports a snapshot whose checksum fails although its pages are in order, so that the
// change is likely in a record. Where other damage explains the checksum, it says nothing about one.
func (d *database) hidesDamage() bool {
	return hasChecksum(d.File) && !d.sealed && len(d.trees) > 0 && d.alone.trees[0].whole() && !d.alone.trees[0].former
}

func (c *catalog) holders(v *variant) (all []*database) {
	for _, d := range c.databases {
		if v.files&(1<<d.file) != 0 {
			all = append(all, d)
		}
	}
	return all
}

// onceAgreedWith reports whether a database is shown to have had the value that others have. Either one
// of them is an earlier copy of the only member. Or two are members of its cluster, and the logs show that
// none of the three was ever sent a snapshot, so that no fault can have passed between them.
func (d *database) onceAgreedWith(others []*database) bool {
	peers := map[uint64]bool{}
	for _, o := range others {
		if o.onlyMember() && d.onlyMember() && o.reach < d.reach {
			return true
		}
		if o.lineage != 0 && o.lineage == d.lineage {
			peers[o.member.log.Identity.Node] = true
		}
	}
	return len(peers) > 1
}

func (d *database) onlyMember() bool { return len(d.trees) > 0 && len(d.trees[0].members()) == 1 }

// lineage identifies the raft history of a log that has every entry from 1 on by its first request. It is 0 for any other log.
func (l *memberLog) lineage() uint64 {
	if i := slices.IndexFunc(l.entries, entry.isRequest); i >= 0 && uint64(len(l.entries)) == l.LastIndex {
		return l.entries[i].hash
	}
	return 0
}

// reachOf is the last revision of the database that a record is from, or 0.
func (c *catalog) reachOf(r *record) int64 {
	if int(r.file) >= len(c.databases) {
		return 0
	}
	return c.databases[r.file].reach
}
