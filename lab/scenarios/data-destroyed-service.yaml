about: Nothing can be read of the database and write-ahead log of etcd as a service, and there is a snapshot.
cluster: service
break:
  - run: etcdctl snapshot save /var/backups/etcd-snapshot.db
  - lateMarker: true
  - run: |
      stop_etcd
      destroy_data
      start_etcd
wait:
  - until: logged etcd 'Failed with result' && api_down
expect:
  reason: DataCorrupt
  plan: restore-snapshot
