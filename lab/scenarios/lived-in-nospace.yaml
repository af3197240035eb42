about: etcd of a lived-in cluster with IPv6 first is over its quota.
cluster: one
options:
  livedIn: true
  traits: [containerd-default, edited-manifests, ipv6-first]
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
