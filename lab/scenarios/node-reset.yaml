about: A control plane node was reset, and its etcd member and its Node are left.
cluster: three
break:
  - node: cp3
    run: kubeadm reset --force --skip-phases remove-etcd-member; rm -r /var/lib/etcd/member
wait:
  - until: logged etcd 'prober detected unhealthy status'
  - run: sleep 15
expect:
  reason: ControlPlaneReset
  mentions: [cp3]
  plan: finish-removal
  remains: MembersDown # two voters tolerate no loss
  afterwards:
    - run: test $(etcdctl member list | wc -l) = 2
