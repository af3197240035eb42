about: The database of etcd as a service is corrupt, and there is an older snapshot.
cluster: service
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      corrupt_database
      start_etcd
wait:
  - until: logged etcd 'Failed with result' && api_down
expect:
  reason: DataCorrupt
  plan: rescue
  afterwards:
    - run: kubectl get configmap late-marker
