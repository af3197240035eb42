package etcdctl

import (
	"errors"
	"fmt"
	"path"
	"strings"

	"coldplane/analyze"
	"coldplane/bundle"
)

// maxFiles bounds the saved outputs read of one node.
const maxFiles = 256

// OnNode is what was saved of etcdctl in a node's evidence, or beside the
// nodes for the shared pseudo-node.
var OnNode = &analyze.Fact[*Saved]{
	Name:  "etcdctl.saved",
	Kinds: []bundle.Kind{bundle.KindEtcdctl},
	Compute: func(c *analyze.Ctx) (*Saved, error) {
		s, err := read(c.Node())
		if err != nil {
			return nil, err
		}
		for _, u := range s.Unread {
			c.Omit(&bundle.MissingError{Evidence: u.Ref.Origin, Reason: u.Reason, Detail: u.Detail, Ref: u.Ref})
		}
		return s, nil
	},
}

// read parses etcdctl/*, etcd/members.json and etcd/status.json of a collected
// bundle, what Rancher's collector puts into etcd/, and what other saved texts quote of etcdctl.
func read(n *bundle.Node) (*Saved, error) {
	files := n.Glob("/etcdctl/*")
	for _, p := range []string{"/etcd/members.json", "/etcd/status.json", "/etcd/memberlist", "/etcd/endpointstatus", "/etcd/endpointhealth", "/etcd/alarmlist"} {
		if f, err := n.Stat(p); err == nil {
			files = append(files, f)
		}
	}
	out := &Saved{}
	seen := 0
	batch := 0
	failed := map[string]bool{} // base names with an error beside them
	var empty []*bundle.File
	for _, f := range files {
		if f.Mode.IsDir() {
			continue
		}
		if seen++; seen > maxFiles {
			out.Unread = append(out.Unread, Unread{f.Ref(), bundle.LimitReached, fmt.Sprintf("more than the limit of %d saved outputs", maxFiles)})
			break
		}
		b, err := f.Within(bundle.MaxFile)
		if err != nil {
			var m *bundle.MissingError
			u := Unread{f.Ref(), bundle.Unreadable, err.Error()}
			if errors.As(err, &m) {
				u.Reason, u.Detail = m.Reason, m.Detail
			}
			out.Unread = append(out.Unread, u)
			continue
		}
		base := strings.TrimSuffix(f.Name(), ".err")
		// Some builds print an empty alarm list as {}.
		if text := strings.TrimSpace(string(b)); text == "" || text == "{}" && strings.Contains(base, "alarm") {
			if base == f.Name() && strings.Contains(base, "alarm") {
				empty = append(empty, f)
			}
			continue
		}
		batch++
		before := len(out.Failures)
		p := parser{out: out, ref: f.Ref(), batch: &batch}
		p.parse(b)
		if len(out.Failures) > before {
			stem, _, _ := strings.Cut(base, ".")
			failed[stem] = true
		}
		if p.full {
			out.Unread = append(out.Unread, Unread{f.Ref(), bundle.LimitReached, fmt.Sprintf("more than the limit of %d rows of one kind", maxRows)})
		}
		if !p.found && !known(f.Name()) {
			out.Unread = append(out.Unread, Unread{f.Ref(), bundle.Unsupported, "not a recognized etcdctl output"})
		}
	}
	for f, lines := range n.Saved() {
		if path.Dir(f.Origin) != "/etcdctl" {
			batch++
			p := parser{out: out, ref: f.PeekRef(), batch: &batch, among: true}
			if p.lines(lines); p.found {
				f.Use()
			}
		}
	}
	for _, f := range empty {
		if stem, _, _ := strings.Cut(f.Name(), "."); !failed[stem] {
			out.NoAlarms = append(out.NoAlarms, f.Ref())
		}
	}
	if out.Empty() && len(out.Unread) == 0 {
		return nil, analyze.Missing(bundle.KindEtcdctl, n.Name, bundle.NotCollected, "no saved etcdctl output in the input")
	}
	return out, nil
}

// known names outputs that hold nothing for us: they are no gap.
func known(name string) bool {
	for _, s := range []string{"put", "snapshot", "member-add", "member-remove", "member-promote", "defrag", "compact", "version", "get"} {
		if strings.HasPrefix(name, s) {
			return true
		}
	}
	return false
}
