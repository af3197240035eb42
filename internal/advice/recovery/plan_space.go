package recovery

import (
	"cmp"
	"slices"
	"strconv"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/staticpod"
	"coldplane/bundle"
	"coldplane/internal/advice/look"
	"coldplane/internal/advice/remedy"
	"coldplane/internal/model/component"
	"coldplane/internal/model/defect"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/model/space"
	"coldplane/internal/text/msg"
	"coldplane/report"
)

const quotaFlag = "quota-backend-bytes"

// freeSpace clears a NOSPACE alarm, and then deals with its source. No required step deletes an
// object: where the objects themselves fill the database, it raises the quota.
func freeSpace(c *cluster, root *report.Finding) *plan {
	members := c.membersToDefragment()
	if len(members) == 0 || len(c.findings(reason.CorruptAlarm, reason.DiskFull)) > 0 || slices.ContainsFunc(members, func(n *node) bool { return n.is(component.Etcd, health.Down) }) {
		return nil
	}
	p := &plan{title: msg.Text("Compact and defragment etcd, then disarm the alarm"), fixes: c.findings(reason.NoSpaceAlarm, reason.QuotaExceeded)}
	full := fullest(p.fixes)
	b, ok := c.budget(members, full)
	if !ok {
		return nil
	}
	if unseen := slices.DeleteFunc(slices.Clone(b.tight), func(n *node) bool { return n.files != nil }); len(unseen) > 0 {
		return withoutNodes(unseen, msg.Text("The plan must raise etcd's quota there."))
	}
	if text := b.shortage(); text != "" {
		root.Fix = slices.Concat([]report.Step{look.Do(text)}, root.Fix)
		root.Fix[0].Text, c.report.Verdict.Do = c.engine.Render(text), root.Fix
		return nil
	}
	via := members[0]
	for _, n := range members {
		p.actions = append(p.actions, needDisk{n, b.disks(n)})
	}
	p.actions = append(p.actions, saveSnapshot{member: via})
	leads := func(n *node) int { return rank(n.member != nil && n.member.ID == c.etcd.Leader) }
	members = slices.SortedStableFunc(slices.Values(members), func(a, b *node) int { return leads(a) - leads(b) }) // so that there is at most one election
	raise := set(quotaFlag, strconv.FormatInt(b.raised, 10))
	for _, n := range members {
		if slices.Contains(b.tight, n) {
			raise.Path = n.etcdFile()
			p.title = msg.Sprintf("Raise etcd's quota to %s, free space and disarm the alarm", bundle.FormatBytes(b.raised))
			p.actions = append(p.actions, editFile{n, component.Etcd, []report.Change{raise}})
		}
	}
	for _, n := range members {
		p.actions = append(p.actions, defragment{n, b.quotaAfter(n)})
	}
	last := members[len(members)-1]
	p.actions = append(p.actions, disarm{last, b.quotaAfter(last)})
	admin := c.admin()
	if admin != nil {
		p.actions = append(p.actions, await{admin, component.APIServer})
	}
	if full.LowQuotaOn == "" {
		p.actions = append(p.actions, byHand{last, b.quotaAfter(last), remedy.StopWriter(full.Filler)})
	}
	c.correctCompaction(p, full, byHand{member: last, quota: b.quotaAfter(last)})
	if admin == nil {
		return p
	}
	if len(b.tight) > 0 && c.config != nil && !c.config.External() {
		p.actions = append(p.actions, storeConfig{admin, configEdit{component: component.Etcd, flags: []report.Change{raise}}})
	}
	if objects := remedy.Deletable(full.Filler); objects != "" {
		p.actions = append(p.actions, offerDeletion{admin, objects})
	}
	return p
}

// membersToDefragment are all members, also external ones that only kubeadm-config names.
func (c *cluster) membersToDefragment() []*node {
	members := c.filter(func(n *node) bool { return n.member != nil || c.etcd == nil && n.etcdFile() != "" })
	if c.config != nil && c.config.External() && !slices.ContainsFunc(members, func(n *node) bool { return n.service != nil }) {
		members = nil
		urls, _ := endpoint.List(strings.Join(c.config.Etcd.External.Endpoints, ","))
		for _, u := range urls {
			members = append(members, &node{name: u.Host, pods: &staticpod.Dir{}, endpoint: u.String()})
		}
	}
	return members
}

// fullest is the defect of the finding whose database needs the most room.
func fullest(findings []*report.Finding) (full defect.NoSpace) {
	for _, f := range findings {
		if d, _ := f.Defect.(defect.NoSpace); d.Usage != nil && (full.Usage == nil || d.Usage.LeastQuota() > full.Usage.LeastQuota()) {
			full = d
		}
	}
	return full
}

// correctCompaction has the API servers compact again. What it cannot edit, it says in the step otherwise.
func (c *cluster) correctCompaction(p *plan, full defect.NoSpace, otherwise byHand) {
	wrong := cmp.Or(full.Usage, &space.Usage{Compaction: space.CompactionOf(c.engine.Ctx(nil), nil)}).Compaction
	change, edits := set(space.IntervalFlag, space.DefaultInterval.String()), 0
	for _, flag := range wrong.Flags {
		n := c.node(flag.Node)
		change.Path = flag.Ref.Origin
		if e, ok := edited(n, change.Path, change); ok && len(e.script) > 0 && !e.added && (c.Kubeadm || slices.Contains(c.at(n).ConfigFiles, change.Path)) {
			p.actions, edits = append(p.actions, editFile{n, component.APIServer, []report.Change{change}}), edits+1
		}
	}
	if len(wrong.Flags) > 0 {
		p.title = msg.Sprintf("%s. Also correct --etcd-compaction-interval", p.title)
	}
	if otherwise.text = remedy.CorrectCompaction(wrong); otherwise.text != "" && edits == 0 { // one API server that compacts is enough
		p.actions = append(p.actions, otherwise)
	}
	if edits > 0 && c.config != nil {
		if _, stored := c.config.APIServer.ExtraArgs.Get(space.IntervalFlag); stored {
			p.actions = append(p.actions, storeConfig{c.admin(), configEdit{component: component.APIServer, flags: []report.Change{change}}})
		}
	}
}

func rank(b bool) int {
	if b {
		return 1
	}
	return 0
}
