about: A snapshot was restored to a new directory and etcd runs on it, but kubeadm-config names the old one.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - run: |
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd-restored --bump-revision 1000000 --mark-compacted \
        --name cp1 --initial-cluster cp1=https://10.77.0.11:2380 --initial-advertise-peer-urls https://10.77.0.11:2380
      systemctl stop kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver
      kill_pod etcd
      crictl rmp --all --force
      edit $manifests/etcd.yaml 's|/var/lib/etcd$|&-restored|'
      systemctl start kubelet
wait:
  - until: healthy && settled
expect:
  reason: DataDirMismatch
  plan: align-kubeadm-config
  afterwards:
    - run: "kubectl get -n kube-system configmap kubeadm-config -o yaml | grep -x ' *dataDir: /var/lib/etcd-restored'"
