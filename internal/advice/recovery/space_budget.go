package recovery

import (
	"cmp"
	"slices"
	"strconv"

	"coldplane/analyze/etcddb"
	"coldplane/analyze/host"
	"coldplane/bundle"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
)

const (
	mib = 1 << 20
	// walReserve is disk space for the next segments of the write-ahead log.
	walReserve = 128 * mib
)

// A budget is the quota and the disk space that each member of a full etcd needs.
type budget struct {
	*cluster
	members []*node         // the first saves the snapshot
	usage   *space.Usage    // nil without a database
	quotas  map[*node]int64 // as they are; 0 if not known, or noQuota
	tight   []*node         // those whose quota is raised
	raised  int64
}

// budget works out which quotas to raise. ok is false if the evidence shows no safe value.
func (c *cluster) budget(members []*node, full defect.NoSpace) (b *budget, ok bool) {
	b = &budget{cluster: c, members: members, usage: full.Usage, quotas: map[*node]int64{}}
	var largest int64
	for _, n := range members {
		b.quotas[n] = full.Quota // a member that does not tell is taken to be like the one that is full
		if n.files != nil {
			if q := known(etcddb.QuotaOf.Get(c.engine.Ctx(n.files))); q != nil && q.Off {
				b.quotas[n] = noQuota
			} else if q != nil && !q.Assumed {
				b.quotas[n] = q.Bytes
			}
		}
		largest = max(largest, b.quotas[n])
	}
	if b.usage == nil || full.LowQuotaOn == "" && !slices.ContainsFunc(members, b.lacksRoom) {
		return b, true
	}
	below := func(quota int64) []*node {
		return slices.DeleteFunc(slices.Clone(members), func(n *node) bool { return b.quotas[n] == noQuota || cmp.Or(b.quotas[n], b.usage.Size) >= quota })
	}
	cramped := func(n *node) bool {
		if b.quotas[n] == 0 { // no plan can raise it, so one is given up only if its check would fail
			return b.usage.Defragmented >= b.usage.Size/100*space.Accepted
		}
		return b.quotas[n] != noQuota && !b.usage.Fits(b.quotas[n])
	}
	if !slices.ContainsFunc(members, cramped) && full.LowQuotaOn == "" {
		return b, true
	}
	b.raised, ok = b.usage.Quota(cmp.Or(largest, etcddb.DefaultQuota))
	for _, n := range members { // somebody has tried to raise it
		b.raised = max(b.raised, configuredQuota(n), c.meantQuota(n))
	}
	if b.tight = below(b.raised); b.shortage() != "" {
		b.raised = (b.usage.LeastQuota()/mib + 1) * mib
		b.tight = below(b.raised)
	}
	// An edit could lower a quota that is not known.
	return b, ok && !slices.ContainsFunc(b.tight, func(n *node) bool { return n.files != nil && b.quotas[n] == 0 })
}

// configuredQuota is the quota that a node's own manifest sets, which need not be in effect; 0 without a valid one.
func configuredQuota(n *node) int64 {
	if q := etcddb.QuotaIn(n.pod(component.Etcd)); q != nil && q.Set && !q.Off {
		return q.Bytes
	}
	return 0
}

// meantQuota is the correction of a quota that etcd refuses on a node, or 0.
func (c *cluster) meantQuota(n *node) (bytes int64) {
	for _, f := range c.findings(reason.InvalidFlagValue) {
		if x := f.Args.Change; c.where(f) == n && x.Flag == quotaFlag {
			bytes, _ = strconv.ParseInt(x.Value, 10, 64) // a change that removes the flag has no value
		}
	}
	return bytes
}

// lacksRoom is false for a member that somebody has made room on already.
func (b *budget) lacksRoom(n *node) bool {
	return n.store == nil || !space.Roomy(n.store.Pages.DBSize, b.quotas[n])
}

// mustShrink reports that a member is still to be compacted and defragmented. That is always worth it if it halves the file.
func (b *budget) mustShrink(n *node) bool {
	if n.store == nil || 2*n.store.Defragmented() < n.store.Pages.DBSize {
		return true
	}
	return b.lacksRoom(n) && !(space.Shrunk(n.store) && space.Roomy(n.store.Pages.DBSize, b.quotaAfter(n)))
}

// onlyAlarmLeft reports that no member needs a change.
func (b *budget) onlyAlarmLeft() bool {
	return len(b.tight) == 0 && !slices.ContainsFunc(b.members, b.mustShrink)
}

// noQuota stands for a quota that is turned off.
const noQuota = -1

// quotaAfter is a member's quota once the plan has raised it.
func (b *budget) quotaAfter(n *node) int64 {
	if slices.Contains(b.tight, n) {
		return b.raised
	}
	return b.quotas[n]
}

// A diskNeed is free space that the file system of a directory must have.
type diskNeed struct {
	dir    string
	bytes  int64
	copies int64 // of the member's database besides, if its size is not known
}

// disks returns what a member needs, its data directory first. It returns nothing if that is not known.
func (b *budget) disks(n *node) []diskNeed {
	data, snapshot := diskNeed{dir: n.dataDir(), bytes: walReserve}, diskNeed{dir: "/root"}
	switch {
	case b.Rancher():
		data.dir = b.at(n).EtcdDir
	case data.dir == "" && n.endpoint == "" && b.Etcd == nil:
		_, data.dir = b.mounted(n)
	}
	if data.dir == "" {
		return nil
	}
	if b.usage == nil {
		data.copies, snapshot.copies = 1, 1
	} else {
		snapshot.bytes = b.usage.Size
		if n.store != nil {
			snapshot.bytes = n.store.Pages.DBSize
		}
		data.bytes += b.usage.Defragmented
		if slices.Contains(b.tight, n) {
			data.bytes += max(0, b.raised-snapshot.bytes)
		}
	}
	if n != b.members[0] {
		return []diskNeed{data}
	}
	if b.fileSystem(n, data.dir).MountPoint == b.fileSystem(n, snapshot.dir).MountPoint {
		data.bytes, data.copies = data.bytes+snapshot.bytes, data.copies+snapshot.copies
	} else { // a container saves it in the data directory first
		data.bytes = max(data.bytes, snapshot.bytes+walReserve)
	}
	return []diskNeed{data, snapshot}
}

// fileSystem is the one that holds a directory of a node. Its Size is 0 if it is not known.
func (b *budget) fileSystem(n *node, dir string) (m hostfacts.Mount) {
	if n.files != nil {
		if mounts := known(host.Mounts.Get(b.engine.Ctx(n.files))); mounts != nil {
			m, _, _ = host.Covering(mounts, dir)
		}
	}
	return m
}

// shortage is the step to take first if a disk is known to be too small, or "".
func (b *budget) shortage() msg.Text {
	for _, n := range b.members {
		for _, need := range b.disks(n) {
			if m := b.fileSystem(n, need.dir); m.Size > 0 && m.Available < need.bytes {
				return msg.Sprintf("Free disk space on %s first. The file system %s has %s free, and the repair needs %s. Then collect and analyze again to get a recovery plan.",
					n.name, m.MountPoint, bundle.FormatBytes(m.Available), bundle.FormatBytes(need.bytes))
			}
		}
	}
	return ""
}
