package brief

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"coldplane/report"
)

const maxStates = 14 // lines

// state lists the changes of state. The short form leaves the planes to the title, and has
// one line for the nodes and names that changed in the same way.
func (x *differ) state(changes []report.StateChange) {
	type group struct {
		report.StateChange
		nodes, names []string
	}
	var byNode, groups []*group
	for _, c := range changes {
		if c.Minor && !x.wide {
			x.hidden = true
			continue
		}
		if !c.Minor && (c.What == report.PropControlPlane || c.What == report.PropWorkloads) {
			continue
		}
		node := c.Node
		if c.Node = ""; !x.wide {
			c = shortened(c)
		}
		i := slices.IndexFunc(byNode, func(g *group) bool { return g.StateChange == c })
		switch {
		case i < 0 || x.wide:
			byNode = append(byNode, &group{c, []string{node}, []string{c.Name}})
		case !slices.Contains(byNode[i].nodes, node):
			byNode[i].nodes = append(byNode[i].nodes, node)
		}
	}
	for _, g := range byNode {
		i := slices.IndexFunc(groups, func(o *group) bool {
			return o.What == g.What && o.A == g.A && o.B == g.B && slices.Equal(o.nodes, g.nodes)
		})
		if i < 0 || x.wide || g.What == report.PropFlag {
			groups = append(groups, g)
		} else {
			groups[i].names = append(groups[i].names, g.Name)
		}
	}
	var items []Item
	for _, g := range groups {
		x.hidden = x.hidden || len(g.nodes) > maxNames || len(g.names) > maxNames
		items = append(items, Item{Text: located(names(g.nodes, x.say), x.change(g.StateChange, names(g.names, x.say)))})
	}
	x.list(x.say.T("Cluster state"), x.limited(items, maxStates))
}

// shortened drops kubeadm's directories from a certificate's name, and the time of day from its expiry.
func shortened(c report.StateChange) report.StateChange {
	c.Name = strings.TrimPrefix(strings.TrimPrefix(c.Name, "/etc/kubernetes/pki/"), "/etc/kubernetes/")
	day := func(s string) string { return s[:min(len(s), len(time.DateOnly))] }
	if c.What == report.PropCertExpiry && day(c.A) != day(c.B) {
		c.A, c.B = day(c.A), day(c.B)
	}
	return c
}

// change puts one change into words, without its node.
func (x *differ) change(c report.StateChange, name string) string {
	say, values := x.say, x.value(c.What, c.A)+" → "+x.value(c.What, c.B)
	known := c.A != report.NotKnown && c.B != report.NotKnown
	switch {
	case c.What == report.PropInput && (c.A == "" || c.A == report.NotKnown):
		return say.T("only in the second input")
	case c.What == report.PropInput:
		return say.T("only in the first input")
	case c.What == report.PropMember && c.A == "":
		return say.T("etcd member added: %s (%s)", name, c.B)
	case c.What == report.PropMember && c.B == "":
		return say.T("etcd member removed: %s (%s)", name, c.A)
	case c.What == report.PropFlag && c.A == "":
		return say.T("flag added: %s=%s", name, c.B)
	case c.What == report.PropFlag && c.B == "":
		return say.T("flag removed: %s=%s", name, c.A)
	case c.What == report.PropCertExpiry && known && c.A != "" && c.B > c.A:
		return say.T("renewed %s (expiry %s)", name, values)
	case c.What == report.PropCertSANs && known:
		a, b := strings.Split(c.A, ", "), strings.Split(c.B, ", ")
		parts := []string{some(say.T("SANs removed"), without(a, b)), some(say.T("SANs added"), without(b, a))}
		return name + ": " + strings.Join(without(parts, nil), ", ")
	}
	return x.label(c.What, name) + ": " + values
}

// without returns the items of a list that are neither empty nor among the others.
func without(list, others []string) []string {
	return slices.DeleteFunc(slices.Clone(list), func(s string) bool { return s == "" || slices.Contains(others, s) })
}

// some writes "what (a, b)", or nothing for an empty list.
func some(what string, list []string) string {
	if len(list) == 0 {
		return ""
	}
	return what + " (" + strings.Join(list, ", ") + ")"
}

func (x *differ) value(what report.Property, v string) string {
	switch {
	case v == "" && what == report.PropCertExpiry:
		return x.say.T("file missing")
	case v == "":
		return x.say.T("none")
	case what == report.PropQuorum && v == "held":
		return x.say.T("ok")
	case v == report.NotKnown:
		return x.say.T(v)
	}
	switch what {
	case report.PropControlPlane, report.PropWorkloads, report.PropComponent, report.PropProbe, report.PropQuorum, report.PropMemberRole,
		report.PropMemberState, report.PropDatabase, report.PropCertChain, report.PropCertKeyMatch:
		return Token(v, x.say)
	}
	return v
}

func (x *differ) label(what report.Property, name string) string {
	say := x.say
	database := func(label string) string { return cmp.Or(some(label, without([]string{name}, nil)), label) }
	switch what {
	case report.PropControlPlane:
		return say.T("Control plane")
	case report.PropWorkloads:
		return say.T("Workloads")
	case report.PropQuorum:
		return say.T("etcd quorum")
	case report.PropMembersUp:
		return say.T("etcd members up")
	case report.PropClusterID:
		return say.T("etcd cluster ID")
	case report.PropMember:
		return say.T("ID of etcd member %s", name)
	case report.PropMemberRole, report.PropMemberState:
		return say.T("etcd member %s", name)
	case report.PropMemberURLs:
		return say.T("URLs of etcd member %s", name)
	case report.PropLeader:
		return say.T("etcd leader")
	case report.PropVersion:
		return say.T("version of %s", name)
	case report.PropSetting:
		return say.T("%s in kubeadm-config", name)
	case report.PropDataDir:
		return say.T("etcd data directory")
	case report.PropDatabase:
		return database(say.T("etcd database"))
	case report.PropAlarms:
		return database(say.T("etcd alarms"))
	case report.PropSize:
		return database(say.T("etcd database size"))
	case report.PropQuota:
		return database(say.T("etcd database quota"))
	case report.PropInUse:
		return database(say.T("etcd database size in use"))
	case report.PropKeys:
		return database(say.T("keys in etcd"))
	case report.PropCompacted:
		return database(say.T("compacted revision"))
	case report.PropTypeSize:
		return say.T("size of %s", x.resource(name))
	case report.PropCertExpiry:
		return say.T("expiry of %s", name)
	case report.PropCertSubject:
		return say.T("subject of %s", name)
	case report.PropCertIssuer:
		return say.T("issuer of %s", name)
	case report.PropCertSANs:
		return say.T("SANs of %s", name)
	case report.PropCertKey:
		return say.T("public key hash of %s", name)
	case report.PropCertChain:
		return say.T("CA signature of %s", name)
	case report.PropCertKeyMatch:
		return say.T("private key match of %s", name)
	}
	return name
}
