about: The only member's database is corrupt, and the node has booted since, so its kubelet has never reached an API server.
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
reboot: true
expect:
  reason: DataCorrupt
  plan: rescue
  afterwards:
    - run: kubectl get configmap late-marker
