about: The only member's database is corrupt, and there is an older snapshot.
cluster: one
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      corrupt_database
      start_etcd
wait:
  - until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: rescue
  afterwards:
    - run: kubectl get configmap late-marker
