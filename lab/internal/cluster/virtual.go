package cluster

import (
	"context"
	"errors"
	"os"
	"path/filepath"

	"coldplane/lab/internal/cache"
	"coldplane/lab/internal/command"
	"coldplane/lab/internal/node"
	"coldplane/lab/internal/vm"
)

// The virtual machine takes over the cluster of the template "one", because kubeadm init is slow on an emulated processor.
const (
	// realKubelet is a sed script that takes back what a node of namespaces needs.
	realKubelet = `'s/cgroupfs/systemd/; /failSwapOn\|failCgroupV1\|oomScoreAdj\|fileCheckFrequency\|syncFrequency/d'`

	// copyTemplate takes the target, the template's disk, the images, and the programs of Kubernetes, etcd and crictl.
	copyTemplate = `
mkdir -p "$0"/{usr/bin,opt/lab}
cd "$1"
cp -a --parents etc/{kubernetes,containerd,cni,crictl.yaml,hosts,resolv.conf,systemd/system/kubelet.service*} var/lib/{etcd,kubelet,containerd} "$0"
cd "$0"
cp -aT "$2" .
cp "$3"/{kubeadm,kubelet,kubectl} "$5" usr/bin/
cp -rL "$4" opt/lab/etcd
sed -i ` + realKubelet + ` var/lib/kubelet/config.yaml
sed -i s/RestartSec=3/RestartSec=10/ etc/systemd/system/kubelet.service
sed -i '/restrict_oom\|disable_apparmor/d' etc/containerd/config.toml
runc='plugins."io.containerd.grpc.v1.cri".containerd.runtimes.runc'
printf '%s\n' "[$runc]" '  runtime_type = "io.containerd.runc.v2"' "[$runc.options]" '  SystemdCgroup = true' >>etc/containerd/config.toml`

	mountShared = `
mount --mkdir -t 9p -o trans=virtio,msize=512000 shared /run/lab/shared
ln -sft /run/lab shared/functions.sh /opt/lab/etcd`

	firstBoot = `
systemctl is-system-running --wait || true
vgcreate data /dev/vdb
lvcreate -qy -n etcd -L 8G data
mkfs.xfs -q /dev/data/etcd
echo '/dev/mapper/data-etcd /var/lib/etcd xfs defaults 0 0' >>/etc/fstab
mv /var/lib/etcd/member $manifests/kube-{controller-manager,scheduler}.yaml /root/
mount /var/lib/etcd
chmod 700 /var/lib/etcd
mv /root/member /var/lib/etcd/
systemctl enable --now kubelet
within 300 api_ready
mv /root/kube-*.yaml $manifests/
kubectl -n kube-system get configmap kubelet-config -o yaml | sed ` + realKubelet + ` | kubectl replace -f -
sleep 20`
)

// startVirtual resumes a copy of the virtual machine, which is booted only once.
func (c *Cluster) startVirtual(ctx context.Context, store imageStore, disks, coldplane string) error {
	image, err := vm.Image(ctx, cache.Key(disks, copyTemplate), func(dir string) error {
		return command.Run(ctx, "bash", "-ec", copyTemplate, dir, filepath.Join(disks, "cp1"), store.shared(), c.settings.Kubernetes, c.settings.Etcd, c.settings.Crictl)
	})
	if err != nil {
		return err
	}
	if c.site, err = node.NewSite(ctx); err != nil {
		return err
	}
	m := &vm.Machine{Image: image, Dir: c.site.Dir, Shared: c.Shared(""), OnStart: mountShared}
	n := c.site.AddMachine(c.settings.Node.Name, m)
	c.Nodes = []*node.Node{n}
	self, err := os.Executable()
	if err != nil {
		return err
	}
	err = errors.Join(os.Mkdir(m.Shared, 0o755), os.WriteFile(c.Shared("functions.sh"), []byte(functions), 0o644), command.Run(ctx, "cp", coldplane, c.Shared("coldplane")),
		command.Run(ctx, "cp", self, c.Shared("lab")))
	if err != nil {
		return err
	}
	suspended, err := cache.Dir(ctx, "vm/suspended-"+cache.Key(image, firstBoot, vm.Emulated()), func(dir string) error { return c.bootOnce(ctx, n, dir) })
	if err != nil {
		return err
	}
	if err := m.Resume(ctx, suspended); err != nil {
		return err
	}
	return run(ctx, n, "install $shared/coldplane /usr/local/bin/; sync")
}

func (c *Cluster) bootOnce(ctx context.Context, n *node.Node, dir string) error {
	if err := n.Machine.CreateDisks(ctx); err != nil {
		return err
	}
	if err := n.PowerOn(ctx); err != nil {
		return err
	}
	if err := run(ctx, n, firstBoot); err != nil {
		return err
	}
	if err := c.awaitSettled(ctx); err != nil {
		return err
	}
	if err := run(ctx, n, "sync; umount $shared"); err != nil {
		return err
	}
	return n.Machine.Suspend(ctx, dir)
}
