about: The data of the second member was deleted. Its --initial-cluster is from before the third joined.
cluster: three
break:
  - node: cp2
    run: |
      stop_etcd
      rm -r /var/lib/etcd/member
      start_etcd
wait:
  - node: cp2
    until: crashed etcd && api_down
expect:
  reason: DataDirEmpty
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
