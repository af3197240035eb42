// Package unreachable tells which nodes collect --nodes could not reach, and what that shows.
package unreachable

import (
	"cmp"
	"net"
	"path/filepath"
	"slices"
	"strings"

	"coldplane/analyze"
	"coldplane/analyze/quorum"
	"coldplane/bundle"
	"coldplane/bundle/archive"
	"coldplane/internal/text/lazyregexp"
)

// A Node is a machine whose last collection failed.
type Node struct {
	Name    string // in the cluster if that is known, or else as given to --nodes
	Failure archive.SSHFailure
	Alive   bool // its etcd member was seen working
}

var hostName = lazyregexp.New(`^[\w.:\[\]%-]{1,253}$`)

// Nodes returns them by name. A record counts until there is a later record or bundle of its machine.
func Nodes(e *analyze.Engine) (nodes []Node) {
	records := slices.Clone(e.Set().Unreachable)
	slices.SortStableFunc(records, func(a, b archive.Header) int { return b.CollectedAt.Compare(a.CollectedAt) })
	for _, h := range records {
		if !hostName.MatchString(h.Node) {
			continue
		}
		n := identify(e.Ctx(nil), h)
		collectedSince := func(in *bundle.Input) bool { return supersedes(in, h, n.Name) }
		if !slices.ContainsFunc(e.Set().Inputs, collectedSince) && !slices.ContainsFunc(nodes, func(o Node) bool { return o.Name == n.Name }) {
			nodes = append(nodes, n)
		}
	}
	slices.SortFunc(nodes, func(a, b Node) int { return cmp.Compare(a.Name, b.Name) })
	return nodes
}

// bundleName has the host that --nodes was given, after any user, and the time of the collecting machine.
var bundleName = lazyregexp.New(`^coldplane-(.+)-(\d{8}T\d{6}Z)\.`)

// supersedes reports whether an input is a later bundle of a record's node. Its file name tells
// best, because the node may have another name and a wrong clock.
func supersedes(in *bundle.Input, record archive.Header, node string) bool {
	if m := bundleName.FindStringSubmatch(filepath.Base(in.Path)); m != nil && (m[1] == record.Node || strings.HasSuffix(m[1], "_"+record.Node)) {
		return m[2] >= record.CollectedAt.UTC().Format("20060102T150405Z")
	}
	machine, _, _ := strings.Cut(in.Node, "~")
	return sameHost(machine, node) && !in.CollectedAt.Before(record.CollectedAt)
}

// identify finds the machine of a record among the Nodes and etcd's members, by name or address.
func identify(c *analyze.Ctx, h archive.Header) Node {
	n := Node{Name: h.Node, Failure: h.Unreachable.Failure}
	is := func(host string) bool { return sameHost(host, h.Node) || sameHost(host, h.Unreachable.Address) }
	var object *quorum.NodeObject
	objects, err := quorum.Nodes.Get(c)
	if err == nil {
		if i := slices.IndexFunc(objects.List, func(o quorum.NodeObject) bool { return is(o.Name) || slices.ContainsFunc(o.Addresses, is) }); i >= 0 {
			object, n.Name = &objects.List[i], objects.List[i].Name
		}
	}
	view, err := quorum.Joined.Get(c)
	if err != nil {
		return n
	}
	isPeer := func(url string) bool { return is(quorum.Host(url)) }
	for _, cluster := range view.Clusters {
		for _, m := range cluster.Members {
			if m.Ghost || !is(m.Name) && !slices.ContainsFunc(m.PeerURLs, isPeer) && (object == nil || objects.Of(m) != object) {
				continue
			}
			// A member with its own, earlier bundle may have died since.
			if n.Alive = m.Life == quorum.Alive && m.Home() == nil; object == nil {
				n.Name = cmp.Or(m.Name, n.Name)
			}
		}
	}
	return n
}

// sameHost takes cp1 and cp1.example.com for one. Loopback is the end of a tunnel to anywhere.
func sameHost(a, b string) bool {
	a, b = strings.ToLower(a), strings.ToLower(b)
	if a == "" || a == "localhost" || net.ParseIP(a).IsLoopback() {
		return false
	}
	return a == b || strings.HasPrefix(a, b+".") || strings.HasPrefix(b, a+".")
}
