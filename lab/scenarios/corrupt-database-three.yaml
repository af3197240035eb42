about: The databases of all three members are corrupt, and only cp1 has a snapshot.
cluster: three
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - node: all
    run: |
      stop_etcd
      corrupt_database
      start_etcd
wait:
  - node: all
    until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: restore-snapshot
