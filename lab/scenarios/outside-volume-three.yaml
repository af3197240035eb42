about: On three nodes, --data-dir was changed to a directory that no volume mounts and that does not exist.
cluster: three
break:
  - node: all
    run: edit $manifests/etcd.yaml 's|--data-dir=/var/lib/etcd|&-new|'
wait:
  - node: all
    until: logged etcd etcd-new
  - run: sleep 20
expect:
  reason: DataOutsideHostPath
  plan: restore-database
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
