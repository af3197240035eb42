about: One value has changed on the disk of a running member, and the periodic check has raised the CORRUPT alarm.
cluster: three
break:
  - run: kubectl create configmap diverging --from-literal=state=as-it-was-written
  - node: all
    run: replacing etcd add_flag etcd --corrupt-check-time=10s
  - node: all
    until: healthy
  - node: cp2
    run: overwrite_in_database as-it-was-written changed-on-a-disk
wait:
  - until: etcdctl alarm list | grep CORRUPT
expect:
  reason: DataDiverged|CorruptAlarm
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
    - node: all
      run: etcdctl get /registry/configmaps/default/diverging | grep -a as-it-was-written
