about: Nothing can be read of the only member's database and write-ahead log, and there is a snapshot.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      destroy_data
      start_etcd
wait:
  - until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: restore-snapshot
