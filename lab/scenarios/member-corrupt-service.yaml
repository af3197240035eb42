about: One of three members that run as services has a corrupt database.
cluster: service-three
break:
  - node: cp2
    run: |
      stop_etcd
      corrupt_database
      start_etcd
wait:
  - node: cp2
    until: logged etcd 'Failed with result'
expect:
  reason: DataCorrupt
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
