about: The data of the first member was deleted. Its --initial-cluster names only itself, so it starts an empty cluster.
cluster: three
break:
  - run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
wait:
  - run: sleep 40
expect:
  reason: DataDirEmpty|ClusterSplit|RaftLogBehind|DataCorrupt
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
