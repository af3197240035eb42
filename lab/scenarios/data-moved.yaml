about: etcd's data was moved, and its manifest was not changed.
cluster: one
break:
  - run: |
      stop_etcd
      mkdir -p /data/etcd
      mv /var/lib/etcd/member /data/etcd/
      start_etcd
      kill_pod kube-apiserver
wait:
  - until: api_ready
expect:
  reason: DataDirEmpty
  mentions: [/data/etcd]
  plan: return-data
