# Like etcd:3.6.4-0, the image has only etcd and etcdctl. containerd's restart makes its CRI read the names again.
systemctl start containerd
ctr -n k8s.io images tag --force {{.Images.etcd}}-without-etcdutl {{.Images.etcd}}
ctr -n k8s.io images rm {{.Images.etcd}}-without-etcdutl
systemctl stop containerd
