// Package quorum joins what all evidence says about the members of an etcd
// cluster: who is listed where, who votes, who was seen alive or silent, and
// what follows for the next failures. It knows no rule.
//
// Its sources are the databases, the write-ahead logs and raft snapshots of the
// data directories in use, and saved etcdctl output; without any of these, the lists
// in logs and in --initial-cluster. None of them is believed
// alone: a restored database names members that never started, etcd up to 3.5
// decides membership in the v2 store and not in the database, and a member
// list may hold members that are long gone.
package quorum

import (
	"cmp"
	"net/netip"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"coldplane/analyze"
	"coldplane/analyze/endpoint"
	"coldplane/analyze/etcdctl"
	"coldplane/bundle"
	"coldplane/internal/text/msg"
	"coldplane/internal/text/userinfo"
)

// A View is the clusters found; usually one.
type View struct {
	Clusters []*Cluster // the one with most sources first

	// Refusing holds the rows of "endpoint health" when none of the endpoints asked
	// was healthy, for no fault of the one who asked.
	Refusing []etcdctl.Health
}

// SourceKind says what a source is.
type SourceKind string

// The kinds of sources.
const (
	List  SourceKind = "member list" // etcdctl's
	Store SourceKind = "database"    // members bucket
	V2    SourceKind = "v2 store"    // .snap and log: what decides up to 3.5
	Log   SourceKind = "log"         // of etcd, k3s or RKE2
	Flags SourceKind = "--initial-cluster"
)

// A Source is one record of a membership.
type Source struct {
	Kind    SourceKind
	Node    *bundle.Node
	Ref     bundle.Ref // of the record as a whole
	Cluster uint64     // cluster id, 0 when the source does not hold it
	Self    uint64     // member the source belongs to, 0 when unknown
	Members []Claim
	Removed []uint64
	Index   uint64 // raft index it stands for; 0 when unknown
	Term    uint64
	At      time.Time // when a log stated it; zero when unknown
	Version string    // cluster version it names, "" without
	// Snapshot marks a saved file beside sources that know the present: not a
	// data directory in use.
	Snapshot bool
	// Restored marks a database whose members a restore wrote and no member has
	// published itself since.
	Restored bool
}

// A Claim is what one source says about one member.
type Claim struct {
	ID         uint64 // 0 when the source has only names and addresses
	Name       string
	PeerURLs   []string
	ClientURLs []string
	Learner    bool
	Started    bool
	Ref        bundle.Ref
	Text       string // for an excerpt
}

// Find returns the claim about a member, or nil.
func (s *Source) Find(id uint64) *Claim {
	for i := range s.Members {
		if s.Members[i].ID == id && id != 0 {
			return &s.Members[i]
		}
	}
	return nil
}

// Life is whether a member was seen alive when the evidence was taken.
type Life int

// The states of life.
const (
	Unknown Life = iota // nothing says so: not dead
	Silent              // did not answer, or peers call it gone
	Alive
)

func (l Life) String() string {
	return [...]string{"unknown", "not responding", "alive"}[l]
}

// A Proof is one observation about a member's life.
type Proof struct {
	Life    Life
	Ref     bundle.Ref
	Text    string
	Message msg.Text  // Text, translatable
	At      time.Time // when it was seen; zero: when the evidence was taken

	asked  bool // the member itself was asked, and this is its answer or silence
	serves bool // it answered out of a majority
}

// A Member is one member of a cluster, by all its sources.
type Member struct {
	ID         uint64 // 0 when only its name and address are known
	Name       string
	PeerURLs   []string
	ClientURLs []string
	Learner    bool // does not vote, by the source that decides
	Started    bool
	// Ghost says that the record is there and the member is not: removed, or
	// replaced by another id at the same address. Ghosts do not vote.
	Ghost   bool
	Why     string   // why it is taken for a ghost
	Message msg.Text // Why, translatable
	Twin    uint64   // the id that lives at its address, 0 without
	Unsure  bool     // which of the ids at its address lives is not known
	Life    Life
	Alone   bool // silent because it runs and finds no leader
	Proofs  []Proof
	// Trace is the newest sign of work on the member's own node: its log, its
	// database. At is zero where there is none.
	Trace  Proof
	Claims []Seen
}

// Seen is a claim with its source.
type Seen struct {
	Source *Source
	*Claim
}

// Home is the node of the evidence that holds the member's data, or nil. What
// was saved for the whole cluster has no node.
// A member list names the member that answered, wherever it runs. So the node
// that asked counts only if no node has the member's data or log.
func (m *Member) Home() *bundle.Node {
	var asked *bundle.Node
	for _, claim := range m.Claims {
		switch s := claim.Source; {
		case m.ID == 0, s.Self != m.ID, s.Node == nil, s.Node.Name == "", s.Snapshot:
		case s.Kind != List:
			return s.Node
		case asked == nil:
			asked = s.Node
		}
	}
	return asked
}

// Label names a member for a message: name and id.
func (m *Member) Label() string {
	if m.ID == 0 {
		return m.Key()
	}
	if m.Name == "" {
		if len(m.PeerURLs) > 0 {
			return Host(m.PeerURLs[0]) + " (" + ID(m.ID) + ")"
		}
		return ID(m.ID)
	}
	return m.Name + " (" + ID(m.ID) + ")"
}

// Key identifies a member in a finding's subject: its ID, else its name or peer URLs.
func (m *Member) Key() string {
	if m.ID != 0 {
		return ID(m.ID)
	}
	return cmp.Or(m.Name, strings.Join(m.PeerURLs, ","))
}

// NeverStarted reports whether no source knows the member's name: it publishes
// it when it starts for the first time, and a restore writes it. The v2 store
// alone proves nothing: it is as old as the last .snap file, and the conf
// changes behind it carry no names.
func (m *Member) NeverStarted() bool {
	return m.Name == "" && !m.Started && !m.Ghost &&
		slices.ContainsFunc(m.Claims, func(s Seen) bool { return s.Source.Kind != V2 && s.Source.RecordsStarts() })
}

// RecordsStarts reports whether the source would show that a member has started. Some
// etcd 3.5 releases never write a member's published name and client URLs to the
// database; such a database has client URLs for no member, not even its own.
func (s *Source) RecordsStarts() bool {
	return !s.Stated() && (s.Kind != Store || slices.ContainsFunc(s.Members, func(c Claim) bool { return len(c.ClientURLs) > 0 }))
}

// Asked reports whether the member itself was asked, whatever it answered.
func (m *Member) Asked() bool {
	return slices.ContainsFunc(m.Proofs, func(p Proof) bool { return p.asked })
}

// Voter reports whether the member counts for the quorum.
func (m *Member) Voter() bool { return !m.Learner && !m.Ghost }

// Claim returns what a kind of source says about the member, the first of it.
func (m *Member) Claim(k SourceKind) *Seen {
	for i := range m.Claims {
		if m.Claims[i].Source.Kind == k {
			return &m.Claims[i]
		}
	}
	return nil
}

// A Cluster is one etcd cluster.
type Cluster struct {
	ID      uint64 // 0 when no source holds it
	Members []*Member
	Sources []*Source // the one that decides first
	// V2Decides says that the servers take their members from the v2 store: some
	// member runs 3.5 or older, or nothing says that none does.
	V2Decides bool
	Versions  []Version
	Leader    uint64 // seen by an answering member, 0 without
	LeaderRef bundle.Ref
	NoLeader  []analyze.Evidence // answers of members that they know of none
	// Surplus is how many of the unsure ghosts without a twin are gone at least.
	Surplus int
	// Unreached are voters that did not answer although etcd has a majority that needs
	// some of them: these live, or the list is too long.
	Unreached []*Member
	// Partial says that the cluster has members which no source lists, so that Sum tells nothing of its quorum.
	Partial bool
}

// A Version is an etcd version and where it was read.
type Version struct {
	Member uint64 // 0 when it cannot be told
	Node   string
	Text   string
	Server bool // of a server; otherwise of the cluster or the storage
	Vendor bool // read from the tag of a vendor's own build
	Ref    bundle.Ref
}

// Member returns the member of an id, or nil.
func (c *Cluster) Member(id uint64) *Member {
	for _, m := range c.Members {
		if m.ID == id && id != 0 {
			return m
		}
	}
	return nil
}

// Alone reports whether etcd has only one member: there is no other to compare it with.
func (v *View) Alone() bool {
	if v == nil || len(v.Clusters) != 1 {
		return false
	}
	living := slices.DeleteFunc(slices.Clone(v.Clusters[0].Members), func(m *Member) bool { return m.Ghost })
	return len(living) == 1
}

// Alone is what a comparison of members is not applicable for.
const Alone = "etcd has only one member"

// Find returns the member whose id a log writes in hexadecimal, nil if no
// cluster has it.
func (v *View) Find(id string) *Member {
	_, m := v.find(id)
	return m
}

// ClusterOf returns the cluster that has a member of that id, nil if none has.
func (v *View) ClusterOf(id string) *Cluster {
	c, _ := v.find(id)
	return c
}

func (v *View) find(id string) (*Cluster, *Member) {
	n, err := strconv.ParseUint(id, 16, 64)
	if err != nil || v == nil {
		return nil, nil
	}
	for _, c := range v.Clusters {
		if m := c.Member(n); m != nil {
			return c, m
		}
	}
	return nil, nil
}

// IDOf is the ID of a node's member, 0 when it is not known. It goes by the name in the
// member list: the data on the node may be those of another member.
func (v *View) IDOf(node string) uint64 {
	var found []*Member
	if v != nil && node != "" {
		for _, c := range v.Clusters {
			for _, m := range c.Members {
				if m.Name == node && !m.Ghost {
					found = append(found, m)
				}
			}
		}
	}
	if len(found) != 1 {
		return 0
	}
	return found[0].ID
}

// Remove is the command that takes a node's member out of its cluster.
//
// Deprecated: Rules print no command that changes a cluster. Use IDOf.
func (v *View) Remove(node string) string {
	if id := v.IDOf(node); id != 0 {
		return "etcdctl member remove " + ID(id)
	}
	return "etcdctl member remove <id of this member>"
}

// Label names the member of an id for a message; the id alone when nobody
// knows it.
func (v *View) Label(id string) string {
	if m := v.Find(id); m != nil {
		return m.Label()
	}
	return id
}

// Voters returns the members that vote.
func (c *Cluster) Voters() []*Member {
	var out []*Member
	for _, m := range c.Members {
		if m.Voter() {
			out = append(out, m)
		}
	}
	return out
}

// Sum is the arithmetic of a cluster.
type Sum struct {
	Voters, Quorum         int
	Alive, Silent, Unknown int
}

// Sum counts the voters.
func (c *Cluster) Sum() Sum {
	var s Sum
	for _, m := range c.Voters() {
		s.Voters++
		switch m.Life {
		case Alive:
			s.Alive++
		case Silent:
			s.Silent++
		default:
			s.Unknown++
		}
	}
	s.Quorum = s.Voters/2 + 1
	return s
}

// Tolerance is how many more voters may be lost: at worst, when none of the
// unknown ones lives, and at best.
func (s Sum) Tolerance() (worst, best int) {
	return s.Alive - s.Quorum, s.Voters - s.Silent - s.Quorum
}

// ID writes a member or cluster id the way etcdctl does.
func ID(id uint64) string { return hex(id) }

func hex(id uint64) string {
	const digits = "0123456789abcdef"
	var b [16]byte
	i := len(b)
	for {
		i--
		b[i] = digits[id&15]
		if id >>= 4; id == 0 {
			return string(b[i:])
		}
	}
}

// Host is the host of a URL or of HOST:PORT, written one way.
func Host(u string) string {
	u = userinfo.Strip(u)
	if strings.Contains(u, "://") {
		if p, err := url.Parse(u); err == nil {
			return endpoint.Host(p.Hostname())
		}
	}
	if p, err := url.Parse("x://" + u); err == nil {
		return endpoint.Host(p.Hostname())
	}
	return endpoint.Host(u)
}

// Address is HOST:PORT of a URL or endpoint, written one way.
func Address(u string) string {
	if i := strings.Index(u, "://"); i >= 0 {
		u = u[i+3:]
	}
	u, _, _ = strings.Cut(u, "/")
	if a, err := netip.ParseAddrPort(u); err == nil {
		return netip.AddrPortFrom(a.Addr().Unmap(), a.Port()).String()
	}
	return strings.ToLower(u)
}

// Loopback reports whether a host is the machine itself.
func Loopback(host string) bool {
	return host == "localhost" || host == "::1" || strings.HasPrefix(host, "127.")
}

func sortMembers(ms []*Member) {
	slices.SortStableFunc(ms, func(a, b *Member) int { return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.ID, b.ID)) })
}

// Disagree reports whether sources of the present differ about a member's
// vote.
func Disagree(m *Member) bool {
	voter, learner := false, false
	for _, x := range m.Claims {
		if x.Source.Snapshot || x.Source.Restored {
			continue
		}
		if x.Learner {
			learner = true
		} else {
			voter = true
		}
	}
	return voter && learner
}
