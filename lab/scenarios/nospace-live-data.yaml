about: Objects that exist have filled etcd's quota, so compaction frees nothing.
cluster: one
options:
  etcdQuota: 33554432
break:
  - run: fill_quota live
wait:
  - until: logged kube-apiserver 'database space exceeded'
expect:
  reason: NoSpaceAlarm|QuotaExceeded|FilledByType|OversizedObjects
  mentions: [ConfigMap objects in namespace default, written by kubectl-create]
  plan: free-space
  afterwards:
    - run: test -z "$(etcdctl alarm list)"
