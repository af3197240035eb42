//go:build linux

package collect

import (
	"context"
	"net"
	"net/url"
	"slices"
	"sync"

	clientv3 "go.etcd.io/etcd/client/v3"

	"coldplane/bundle/hostfacts"
)

const maxOtherKubelets = 8

// probeOtherKubelets connects to the kubelets of the other control plane nodes. A node's own probe
// does not meet its firewall, which accepts whatever comes from the loopback interface.
func (r *run) probeOtherKubelets(ctx context.Context, l ladder) []hostfacts.Target {
	if r.paths.external && len(r.paths.etcdService) == 0 {
		return nil
	}
	var wg sync.WaitGroup
	addresses := r.paths.otherKubelets(func() []string { return r.memberURLs(ctx) })
	targets := make([]hostfacts.Target, len(addresses))
	for i, address := range addresses {
		wg.Go(func() {
			targets[i] = hostfacts.Target{Name: hostfacts.TargetOtherKubelet, URL: "tcp://" + address, Rungs: []hostfacts.Rung{l.tcp(ctx, address)}}
		})
	}
	wg.Wait()
	return targets
}

// otherKubelets returns the port of this node's kubelet on the hosts of etcd's other members.
// They are taken from --initial-cluster if etcd lists none. That flag lacks those that joined later.
func (w *wiring) otherKubelets(peerURLs func() []string) (out []string) {
	i := slices.IndexFunc(w.dialed, func(d dialed) bool { return d.name == hostfacts.TargetKubelet })
	if i < 0 {
		return nil
	}
	own, port, _ := net.SplitHostPort(w.dialed[i].address)
	peers := peerURLs()
	if len(peers) == 0 {
		for _, d := range w.dialed {
			if d.name == hostfacts.TargetPeer {
				peers = append(peers, "tcp://"+d.address)
			}
		}
	}
	for _, peer := range peers {
		if u, err := url.Parse(peer); err == nil && u.Hostname() != own && !isLoopback(peer) && mayDial(u.Hostname(), port) && len(out) < maxOtherKubelets {
			out = add(out, net.JoinHostPort(u.Hostname(), port))
		}
	}
	return out
}

// memberURLs returns the peer URLs of the members that the nearest etcd knows, or none if it does not answer.
func (r *run) memberURLs(ctx context.Context) (urls []string) {
	endpoints := r.etcdEndpoints()
	if len(endpoints) == 0 {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, probeTimeout)
	defer cancel()
	c, err := r.etcdClient(ctx, endpoints[0])
	if err != nil {
		return nil
	}
	defer c.Close()
	list, err := c.MemberList(ctx, clientv3.WithSerializable())
	if err != nil {
		return nil
	}
	for _, m := range list.Members {
		urls = append(urls, m.PeerURLs...)
	}
	return urls
}
