about: After an empty start, the node has the right snapshot, an older one that was copied there later, and one of the empty cluster.
cluster: one
break:
  - run: |
      etcdctl snapshot save /tmp/older.db
      kubectl create configmap between
      sleep 5
      etcdctl snapshot save /tmp/good.db
  - lateMarker: true
  - run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
      kill_pod kube-apiserver
wait:
  - until: etcdctl get --keys-only --prefix /registry/leases/ | grep leases
  - run: |
      etcdctl snapshot save /tmp/empty.db
      cp /tmp/good.db /var/backups/
      for name in empty older; do gzip < /tmp/$name.db > /var/backups/$name.db.gz; done
      sleep 15
expect:
  reason: DataDirEmpty
  plan: restore-snapshot
  afterwards:
    - run: kubectl get configmap between
