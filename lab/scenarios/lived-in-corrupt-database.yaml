about: The only member of a lived-in cluster has a corrupt database, on a disk of its own and with an image that lacks etcdutl.
cluster: one
options:
  livedIn: true
  traits: [edited-manifests, etcd-disk, host-domain, no-etcdutl, time-zone, ufw]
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
