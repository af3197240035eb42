//go:build linux

package collect

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"io/fs"
	"net/url"
	"path"
	"slices"
	"strings"

	clientv3 "go.etcd.io/etcd/client/v3"
	"go.uber.org/zap"

	"coldplane/bundle/archive"
	"coldplane/bundle/hostfacts"
	"coldplane/internal/evidence/helm"
)

// etcdTLS is the client certificate that the API server or a probe would use.
func (r *run) etcdTLS() (*tls.Config, error) {
	one := func(flag string) string {
		if v := r.paths.flags[flag]; len(v) > 0 {
			return path.Clean(v[0])
		}
		return ""
	}
	pki := kubeDir + "/pki/"
	sets := [][3]string{
		{one("etcd-cafile"), one("etcd-certfile"), one("etcd-keyfile")},
		r.paths.layout.EtcdClient,
		{pki + "etcd/ca.crt", pki + "apiserver-etcd-client.crt", pki + "apiserver-etcd-client.key"},
		{one("trusted-ca-file"), one("cert-file"), one("key-file")},
	}
	err := errors.New("no client certificate for etcd on this node")
	for _, f := range sets {
		cert, key := r.root.small(f[1]), r.root.small(f[2])
		if len(cert) == 0 || len(key) == 0 {
			continue
		}
		pair, perr := tls.X509KeyPair(cert, key)
		clear(key)
		if perr != nil {
			err = fmt.Errorf("%s: %w", f[1], perr)
			continue
		}
		pool := x509.NewCertPool()
		pool.AppendCertsFromPEM(r.root.small(f[0]))
		return &tls.Config{RootCAs: pool, Certificates: []tls.Certificate{pair}, MinVersion: tls.VersionTLS12}, nil
	}
	return nil, err
}

// etcdEndpoints are client URLs, the local one first: asking it costs the
// others nothing.
func (r *run) etcdEndpoints() (local []string) {
	for _, e := range r.paths.endpoints {
		if u, err := url.Parse(e); err != nil || u.Host == "" {
			continue
		}
		if isLoopback(e) {
			local = append([]string{e}, local...)
			continue
		}
		local = append(local, e)
	}
	return local
}

func (r *run) etcdClient(ctx context.Context, endpoint string) (*clientv3.Client, error) {
	cfg := clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: probeTimeout, Context: ctx, Logger: zap.NewNop(), MaxCallRecvMsgSize: 16 << 20}
	if strings.HasPrefix(endpoint, "https://") {
		t, err := r.etcdTLS()
		if err != nil {
			return nil, err
		}
		cfg.TLS = t
	}
	if err := reachURL(ctx, endpoint); err != nil {
		return nil, err
	}
	return clientv3.New(cfg)
}

// reachURL says why a client URL cannot be reached. etcd's client would try again until
// its deadline, and then tell of that alone.
func reachURL(ctx context.Context, endpoint string) error {
	if u, err := url.Parse(endpoint); err == nil && u.Port() != "" && strings.HasPrefix(u.Scheme, "http") {
		return reach(ctx, u.Host)
	}
	return nil
}

// etcdStatus asks etcd for its members, alarms and each endpoint's status, and
// writes them the way etcdctl -w json does.
func (r *run) etcdStatus(ctx context.Context, s *sink) error {
	eps := r.etcdEndpoints()
	if len(eps) == 0 {
		return errNothing
	}
	var last error
	for _, ep := range eps {
		c, err := r.etcdClient(ctx, ep)
		if err != nil {
			last = fmt.Errorf("%s: %w", ep, err)
			continue
		}
		err = r.statusFrom(ctx, s, c)
		c.Close()
		if err == nil {
			return nil
		}
		last = fmt.Errorf("%s: %w", ep, err)
	}
	return last
}

func (r *run) statusFrom(ctx context.Context, s *sink, c *clientv3.Client) error {
	ml, err := call(ctx, func(x context.Context) (*clientv3.MemberListResponse, error) {
		return c.MemberList(x, clientv3.WithSerializable()) // also without a quorum
	})
	if err != nil {
		return err
	}
	s.json("etcd/members.json", ml)
	if al, err := call(ctx, func(x context.Context) (*clientv3.AlarmResponse, error) { return c.AlarmList(x) }); err != nil {
		s.fail("alarms", err)
	} else {
		al.Header = cmp.Or(al.Header, ml.Header) // etcd 3.4 sends none, and {} says nothing
		s.json("etcdctl/alarm-list.json", al)
	}
	var all, running []map[string]any // rows of endpoint status and health; the latter of members that only their peers reach
	led := false
	for _, m := range ml.Members {
		for _, u := range m.ClientURLs[:min(len(m.ClientURLs), 1)] {
			st, err := call(ctx, func(x context.Context) (*clientv3.StatusResponse, error) {
				if err := reachURL(x, u); err != nil {
					return nil, err
				}
				return c.Status(x, u)
			})
			if err == nil {
				all, led = append(all, map[string]any{"Endpoint": u, "Status": st}), led || st.Leader != 0
				continue
			}
			s.fail("status of "+u, err)
			row := map[string]any{"endpoint": u, "health": false, "error": clean(err.Error())}
			if slices.ContainsFunc(m.PeerURLs, func(peer string) bool { return reachURL(ctx, peer) == nil }) {
				running = append(running, row)
			} else if ctx.Err() == nil {
				all = append(all, row)
			}
		}
	}
	if !led { // else a firewall may be all that is in the way
		all = append(all, running...)
	}
	if all != nil {
		s.json("etcd/status.json", all)
	}
	return nil
}

// etcd takes the store: by etcd's own snapshot call when it answers, else as a copy
// of its files that takes no lock. Directories that nobody uses, as a restore leaves
// them, are copied beside it: what they hold is what the restore lost.
func (r *run) etcd(ctx context.Context, s *sink) error {
	if r.o.Etcd == EtcdNone {
		return errNothing
	}
	if r.dry {
		return r.planEtcd(s)
	}
	facts := []hostfacts.EtcdFacts{}
	s.releases = map[string]helm.Inventory{}
	own := r.ownDirs()
	var live error
	var cm *configMap
	served := "" // the directory whose content the snapshot is
	any := len(own) > 0
	for _, d := range r.paths.dataDirs {
		if _, err := r.root.stat(d + "/member"); err != nil && !errors.Is(err, fs.ErrNotExist) {
			s.fail(d, err)
		}
	}
	// Raft snapshots before the databases: of a running member they must not seem ahead of them.
	snaps := map[string][]hostfacts.SnapFacts{}
	for _, d := range own {
		snaps[d.path] = r.snaps(s, d.path)
	}
	if r.o.Root == "/" && r.o.Etcd != EtcdSummary {
		if eps := r.etcdEndpoints(); len(eps) > 0 {
			f, m, dir, err := r.snapshotRPC(ctx, s, eps, own)
			if live = err; err == nil {
				any = true
				facts, cm, served = append(facts, f), m, dir
			} else {
				s.note("snapshot through etcd: %s", reason(err))
			}
		}
	}
	for _, d := range own {
		f := hostfacts.EtcdFacts{Origin: d.path, Snaps: snaps[d.path], Locked: d.locked}
		if d.path == served {
			r.recordDB(s, d.path+"/member/snap/db")
		} else {
			m, err := r.copyDB(ctx, s, &f)
			if err != nil {
				s.fail(d.path+"/member/snap/db", err)
				r.recordDB(s, d.path+"/member/snap/db")
			}
			if cm == nil {
				cm = m
			}
		}
		facts = append(facts, f)
	}
	facts = append(facts, r.copySavedDBs(ctx, s)...)
	derived := r.stageReleases(ctx, s, facts)
	if !any && len(facts) == 0 {
		if live != nil || derived {
			return live
		}
		return errNothing
	}
	// The log after the databases: of a running member it must not seem to end
	// before what they hold.
	for _, d := range own {
		r.walIndex(ctx, s, d.path)
	}
	for _, d := range r.movedMembers(slices.Concat(r.paths.dataDirs, dataParents)) {
		r.walIndex(ctx, s, d)
	}
	s.json(hostfacts.EtcdFactsPath, facts)
	if cm != nil && cm.found() {
		r.configured.Store(cm)
		r.noteConfiguredDir(s, cm.yaml())
		s.add(archive.Entry{Path: kubeadmConfigPath, Treatment: archive.Redacted, Rule: "configuration, from etcd"}, cm.yaml())
	}
	return ctx.Err()
}
