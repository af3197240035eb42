about: The only member's data was deleted, so it has started an empty cluster. There is a snapshot.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
wait:
  - until: etcdctl endpoint health
  - run: sleep 15
expect:
  reason: DataDirEmpty
  plan: restore-snapshot
