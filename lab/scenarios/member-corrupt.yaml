about: One of three members has a corrupt database.
cluster: three
break:
  - node: cp2
    run: |
      stop_etcd
      corrupt_database
      start_etcd
wait:
  - node: cp2
    until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
