package recovery

import (
	"cmp"
	"fmt"
	"slices"

	"coldplane/analyze/etcdstore"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/etcddata"
	"coldplane/internal/model/health"
	"coldplane/internal/model/reason"
	"coldplane/internal/text/msg"
)

// confirmFault is an action that only reads. It stops a plan if a node's etcd is no longer as the evidence shows it.
type confirmFault struct {
	node   *node
	unused []*etcddata.Dir // on which no etcd may run
	listed string          // a pattern that a line of the member list matches, or ""
	full   bool            // the NOSPACE alarm is set
}

func (a confirmFault) asksEtcd() bool { return a.full || a.listed != "" }

// confirmFirst begins a plan with a test of its diagnosis, on each node whose data or member it changes.
func (c *cluster) confirmFirst(p *plan) {
	faults := map[*node]*confirmFault{}
	on := func(n *node) *confirmFault {
		faults[n] = cmp.Or(faults[n], &confirmFault{node: n})
		return faults[n]
	}
	var first []action
	for _, a := range p.actions {
		switch a := a.(type) {
		case stop:
			on(a.node)
		case useData:
			on(a.node).unused = append([]*etcddata.Dir{a.from}, a.retired...)
		case retire:
			on(a.node).unused = a.dirs
		case disarm:
			if c.root().Reason == reason.NoSpaceAlarm && slices.ContainsFunc(p.actions, isType[defragment]) {
				on(a.member).full = true
			}
		case promote:
			on(a.via).listed = "^" + quorum.ID(a.learner.ID) + ",.*, true"
		case setPeerURL:
			if m := a.member.member; !p.stops(a.member) && len(m.PeerURLs) > 0 {
				on(a.member).listed = "^" + quorum.ID(a.id) + ",.* " + pattern(m.PeerURLs[0])
			}
		case removeMember:
			if c.first(func(n *node) bool { return n.member == a.gone && p.stops(n) }) != nil {
				continue
			}
			// Another member may have its address by now.
			if on(a.via).listed = "^" + quorum.ID(a.gone.ID) + ","; c.machineOf(a.gone) == nil {
				first = append(first, confirmGone{a.via, []*quorum.Member{a.gone}})
			}
		}
	}
	for _, n := range c.nodes {
		switch a := faults[n]; {
		case a == nil:
		case a.asksEtcd() && slices.Contains(p.actions, action(renew{n})): // it answers no client before that
			p.actions = slices.Insert(p.actions, slices.IndexFunc(p.actions, changesEtcd), action(*a))
		default:
			first = append(first, *a)
		}
	}
	p.actions = append(first, p.actions...)
}

func (s *script) confirmFault(a confirmFault) bool {
	n := a.node
	var conditions, asked []string
	var claims []msg.Text
	// With expired certificates, etcd answers no client until the plan has renewed them.
	answers := !slices.Contains(s.plan.actions, action(renew{n}))
	switch {
	case a.full:
		asked = append(asked, "etcdctl alarm list | grep NOSPACE")
		claims = append(claims, msg.Text("the NOSPACE alarm is still set"))
	case a.listed != "":
		asked = append(asked, "etcdctl member list | grep "+shell.Quote(a.listed))
		claims = append(claims, msg.Text("the member is still listed as it was"))
	case s.wasUnhealthy(n, answers):
		conditions = append(conditions, "[[ $(curl -s -m 10 --noproxy '*' -o /dev/null -w '%{http_code}' "+s.healthPage(n)+") =~ ^(000|503)$ ]]")
		claims = append(claims, msg.Text("etcd is still not healthy"))
	case n.is(component.Etcd, health.Up) && answers && s.Kubeadm:
		if asked = s.servesTheSame(n); asked != nil {
			claims = append(claims, msg.Text("etcd still serves the same data"))
		}
	}
	if claims == nil {
		if conditions = s.holdsTheSame(n); conditions != nil {
			claims = append(claims, msg.Text("etcd's directory still holds the same data"))
		}
	}
	var idle []string
	for _, d := range a.unused {
		if d != n.data.Running && !d.InUse && !slices.Contains(idle, d.Path) { // etcd holds a lock on its database
			conditions, idle = append(conditions, "flock -sn 3 3<"+shell.Quote(d.DB.Origin)), append(idle, d.Path)
		}
	}
	if idle != nil {
		claims = append(claims, msg.Sprintf("nothing runs on %s", join(idle)))
	}
	if claims == nil {
		return true
	}
	text := msg.Sprintf("Confirm that %s. If not, collect and analyze again.", msg.List(claims, 0))
	confirmed := holds(append(conditions, asked...), "confirmed")
	if asked != nil {
		return s.ask(n, text, confirmed) && s.as(runbook.Diagnosis)
	}
	return s.add(n, text, confirmed) && s.as(runbook.Diagnosis)
}

// wasUnhealthy reports that the evidence shows a node's etcd down, without quorum, or silent although its certificates are valid.
func (c *cluster) wasUnhealthy(n *node, validCertificates bool) bool {
	switch {
	case n.health == nil, n.member != nil && n.member.Life == quorum.Alive:
		return false
	case c.cannotStart(n):
		return true
	case n.member != nil && n.member.Alone && validCertificates:
		return true
	case c.streamed(n).Store != nil:
		return false
	case n.is(component.Etcd, health.Down), n.health.Of(component.Etcd).Restarting:
		return true
	}
	return validCertificates && (n.is(component.Etcd, health.Failing) || n.member != nil && n.member.Life == quorum.Silent && n.member.Home() == n.files)
}

// cannotStart reports damaged data on which no etcd was seen running.
func (c *cluster) cannotStart(n *node) bool {
	return n.data.Used != nil && n.data.Used.Damaged() && !n.is(component.Etcd, health.Up) && c.streamed(n).Store == nil
}

// healthPage are curl's arguments for the health of a node's etcd. The metrics port would not do:
// it reports health for a member that serves no client because it has lost its log.
func (c *cluster) healthPage(n *node) string {
	if c.Rancher() { // their client port may serve only gRPC (k3s pkg/etcd/etcd.go, listenClientHTTPURLs and listenMetricsURLs)
		return "http://localhost:2381/health"
	}
	page := shell.Quote(servesHTTP(n) + "/health")
	onHost := func(flag string) string {
		file := n.etcdSetting(flag)
		if pod := n.pod(component.Etcd); pod != nil {
			file = cmp.Or(pod.Resolve(pod.Main(), file).HostPath, file)
		}
		return shell.Quote(file)
	}
	if n.etcdSetting("cert-file") == "" {
		return page
	}
	return "-k --cert " + onHost("cert-file") + " --key " + onHost("key-file") + " " + page
}

// servesTheSame are the conditions that a running etcd is the member, and has the cluster, of the evidence.
func (c *cluster) servesTheSame(n *node) (conditions []string) {
	served := c.streamed(n)
	if d := cmp.Or(n.data.Running, n.data.Used); d != nil && d.Log != nil && d.Log.Identified && served.Store != nil {
		conditions = append(conditions, fmt.Sprintf("etcdctl endpoint status -w fields | grep -w 'MemberID.* %d'", d.Log.Identity.Node))
	}
	// A cluster that started empty has the same member ID. A member with an alarm may refuse to read.
	if served.Cluster != "" && len(served.Store.Alarms) == 0 && !served.Store.Auth.Enabled && len(served.Store.Members) == 1 {
		conditions = append(conditions, "etcdctl get --consistency=s "+shell.Quote(served.Store.Prefix+"/namespaces/kube-system")+" | grep -aoF "+shell.Quote(served.Cluster))
	}
	return conditions
}

// holdsTheSame is servesTheSame for an etcd that cannot be asked. It goes by the files.
func (c *cluster) holdsTheSame(n *node) (conditions []string) {
	d := n.data.Used
	switch {
	case inContainer(n):
		return []string{"grep -qF " + shell.Quote("data-dir="+n.etcdSetting("data-dir")) + " " + shell.Quote(n.etcdFile())}
	case d == nil:
		return nil
	case d.DB == nil && (d.Err == nil || bundle.IsAbsent(d.Err)) && d.Segments() == 0 && !n.is(component.Etcd, health.Up):
		return []string{"test ! -e " + shell.Quote(d.Path+"/member/snap/db")}
	case d.DB == nil:
		return nil
	}
	has := func(text string) {
		conditions = append(conditions, "grep -qaF "+shell.Quote(text)+" "+shell.Quote(d.DB.Origin))
	}
	if d.Cluster != "" {
		has(d.Cluster)
	}
	if d.Store != nil && d.Log != nil && slices.ContainsFunc(d.Members(), func(m etcdstore.Member) bool { return m.ID == d.Log.Identity.Node }) {
		has(fmt.Sprintf(`"id":%d,`, d.Log.Identity.Node))
	}
	return conditions
}
