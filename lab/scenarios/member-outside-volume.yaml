about: On one of three nodes, --data-dir was changed to a directory that no volume mounts.
cluster: three
break:
  - node: cp3
    run: edit $manifests/etcd.yaml 's|--data-dir=/var/lib/etcd|&-new|'
wait:
  - node: cp3
    until: logged etcd etcd-new
  - run: sleep 20
expect:
  reason: DataOutsideHostPath
  plan: replace-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
