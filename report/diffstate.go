package report

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/bundle"
)

// A StateChange is one property of the cluster that differs. Unlike a ChangedFact it does not
// depend on the layout of the facts, so it can be put into words.
type StateChange struct {
	What  Property `json:"what"`
	Node  string   `json:"node,omitempty"`
	Name  string   `json:"name,omitempty"` // of the component, member, file or flag
	A     string   `json:"a,omitempty"`    // "" when it does not exist; NotKnown when the input does not show it
	B     string   `json:"b,omitempty"`
	Minor bool     `json:"minor,omitempty"` // left out of the short output
}

// A Property is what a StateChange is about.
type Property string

// Properties of a cluster.
const (
	PropControlPlane Property = "controlPlane"
	PropWorkloads    Property = "workloads"
	PropInput        Property = "input" // whether the node is in the input
	PropComponent    Property = "component"
	PropProbe        Property = "probe"
	PropQuorum       Property = "quorum"
	PropMembersUp    Property = "membersUp"
	PropClusterID    Property = "etcdClusterID"
	PropMember       Property = "member" // its ID
	PropMemberRole   Property = "memberRole"
	PropMemberState  Property = "memberState"
	PropMemberURLs   Property = "memberURLs"
	PropLeader       Property = "leader"
	PropVersion      Property = "version"
	PropSetting      Property = "kubeadmSetting"
	PropDataDir      Property = "dataDir"
	PropFlag         Property = "flag"
	PropDatabase     Property = "database" // Good or "damaged"
	PropAlarms       Property = "alarms"
	PropSize         Property = "databaseSize"
	PropQuota        Property = "databaseQuota"
	PropInUse        Property = "databaseInUse"
	PropKeys         Property = "databaseKeys"
	PropCompacted    Property = "compactRevision"
	PropTypeSize     Property = "typeSize"
	PropCertExpiry   Property = "certificateExpiry" // RFC 3339
	PropCertSubject  Property = "certificateSubject"
	PropCertIssuer   Property = "certificateIssuer"
	PropCertSANs     Property = "certificateSANs"
	PropCertKey      Property = "certificateKey"
	PropCertChain    Property = "certificateChain"
	PropCertKeyMatch Property = "certificateKeyMatch"
)

// properties are in the order of the output.
var properties = []Property{
	PropControlPlane, PropWorkloads, PropInput, PropComponent, PropProbe, PropQuorum, PropMembersUp, PropClusterID, PropMember, PropMemberRole,
	PropMemberState, PropMemberURLs, PropLeader, PropVersion, PropSetting, PropDataDir, PropDatabase, PropAlarms, PropSize, PropQuota, PropInUse,
	PropKeys, PropCompacted, PropTypeSize, PropCertExpiry, PropCertSubject, PropCertIssuer, PropCertSANs, PropCertKey, PropCertChain, PropCertKeyMatch, PropFlag,
}

// FactFlags is a fact that only the two sides of a diff have: node, component, flag, value.
const FactFlags = "flags"

// A stateKey names a property. Several certificates of one file differ by nth.
type stateKey struct {
	what       Property
	node, name string
	nth        int
}

// A reading is the value of a property on one side.
type reading struct {
	value string
	bytes int64  // of a size
	list  string // the complete list that it belongs to; may be ""
}

// A state is all the readings of a report.
type state struct {
	readings map[stateKey]reading
	lists    map[string]bool // what one of these lacks does not exist
}

func changedState(a, b *Report) []StateChange {
	x, y := stateOf(a), stateOf(b)
	all := maps.Clone(x.readings)
	maps.Copy(all, y.readings)
	out := []StateChange{}
	for _, k := range slices.SortedFunc(maps.Keys(all), func(k, l stateKey) int {
		return cmp.Or(slices.Index(properties, k.what)-slices.Index(properties, l.what), cmp.Compare(k.node, l.node), cmp.Compare(k.name, l.name), k.nth-l.nth)
	}) {
		before, after := x.get(k, all[k].list), y.get(k, all[k].list)
		if before.value != after.value {
			out = append(out, StateChange{k.what, k.node, k.name, before.value, after.value, minor(k.what, before, after)})
		}
	}
	return out
}

func minor(what Property, a, b reading) bool {
	either := func(values ...string) bool {
		return slices.Contains(values, a.value) || slices.Contains(values, b.value)
	}
	switch what {
	case PropProbe, PropMemberState, PropInUse, PropKeys, PropCompacted, PropTypeSize, PropCertKey:
		return true
	case PropComponent:
		return !either(Dead, PlaneDegraded)
	case PropControlPlane, PropWorkloads:
		return !either(PlaneDown, PlaneDegraded)
	case PropSize: // by less than a tenth
		return either(NotKnown) || max(a.bytes-b.bytes, b.bytes-a.bytes) < a.bytes/10
	}
	return either(NotKnown)
}

func (s state) get(k stateKey, list string) reading {
	if r, ok := s.readings[k]; ok || s.lists[list] {
		return r
	}
	return reading{value: NotKnown}
}

func (s state) add(what Property, node, name string, r reading) {
	k := stateKey{what: what, node: node, name: name}
	for _, taken := s.readings[k]; taken; _, taken = s.readings[k] {
		k.nth++
	}
	if s.readings[k] = r; r.list != "" {
		s.lists[r.list] = true
	}
}

func (s state) set(what Property, node, name, value string) {
	s.add(what, node, name, reading{value: cmp.Or(value, NotKnown)})
}

func (s state) size(what Property, node, name string, n int64) {
	s.add(what, node, name, reading{value: readableSize(n), bytes: n})
}

func readableSize(n int64) string { return strings.Replace(bundle.FormatBytes(n), ".0 ", " ", 1) }

// asSet writes values whose order does not matter.
func asSet(values []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(values))), ", ")
}

func stateOf(r *Report) state {
	s := state{map[stateKey]reading{}, map[string]bool{}}
	s.set(PropControlPlane, "", "", r.Verdict.Control)
	s.set(PropWorkloads, "", "", r.Verdict.UserPlane)
	s.nodes(r)
	s.members(r)
	s.databases(r)
	s.certificates(r)
	return s
}

func (s state) nodes(r *Report) {
	nodes, _ := Fact[[]NodeInventory](r, FactInventory)
	for _, n := range nodes {
		s.add(PropInput, n.Node, "", reading{value: there, list: FactInventory})
		s.set(PropDataDir, n.Node, "", n.DataDir)
	}
	matrix, _ := Fact[Matrix](r, FactMatrix)
	for _, row := range matrix.Rows {
		what, node := PropComponent, row.Subject
		if strings.Contains(row.Name, " ") { // no program's name: "API /readyz"
			what = PropProbe
		}
		if node == SubjectAll {
			node = ""
		}
		if row.Name != RowControlPlane && row.Name != RowUserTraffic && row.Name != "etcd quorum" && // these have their own property
			!slices.Contains([]string{RowRunningPods, RowKubectl, RowNewPods}, row.Name) { // and these follow from others
			s.set(what, node, row.Name, row.State)
		}
	}
	versions, _ := Fact[[]Version](r, FactVersions)
	first := map[[2]string]string{}
	for _, v := range versions { // a second source is named, if it disagrees
		name, k := v.Component, [2]string{v.Node, v.Component}
		switch known, ok := first[k]; {
		case !ok:
			first[k] = v.Version
		case strings.HasPrefix(known, v.Version):
			continue
		default:
			name += " (" + v.Source + ")"
		}
		s.set(PropVersion, v.Node, name, v.Version)
	}
	if t, ok := Fact[Topology](r, FactTopology); ok {
		for name, value := range map[string]string{
			"kubernetesVersion": t.KubernetesVersion, "controlPlaneEndpoint": t.ControlPlaneEndpoint, "etcd": t.Etcd, "etcd.external.endpoints": asSet(t.EtcdEndpoints),
		} {
			s.add(PropSetting, "", name, reading{value: value})
		}
	}
	flags, _ := Fact[map[string]map[string]map[string]string](r, FactFlags)
	for node, components := range flags {
		for component, values := range components {
			for flag, value := range values {
				s.add(PropFlag, node, component+" "+flag, reading{value: cmp.Or(value, `""`), list: node + "/" + component})
			}
		}
	}
}

func (s state) members(r *Report) {
	if q, ok := Fact[Quorum](r, FactQuorum); ok {
		s.set(PropQuorum, "", "", q.State)
		if q.AliveMin > 0 || q.AliveMax == 0 && q.Voters > 0 {
			s.set(PropMembersUp, "", "", fmt.Sprintf("%d/%d", q.AliveMin, q.Voters))
		}
	}
	cluster, _ := Fact[Cluster](r, FactCluster)
	s.set(PropClusterID, "", "", asSet(cluster.Etcd))
	members, _ := Fact[[]Member](r, FactMembers)
	var leaders []string
	for _, m := range members {
		name, role := cmp.Or(m.Name, m.Node, m.ID), "voter"
		if m.Learner {
			role = "learner"
		}
		if m.Leader {
			leaders = append(leaders, name)
		}
		s.add(PropMember, "", name, reading{value: cmp.Or(m.ID, NotKnown), list: FactMembers})
		s.set(PropMemberRole, "", name, role)
		s.set(PropMemberState, "", name, m.State)
		s.set(PropMemberURLs, "", name, asSet(slices.Concat(m.PeerURLs, m.ClientURLs)))
	}
	s.set(PropLeader, "", "", asSet(leaders))
}

func (s state) databases(r *Report) {
	stores, _ := Fact[[]Store](r, FactStore)
	seen := map[string]bool{}
	for _, db := range stores {
		name, health := "", Good
		if seen[db.Node] { // another copy on the node
			name = db.Path
		}
		seen[db.Node] = true
		if db.Damage != "" {
			health = "damaged"
		} else {
			s.size(PropInUse, db.Node, name, db.InUse)
			s.set(PropKeys, db.Node, name, strconv.FormatInt(db.Keys, 10))
			s.set(PropCompacted, db.Node, name, strconv.FormatInt(db.Compacted, 10))
		}
		var alarms []string
		for _, a := range db.Alarms {
			alarms = append(alarms, a.Type)
		}
		s.set(PropDatabase, db.Node, name, health)
		s.add(PropAlarms, db.Node, name, reading{value: asSet(alarms)})
		s.size(PropSize, db.Node, name, db.Size)
		if db.Quota != nil {
			s.size(PropQuota, db.Node, name, *db.Quota)
		}
		for _, t := range db.Types {
			if name == "" {
				s.add(PropTypeSize, db.Node, t.Type, reading{value: readableSize(t.Live), list: FactStore + " " + db.Node})
			}
		}
	}
}

func (s state) certificates(r *Report) {
	certs, _ := Fact[[]Certificate](r, FactCertificates)
	for _, c := range certs {
		name := cmp.Or(c.Origin, c.Path)
		if strings.HasPrefix(name, "/registry/") {
			name = cmp.Or(c.Role, name)
		}
		if c.Missing {
			s.add(PropCertExpiry, c.Node, name, reading{})
		}
		if c.NotAfter.IsZero() {
			continue
		}
		s.set(PropCertExpiry, c.Node, name, c.NotAfter.UTC().Format(time.RFC3339))
		s.set(PropCertSubject, c.Node, name, c.Subject)
		s.set(PropCertIssuer, c.Node, name, c.Issuer)
		s.add(PropCertSANs, c.Node, name, reading{value: asSet(c.SANs)})
		s.set(PropCertKey, c.Node, name, c.SPKI[:min(len(c.SPKI), 16)])
		s.set(PropCertChain, c.Node, name, c.Chain)
		s.set(PropCertKeyMatch, c.Node, name, c.KeyMatch)
	}
}
