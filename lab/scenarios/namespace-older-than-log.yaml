about: A namespace with 100 ConfigMaps was deleted after etcd had purged their creation from its log. The transcript says how many can still be recovered.
cluster: service
break:
  - run: |
      create_configmaps default busy
      kubectl create namespace shop
      create_configmaps shop lost
      etcdctl snapshot save /var/backups/etcd-snapshot.db
  - run: purge_log
  - until: kubectl get --raw /readyz
  - run: |
      churn 1
      test -z "$(grep -rl value-of-lost /var/lib/etcd/member/wal)"
      kubectl delete namespace shop --timeout 3m
  - lateMarker: true
expect:
  reason: NamespaceDeleted
  advice:
    - run: accounted_for "the deletion"
    - run: |
        compact
        accounted_for "a compaction"
    - run: |
        churn 1
        accounted_for "1,000 writes"
    - run: |
        churn 9
        accounted_for "10,000 writes"
