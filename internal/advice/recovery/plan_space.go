package recovery

import (
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcddb"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const quotaFlag = "quota-backend-bytes"

// freeSpace clears a NOSPACE alarm. It deletes no object: where the objects themselves fill the
// database, it raises the quota.
func freeSpace(c *cluster, _ *report.Finding) *plan {
	members := c.filter(func(n *node) bool { return n.member != nil || c.etcd == nil && n.etcdFile() != "" })
	if c.config != nil && c.config.External() && !slices.ContainsFunc(members, func(n *node) bool { return n.service != nil }) {
		members = nil
		urls, _ := endpoint.List(strings.Join(c.config.Etcd.External.Endpoints, ","))
		for _, u := range urls {
			members = append(members, &node{name: u.Host, pods: &staticpod.Dir{}, endpoint: u.String()})
		}
	}
	if len(members) == 0 || len(c.findings(reason.CorruptAlarm, reason.DiskFull)) > 0 || slices.ContainsFunc(members, func(n *node) bool { return n.is(component.Etcd, health.Down) }) {
		return nil
	}
	via := members[0]
	p := &plan{title: msg.Text("Compact and defragment etcd, then disarm the alarm"), fixes: c.findings(reason.NoSpaceAlarm, reason.QuotaExceeded), actions: []action{saveSnapshot{via, false}}}
	quota, tight := c.neededQuota(members)
	if quota > etcddb.MaxQuota {
		return nil
	}
	raise := set(quotaFlag, strconv.FormatInt(quota, 10))
	for _, n := range tight {
		raise.Path = n.etcdFile()
		p.title = msg.Sprintf("Raise etcd's quota to %s, free space and disarm the alarm", bundle.FormatBytes(quota))
		p.actions = append(p.actions, editFile{n, component.Etcd, []report.Change{raise}})
	}
	if s := via.store; s == nil || s.Compacted() < s.Current() {
		p.actions = append(p.actions, compact{via})
	}
	leads := func(n *node) int { return rank(n.member != nil && n.member.ID == c.etcd.Leader) }
	slices.SortStableFunc(members, func(a, b *node) int { return leads(a) - leads(b) }) // so that there is at most one election
	for _, n := range members {
		p.actions = append(p.actions, defragment{n})
	}
	p.actions = append(p.actions, disarm{members[len(members)-1]})
	if admin := c.admin(); admin != nil {
		p.actions = append(p.actions, await{admin, component.APIServer})
		if len(tight) > 0 && c.config != nil && !c.config.External() {
			p.actions = append(p.actions, storeConfig{admin, configEdit{component: component.Etcd, flags: []report.Change{raise}}})
		}
	}
	return p
}

func rank(b bool) int {
	if b {
		return 1
	}
	return 0
}

// neededQuota returns the members whose quota the current objects would fill again at once, with a
// quota that leaves room for as much again.
func (c *cluster) neededQuota(members []*node) (quota int64, tight []*node) {
	var live int64
	for _, n := range c.nodes {
		if n.store != nil {
			live = max(live, n.store.LiveRec)
		}
	}
	full := func(quota int64) bool { return live > quota/10*7 } // pages are not filled completely
	for quota = etcddb.DefaultQuota; quota < 2*live && quota < etcddb.MaxQuota || full(quota); {
		quota *= 2
	}
	for _, n := range members {
		if n.files == nil {
			continue
		}
		if q := known(etcddb.QuotaOf.Get(c.engine.Ctx(n.files))); q != nil && !q.Off && !q.Assumed && full(q.Bytes) {
			tight = append(tight, n)
		}
	}
	if len(tight) > 0 { // a member that was not collected has the same quota, and editFile refuses it
		tight = append(tight, slices.DeleteFunc(slices.Clone(members), func(n *node) bool { return n.files != nil })...)
	}
	return quota, tight
}
