package cluster

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"coldplane/lab/internal/cache"
	"coldplane/lab/internal/node"
)

// join is run on cp1 and prints the command that joins another control plane node.
const join = `
key=$(kubeadm certs certificate-key)
(echo "certificateKey: $key"; cat /tmp/kubeadm.yaml) >/tmp/upload.yaml
kubeadm init phase upload-certs --upload-certs --config /tmp/upload.yaml
echo "$(kubeadm token create --print-join-command) --control-plane --certificate-key $key --ignore-preflight-errors=all" >$shared/join`

// These scripts stop a cluster, one after the other and on all nodes. They leave no lease
// to wait for at the next start, and no log or container that would look like an incident.
var shutdown = []string{`
systemctl stop kubelet
kill_pod kube-controller-manager kube-scheduler`, `
[ $HOSTNAME = cp1 ] || exit 0
kubectl delete -n kube-system leases,secrets --all
kubectl delete -n kube-system pods --all --force
kubectl delete --raw /api/v1/namespaces/kube-system/events >/dev/null`, `
kill_pod kube-apiserver`, `
[ ! -e /etc/etcd.env ] || systemctl stop etcd
crictl ps -q | xargs -r crictl stop --timeout 10
crictl rmp --all --force
systemctl stop containerd`}

const tidy = `rm -rf /var/log/{pods,containers,journal}/* /var/lib/kubelet/pods/* /tmp/* /root/.kube /usr/local/bin/*`

// template returns the directory that has a directory with the disk of each node.
func (c *Cluster) template(ctx context.Context, kind Kind, store imageStore) (string, error) {
	contents, err := c.settings.nodeFiles()
	if err != nil {
		return "", err
	}
	// The month is part of the key because certificates age.
	key := cache.Key(contents, store, shutdown, time.Now().Format("2006-01"))
	if c.settings.LivedIn {
		key = "lived-in-" + cache.Key(key, prepareLivedIn, holdBack)
	}
	if c.settings.Customized() {
		key = "customized-" + cache.Key(key, encryptionConfig, addManualFlags)
	}
	if c.settings.External {
		member := c.settings
		member.Node = member.EtcdMembers()[0]
		if contents, err = member.nodeFiles(); err != nil {
			return "", err
		}
		key += cache.Key(contents)
	}
	return cache.Dir(ctx, fmt.Sprintf("templates/%s-%s-%s", c.settings.Version, kind, key), func(dir string) (err error) {
		fresh := &Cluster{settings: c.settings, next: c.next}
		defer func() { err = errors.Join(err, fresh.Close()) }()
		if err := fresh.create(ctx, store); err != nil {
			return err
		}
		return fresh.save(ctx, dir)
	})
}

func writeFiles(n *node.Node, s settings) error {
	contents, err := s.on(n).nodeFiles()
	for path, content := range contents {
		err = errors.Join(err, n.WriteFile(path, content))
	}
	return err
}

// create makes a cluster from nothing.
func (c *Cluster) create(ctx context.Context, store imageStore) error {
	if err := c.assemble(ctx, store, func(string) string { return store.disk() }); err != nil {
		return err
	}
	err := c.EachWithWorkers(func(n *node.Node) error {
		if err := writeFiles(n, c.settings); err != nil {
			return err
		}
		if err := c.powerOn(ctx, n); err != nil {
			return err
		}
		if n.Name == EtcdNode {
			return run(ctx, n, "rm -r "+containerdRoot)
		}
		if c.settings.LivedIn {
			if err := run(ctx, n, prepareLivedIn); err != nil {
				return err
			}
		}
		return run(ctx, n, "systemctl enable --now containerd; systemctl enable kubelet")
	})
	if err != nil {
		return err
	}
	first := c.Nodes[0]
	if c.settings.Service {
		if err := c.startEtcdService(ctx); err != nil {
			return err
		}
	}
	if err := c.writeEncryptionKey(ctx); err != nil {
		return err
	}
	if err := run(ctx, first, "kubeadm init --config /tmp/kubeadm.yaml"); err != nil {
		return err
	}
	for _, n := range c.Nodes[1:] {
		if err := run(ctx, first, join); err != nil {
			return err
		}
		if err := run(ctx, n, "eval \"$(<$shared/join)\" "+c.settings.on(n).joinFlags()+" "+c.settings.patchFlags()); err != nil {
			return err
		}
	}
	if err := c.joinWorkers(ctx); err != nil {
		return err
	}
	return c.awaitSettled(ctx)
}

// startEtcdService hands out etcd's certificates and starts its members.
func (c *Cluster) startEtcdService(ctx context.Context) error {
	if err := run(ctx, c.Nodes[0], "bash -e /tmp/etcd-certificates.sh; cp -a /etc/ssl/etcd $shared/"); err != nil {
		return err
	}
	return each(slices.Concat(c.Nodes, c.EtcdNodes), func(n *node.Node) error {
		then := "rm /etc/ssl/etcd/ssl/{member-*,ca-key.pem}"
		if c.settings.runsEtcdService(n.Name) {
			then = "systemctl enable --now etcd"
		}
		return run(ctx, n, "mkdir -p /etc/ssl; cp -an $shared/etcd /etc/ssl/; "+then)
	})
}

// save stops the cluster and copies its disks into dir.
func (c *Cluster) save(ctx context.Context, dir string) error {
	scripts := slices.Clone(shutdown)
	if c.settings.Customized() {
		scripts = append(scripts, addManualFlags)
	}
	scripts = append(scripts, tidy)
	if c.settings.LivedIn {
		scripts = append(scripts, holdBack)
	}
	for _, script := range scripts {
		err := each(slices.Concat(c.Nodes, c.Workers), func(n *node.Node) error { return run(ctx, n, "HOSTNAME="+n.Name+"\n"+script) })
		if err != nil {
			return err
		}
	}
	if err := each(c.EtcdNodes, func(n *node.Node) error { return run(ctx, n, "systemctl stop etcd; "+tidy) }); err != nil {
		return err
	}
	return c.EachWithWorkers(func(n *node.Node) error {
		if err := n.PowerOff(); err != nil {
			return err
		}
		return n.Save(ctx, "/", filepath.Join(dir, n.Name))
	})
}

func (c *Cluster) runOnAll(ctx context.Context, script string) error {
	return c.Each(func(n *node.Node) error { return run(ctx, n, script) })
}

func run(ctx context.Context, n *node.Node, script string) error {
	_, err := n.Run(ctx, Script(script))
	return withJournal(ctx, n, err)
}
