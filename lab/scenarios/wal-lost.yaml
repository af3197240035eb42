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
    # The request with which the plan confirms the fault must succeed on a member that works.
    - run: curl -fsk -m 10 --cert $pki/etcd/server.crt --key $pki/etcd/server.key https://127.0.0.1:2379/health
