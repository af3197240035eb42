package recovery

import (
	"cmp"
	"path"
	"strings"

	"coldplane/analyze/endpoint"
	"coldplane/analyze/quorum"
	"coldplane/analyze/staticpod"
	"coldplane/internal/advice/etcdsteps"
	"coldplane/internal/advice/runbook"
	"coldplane/internal/advice/shell"
	"coldplane/internal/model/component"
	"coldplane/internal/model/health"
	"coldplane/internal/text/msg"
)

// A client is how etcdctl reaches one member.
type client struct {
	node   *node  // where it runs
	define string // the shell function; "" if the node's shell has it already
}

// etcdctl finds a way to a member: through its own container or host, else over the network
// from a node whose certificates are known.
func (s *script) etcdctl(member *node) (c client, ok bool) {
	c.node = member
	p := s.Platform
	switch {
	case member.service != nil:
		p.Etcd = shell.AccessOf(member.service.Client(), member.etcdSetting)
	case p.Etcd != nil:
		url := member.endpoint
		if member.member != nil && len(member.member.ClientURLs) > 0 {
			url = member.member.ClientURLs[0]
		}
		if url == "" {
			return c, false
		}
		access := *p.Etcd
		if c.node = s.first(func(n *node) bool { return n.service != nil }); c.node != nil {
			access = *shell.AccessOf("", c.node.etcdSetting)
		} else if c.node = cmp.Or(s.admin(), s.first(func(n *node) bool { return n.files != nil })); c.node == nil {
			return c, false
		}
		access.Endpoint = url
		p.Etcd = &access
	case member.pod(component.Etcd) != nil && s.Kubeadm:
		p.Pod = shell.AccessOf(listens(member), member.etcdSetting)
	}
	if s.Kubeadm {
		p.EtcdContainer = s.Running(staticpod.Etcd)
	}
	if define := p.DefineEtcdctl(); define != s.on(c.node).etcdctl {
		c.define, s.on(c.node).etcdctl = define, define
	}
	return c, true
}

// listens is a client URL of a node's etcd, the loopback one if it has one.
func listens(n *node) string { return localURL(n.etcdSetting("listen-client-urls")) }

// servesHTTP is listens for pages such as /health. If they have URLs of their own, the client URLs serve only gRPC.
func servesHTTP(n *node) string {
	return localURL(cmp.Or(n.etcdSetting("listen-client-http-urls"), n.etcdSetting("listen-client-urls")))
}

func localURL(list string) string {
	urls, _ := endpoint.List(list)
	for _, u := range urls {
		if u.Wildcard() { // Go listens on both families then
			u.Host = "127.0.0.1"
		}
		if u.Loopback() {
			return u.String()
		}
	}
	if len(urls) == 0 {
		return "https://127.0.0.1:2379"
	}
	return urls[0].String()
}

// ask adds a step whose command or check uses etcdctl against a member.
func (s *script) ask(member *node, text msg.Text, c check, commands ...string) bool {
	if c == etcdHealthy && s.plan.stalledBy != "" {
		c = etcdAnswers
	}
	if c == etcdAnswers && member.is(component.Etcd, health.Down) && !s.mayHaveQuorum(member) {
		c, ok := listening(member)
		return ok && s.add(member, text, c, commands...)
	}
	to, ok := s.etcdctl(member)
	return ok && s.add(to.node, text, c, append([]string{to.define}, commands...)...)
}

var (
	etcdHealthy = prints("etcdctl endpoint health", "is healthy").Until(kubeletWait, "etcd to have quorum")
	etcdAnswers = prints("etcdctl endpoint status -w table && echo answers", "answers").Until(kubeletWait, "etcd to respond")
)

// backedUp stops a command line if the plan's snapshot is not there.
func (s *script) backedUp(n *node) string {
	if !s.on(n).snapshot {
		return ""
	}
	return notEmpty(s.work + "/snapshot.db")
}

// renderEtcdctl writes the actions that only talk to etcd.
func (s *script) renderEtcdctl(a action) bool {
	switch a := a.(type) {
	case saveSnapshot:
		return s.saveSnapshot(a)
	case disarmCorrupt:
		return s.ask(a.via, msg.Text("Disarm the CORRUPT alarm. The members that still run have the same data."), etcdHealthy, "etcdctl alarm disarm")
	case promote:
		id := quorum.ID(a.learner.ID)
		return s.ask(a.via, msg.Sprintf("Promote the learner %s. If it has not caught up, etcd refuses.", a.learner.Label()),
			prints("etcdctl member list | grep '"+id+".*, false' && echo promoted", "promoted").Until(soon, "the member list"), "etcdctl member promote "+id)
	case setPeerURL:
		p, ok := a.member.peer()
		return ok && s.ask(a.member, msg.Text("Set the real peer URL on the member."), prints("etcdctl member list", p.urls[0]).Until(soon, "the member list"),
			"etcdctl member update "+quorum.ID(a.id)+" --peer-urls="+shell.Quote(strings.Join(p.urls, ",")))
	case removeMember:
		id := quorum.ID(a.gone.ID)
		return s.ask(a.via, msg.Sprintf("Remove the member %s with etcdctl member remove.", a.gone.Label()), prints(lacks("etcdctl member list", id)+" && echo removed", "removed").Until(soon, "the member list"),
			s.backedUp(a.via), "etcdctl member remove "+id)
	case confirmGone:
		return s.confirmGone(a)
	}
	return s.renderSpace(a)
}

func (s *script) saveSnapshot(a saveSnapshot) bool {
	to, ok := s.etcdctl(a.member)
	if !ok {
		return false
	}
	text, healthy := msg.Text("Save a snapshot of etcd. Copy it to another machine yourself."), ""
	if a.quorum {
		text, healthy = msg.Text("Check that etcd has quorum, and save a snapshot. If this fails, stop here. Copy the snapshot to another machine yourself."), runbook.Guard(etcdHealthy.Command, "etcd has no quorum")
	}
	file := s.work + "/snapshot.db"
	var inside, host string
	if s.Etcd == nil && s.StaticPods != "" {
		if inside, host = s.mounted(a.member); host == "" {
			return false
		}
		if a.member.data.Manifest == nil && s.config == nil && s.Kubeadm {
			s.require(a.member, runbook.Guard(`test "$(grep -ciE `+shell.Quote("path: "+host+"/?$")+" "+s.StaticPods+`/etcd.yaml)" = 2`, "etcd's data is not in "+host+": collect this node"))
		}
	}
	save := append([]string{to.define, healthy, s.mkdir(to.node)}, etcdsteps.Save(file, inside, host, string(s.stamp)+".db")...)
	s.on(to.node).snapshot = true
	return s.add(to.node, text, exists(file), save...)
}

// mounted is a directory of the host that a member's container can write to, as each sees it.
func (c *cluster) mounted(n *node) (inside, host string) {
	if n.data.Manifest != nil {
		return n.data.Volume().Inside, n.data.Volume().Host
	}
	if c.config != nil {
		return c.config.DataDir(), c.config.DataDir()
	}
	return c.EtcdDir, c.EtcdDir
}

// tcpPath is the first of some URLs as bash names it below /dev/tcp.
func tcpPath(list []string) (address string, ok bool) {
	urls, _ := endpoint.List(strings.Join(list, ","))
	if len(urls) == 0 || !plain.MatchString(urls[0].Host+urls[0].Port) {
		return "", false
	}
	return urls[0].Host + "/" + urls[0].Port, true
}

// confirmGone tries the peer port of each member. bash can do that on every node.
func (s *script) confirmGone(a confirmGone) bool {
	var addresses, labels []string
	for _, m := range a.gone {
		address, ok := tcpPath(m.PeerURLs)
		if !ok {
			return false
		}
		addresses, labels = append(addresses, shell.Quote(address)), append(labels, cmp.Or(m.Name, path.Dir(address)))
	}
	s.add(a.node, msg.Sprintf("Make sure that etcd is permanently gone on %s. If it can be started there, do that instead of this plan. "+
		"If it runs there and only this node is cut off, this plan splits the cluster.", join(labels)),
		prints("silent "+strings.Join(addresses, " && silent ")+" && echo gone", "gone"))
	s.last().Gone = labels
	return s.as(runbook.Diagnosis)
}
