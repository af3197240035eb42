about: The replacement of a member got no further than stopping and removing it.
cluster: three
break:
  - node: cp2
    run: mv $manifests/etcd.yaml /root/
  - node: cp2
    until: stopped etcd
  - until: etcdctl member remove $(member_id cp2)
  - node: cp2
    run: mv /var/lib/etcd/member /root/old-member
wait:
  - run: sleep 15
expect:
  reason: MemberNotAdded
  mentions: [cp2]
  plan: replace-member
