about: A fourth member was added and never started.
cluster: three
break:
  - until: etcdctl member add cp4 --peer-urls https://10.77.0.14:2380
wait:
  - run: sleep 120 # until then the join may still be going on
  - until: logged etcd 'prober detected unhealthy status'
  - run: |
      sleep 120 # until then, a join may be going on
expect:
  reason: MemberNotStarted
  plan: remove-member
  afterwards:
    - run: test $(etcdctl member list | wc -l) = 3
