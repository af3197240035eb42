about: History has filled the quota of etcd as a service.
cluster: service
options:
  etcdQuota: 33554432
break:
  - run: fill_quota history
wait:
  - until: logged kube-apiserver 'database space exceeded'
expect:
  reason: NoSpaceAlarm|QuotaExceeded|HistoryNotCompacted|HotKeys
  plan: free-space
  afterwards:
    - run: test -z "$(etcdctl alarm list)"
