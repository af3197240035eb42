about: The only member was restored without its name and its peer URL.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - run: |
      systemctl stop kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver
      kill_pod etcd
      crictl rmp --all --force
      rm -r /var/lib/etcd
      etcdutl snapshot restore /var/backups/etcd-snapshot.db --data-dir /var/lib/etcd --bump-revision 1000000 --mark-compacted
      systemctl start kubelet
wait:
  - until: healthy && settled
  - run: sleep 40 # until the leases have new holders
expect:
  reason: RestoredWithDefaultIdentity
  plan: update-peer-url
  afterwards:
    - run: etcdctl member list | grep https://10.77.0.11:2380
