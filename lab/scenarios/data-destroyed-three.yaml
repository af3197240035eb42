about: Nothing can be read of the database and write-ahead log of any of three members, and only cp1 has a snapshot.
cluster: three
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - node: all
    run: |
      stop_etcd
      destroy_data
      start_etcd
wait:
  - node: all
    until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: restore-snapshot
