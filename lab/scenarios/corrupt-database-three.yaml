about: Each of three members is damaged in another way, and there is no snapshot.
cluster: three
break:
  - run: make_ssh_key
  - node: all
    run: allow_ssh
  - lateMarker: true
  - node: all
    run: stop_etcd
  - node: cp1
    run: corrupt_database
  - node: cp2
    run: truncate --size 128K /var/lib/etcd/member/snap/db
  - node: cp3
    run: |
      for segment in /var/lib/etcd/member/wal/*.wal; do
        overwrite_in "$segment" configmaps/default/marker configmaps/default/broken
      done
      grep -qa configmaps/default/broken /var/lib/etcd/member/wal/*.wal
  - node: all
    run: start_etcd
wait:
  - node: all
    until: crashed etcd && api_down
expect:
  reason: DataCorrupt
  plan: rescue
  afterwards:
    - node: all
      run: kubectl --server "https://$HOSTNAME:6443" get configmap late-marker
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
