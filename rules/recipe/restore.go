package recipe

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"coldplane/analyze/etcdstore"
	"coldplane/internal/advice/bump"
	"coldplane/internal/advice/etcdsteps"
	"coldplane/internal/text/userinfo"
)

// A Restore is what the commands that bring one snapshot back on every node
// have in common.
type Restore struct {
	File    string // as a shell word
	Flags   string // further flags, with a space in front
	DataDir string
	Token   string // of the new cluster; no other cluster had it
	Program string // "" is etcdutl, which etcd has since 3.5

	// Revision is the snapshot's, and Highest the highest that a client may have seen. They
	// decide the revision bump, and are 0 if unknown.
	Revision, Highest int64
	// Local accepts peer URLs on loopback, for members that are known to have run with them.
	Local bool
}

// A NodeCommand is a command with the node it runs on.
type NodeCommand struct{ Node, Command string }

// Commands are one command for each voting member of a list, or one to be
// filled in, with Node "", when the list does not serve: after a restore
// without options, or when a member never started.
func (r Restore) Commands(members []etcdstore.Member) []NodeCommand {
	members = slices.SortedStableFunc(slices.Values(members), func(a, b etcdstore.Member) int { return strings.Compare(a.Name, b.Name) })
	cluster, ok := r.initialCluster(members)
	if !ok {
		return []NodeCommand{{"", r.command("NODE", "NODE1=https://IP1:2380,NODE2=https://IP2:2380", "https://IP:2380")}}
	}
	var out []NodeCommand
	for _, m := range members {
		if !m.Learner {
			out = append(out, NodeCommand{m.Name, r.command(m.Name, cluster, strings.Join(m.PeerURLs, ","))})
		}
	}
	return out
}

func (r Restore) command(name, cluster, peers string) string {
	restore := etcdsteps.Restore{Program: cmp.Or(r.Program, "etcdutl"), File: r.File + r.Flags, DataDir: r.DataDir, Token: r.Token, Bump: fmt.Sprint(bump.Past(r.Revision, r.Highest))}
	return restore.For(name, peers, cluster)
}

// initialCluster is the list of voters as --initial-cluster wants it; ok is
// false when one has no name, no address that others reach, or another's name.
func (r Restore) initialCluster(members []etcdstore.Member) (s string, ok bool) {
	var all []string
	seen := map[string]bool{}
	for _, m := range members {
		if m.Learner {
			continue
		}
		if m.Name == "" || seen[m.Name] || len(m.PeerURLs) == 0 || slices.ContainsFunc(m.PeerURLs, r.unusable) {
			return "", false
		}
		seen[m.Name] = true
		for _, u := range m.PeerURLs {
			all = append(all, m.Name+"="+u)
		}
	}
	return strings.Join(all, ","), len(all) > 0
}

// unusable reports a peer URL that says nothing to other members.
func (r Restore) unusable(raw string) bool {
	u, err := userinfo.Parse(raw)
	return err != nil || u.Host == "" || Loopback(raw) && !r.Local
}

// Loopback reports a URL whose host is this machine by its usual names: what a
// restore without options writes. Other addresses of 127/8 are chosen on purpose.
func Loopback(raw string) bool {
	u, err := userinfo.Parse(raw)
	if err != nil {
		return false
	}
	h := u.Hostname()
	return h == "localhost" || h == "::1" || h == "127.0.0.1"
}
