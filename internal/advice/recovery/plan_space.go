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

// clearAlarm ends a NOSPACE alarm. It deletes no object: where the objects themselves fill the database,
// it raises the quota. The budget is nil unless the plan has actions.
func (c *cluster) clearAlarm(root *report.Finding) (*plan, *budget) {
	members := c.membersToDefragment()
	if len(members) == 0 || len(c.findings(reason.CorruptAlarm, reason.DiskFull)) > 0 || slices.ContainsFunc(members, func(n *node) bool { return n.is(component.Etcd, health.Down) }) {
		return nil, nil
	}
	p := &plan{title: msg.Text("Compact and defragment etcd, then disarm the alarm"), fixes: c.findings(reason.NoSpaceAlarm, reason.QuotaExceeded)}
	full := fullest(p.fixes)
	if full.Usage == nil { // a restored alarm says nothing of the size
		full = fullest(c.findings(reason.NearQuota))
	}
	b, ok := c.budget(members, full)
	if !ok {
		return nil, nil
	}
	if unseen := slices.DeleteFunc(slices.Clone(b.tight), func(n *node) bool { return n.files != nil }); len(unseen) > 0 {
		return withoutNodes(unseen, msg.Text("The plan must raise etcd's quota there.")), nil
	}
	last := b.leaderLast()[len(members)-1]
	end := disarm{last, b.quotaAfter(last)}
	if b.onlyAlarmLeft() {
		p.title, p.actions = msg.Text("Disarm the NOSPACE alarm, because etcd has room again"), []action{end}
		return p, b
	}
	if text := b.shortage(); text != "" {
		root.Fix = slices.Concat([]report.Step{look.Do(text)}, root.Fix)
		root.Fix[0].Text, c.report.Verdict.Do = c.engine.Render(text), root.Fix
		return nil, nil
	}
	via := members[0]
	for _, n := range members {
		p.actions = append(p.actions, needDisk{n, b.disks(n)})
	}
	p.actions = append(p.actions, saveSnapshot{member: via})
	members = b.leaderLast()
	raise := b.raise()
	for _, n := range members {
		if slices.Contains(b.tight, n) {
			raise.Path = n.etcdFile()
			p.title = msg.Sprintf("Raise etcd's quota to %s, free space and disarm the alarm", bundle.FormatBytes(b.raised))
			if !slices.ContainsFunc(members, b.mustShrink) {
				p.title = msg.Sprintf("Raise etcd's quota to %s and disarm the alarm", bundle.FormatBytes(b.raised))
			}
			if configuredQuota(n) == b.raised {
				p.actions = append(p.actions, restart{node: n, components: []report.ComponentName{component.Etcd}})
			} else {
				p.actions = append(p.actions, editFile{n, component.Etcd, []report.Change{raise}})
			}
		}
	}
	for _, n := range members {
		if b.mustShrink(n) {
			p.actions = append(p.actions, defragment{n, b.quotaAfter(n)})
		}
	}
	p.actions = append(p.actions, end)
	return p, b
}

// leaderLast orders the members so that there is at most one election.
func (b *budget) leaderLast() []*node {
	leads := func(n *node) int { return rank(n.member != nil && n.member.ID == b.etcd.Leader) }
	return slices.SortedStableFunc(slices.Values(b.members), func(x, y *node) int { return leads(x) - leads(y) })
}

func (b *budget) raise() report.Change { return set(quotaFlag, strconv.FormatInt(b.raised, 10)) }

// storeQuota keeps a raised quota through the next upgrade. It needs an API server.
func (b *budget) storeQuota() []action {
	if admin := b.admin(); admin != nil && len(b.tight) > 0 && b.config != nil && !b.config.External() {
		return []action{storeConfig{admin, configEdit{component: component.Etcd, flags: []report.Change{b.raise()}}}}
	}
	return nil
}

// freeSpace clears a NOSPACE alarm, and then deals with its source.
func freeSpace(c *cluster, root *report.Finding) *plan {
	p, b := c.clearAlarm(root)
	if b == nil {
		return p
	}
	full, last := fullest(p.fixes), b.leaderLast()[len(b.members)-1]
	admin := c.admin()
	if admin != nil {
		p.actions = append(p.actions, await{admin, component.APIServer})
	}
	switch w := remedy.WorkloadOf(full); { // stopping it takes a write, so this cannot come earlier
	case w != nil && w.Replicas == 0, full.LowQuotaOn != "":
	case w != nil && admin != nil:
		p.title = msg.Sprintf("%s. Also stop the %s %s", p.title, w.Kind, w.Namespace+"/"+w.Name)
		p.actions = append(p.actions, stopWorkload{admin, w})
	default:
		p.actions = append(p.actions, byHand{last, b.quotaAfter(last), remedy.StopWriter(full.Filler)})
	}
	c.correctCompaction(p, full, byHand{member: last, quota: b.quotaAfter(last)})
	p.actions = append(p.actions, b.storeQuota()...)
	if objects := remedy.Deletable(full.Filler); objects != "" && admin != nil && !b.onlyAlarmLeft() { // that needs the snapshot
		p.actions = append(p.actions, offerDeletion{admin, objects})
	}
	if remedy.NamesWriter(full.Filler) {
		p.actions = append(p.actions, awaitCalm{last, b.quotaAfter(last), full.Filler.Writer})
	}
	return p
}

// membersToDefragment are all members that no plan has stopped, also external ones that only kubeadm-config names.
func (c *cluster) membersToDefragment() []*node {
	members := c.filter(func(n *node) bool { return !n.isHeld() && (n.member != nil || c.etcd == nil && n.etcdFile() != "") })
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
