about: One value has changed on the disk of one of three members, which then fails its initial corruption check.
cluster: three
break:
  - run: kubectl create configmap diverging --from-literal=state=as-it-was-written
  - node: cp2
    run: |
      sleep 2
      stop_etcd
      overwrite_in_database as-it-was-written changed-on-a-disk
      start_etcd
wait:
  - node: cp2
    until: crashed etcd && api_down
expect:
  reason: DataDiverged|CorruptAlarm
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
    - node: all
      run: etcdctl get /registry/configmaps/default/diverging | grep -a as-it-was-written
