package history

import (
	"errors"

	"go.etcd.io/etcd/server/v3/auth"
	"go.etcd.io/etcd/server/v3/etcdserver/apply"
)

// permissions follow the users and roles of a tree through the entries after it, without a replay of the keys.
// etcd logs a write before it authorizes it, and one that it refuses makes no revision.
type permissions struct {
	server
	decoder decoder
	known   bool
}

// permissionsAfter returns a server that the caller must stop.
func (d *database) permissionsAfter(t *tree) *permissions {
	p := &permissions{decoder: decoder{catalog: d.catalog}}
	p.kv, p.backend.content = store{replay: &replay{}}, buckets{}
	p.known = t.adminWhole && p.load(t.admin, authBuckets...) == nil
	return p
}

// refuse takes the next entry, and reports whether it writes one key without the permission.
func (p *permissions) refuse(e *entry) bool {
	if !p.known || !e.changesAuth() && (!e.single || !p.auth.IsAuthEnabled()) {
		return false
	}
	defer func() { p.known = recover() == nil && p.known }() // the replay reports an entry that cannot be applied
	req, err := p.decoder.decode(e, nil)
	if p.known = err == nil; !p.known {
		return false
	}
	if e.changesAuth() {
		p.Apply(&apply.InternalRaftRequestWrapper{InternalRaftRequest: req}, true)
		return false
	}
	o, _ := p.decoder.catalog.single(e)
	user := &auth.AuthInfo{Username: req.Header.GetUsername(), Revision: req.Header.GetAuthRevision()}
	err = p.auth.IsPutPermitted(user, []byte(p.decoder.catalog.names[o.key])) // a deletion needs the same
	return errors.Is(err, auth.ErrUserEmpty) || errors.Is(err, auth.ErrPermissionDenied)
}
