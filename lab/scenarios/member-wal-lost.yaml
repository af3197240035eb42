about: One of three members has lost its write-ahead log.
cluster: three
break:
  - node: cp2
    run: |
      stop_etcd
      rm -r /var/lib/etcd/member/wal
      start_etcd
wait:
  - node: cp2
    until: crashed etcd && api_down
expect:
  reason: DataDirEmpty|DataCorrupt
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
