about: A member joined again as a learner, runs, and was never promoted.
cluster: three
break:
  - node: cp3
    run: stop_etcd
  - until: etcdctl member remove $(member_id cp3)
  - until: etcdctl member add cp3 --learner --peer-urls https://10.77.0.13:2380
  - node: cp3
    run: |
      rm -r /var/lib/etcd/member
      start_etcd
wait:
  - until: etcdctl member list | grep ', started, cp3, .*true$'
  - run: sleep 15
expect:
  reason: MemberNotStarted
  mentions: ["cp3"]
  plan: promote-learner
  afterwards:
    - until: test $(etcdctl member list | grep -c ', started, .*false$') = 3
