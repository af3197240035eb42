about: A member was added again, and its --initial-cluster leaves out one of the others.
cluster: three
break:
  - node: cp3
    run: |
      stop_etcd
      rm -r /var/lib/etcd/member
  - run: etcdctl member remove $(member_id cp3)
  - until: etcdctl member add cp3 --peer-urls https://10.77.0.13:2380
  - run: member_id 10.77.0.13 > $shared/added
  - node: cp3
    run: |
      edit $manifests/etcd.yaml 's|(--initial-cluster=).*|\1cp1=https://10.77.0.11:2380,cp3=https://10.77.0.13:2380|'
      start_etcd
wait:
  - node: cp3
    until: logged etcd 'member count is unequal' && crashed etcd && api_down
expect:
  reason: MemberNotStarted|MemberMismatch
  mentions: ["initial-cluster"]
  plan: join-member
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
    - run: test $(member_id cp3) = $(cat $shared/added)
