about: The data of the member that joined last was deleted, and it tries to rejoin under its old ID.
cluster: three
break:
  - node: cp3
    run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
wait:
  - node: cp3
    until: crashed etcd && api_down
expect:
  reason: RaftLogBehind|DataDirEmpty
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
