about: A working member was removed by mistake. Its etcd exits with code 0 at every start.
cluster: three
break:
  - until: etcdctl member remove $(member_id cp2)
wait:
  - node: cp2
    until: crashed etcd
expect:
  reason: StaleMember|MemberNotAdded
  mentions: [cp2]
  plan: replace-member
