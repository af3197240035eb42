about: History has filled the quota of an etcd whose data is not in /var/lib/etcd.
cluster: one
options:
  etcdQuota: 33554432
  etcdDataDir: /data/etcd
break:
  - run: fill_quota history
wait:
  - until: logged kube-apiserver 'database space exceeded'
expect:
  reason: NoSpaceAlarm|QuotaExceeded|HistoryNotCompacted|HotKeys
  plan: free-space
  afterwards:
    - run: test -z "$(etcdctl alarm list)"
