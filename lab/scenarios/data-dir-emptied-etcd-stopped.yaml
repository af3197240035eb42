about: After an empty start, the operator has stopped etcd by moving its manifest away. There is a snapshot.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
      kill_pod kube-apiserver
  - until: etcdctl get --keys-only /registry/namespaces/kube-system | grep kube-system
  - run: mv /etc/kubernetes/manifests/etcd.yaml /root/
wait:
  - until: stopped etcd
  - run: sleep 15
expect:
  reason: DataDirEmpty|ManifestInvalid
  plan: restore-snapshot
