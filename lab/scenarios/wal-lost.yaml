about: The only member has lost its write-ahead log. Its database is intact and newer than the snapshot.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - run: kubectl create configmap after-the-snapshot
  - run: |
      stop_etcd
      rm -r /var/lib/etcd/member/wal
      start_etcd
wait:
  - run: sleep 45
expect:
  reason: DataDirEmpty|DataCorrupt
  plan: restore-database
  afterwards:
    - run: kubectl get configmap after-the-snapshot
