about: A flag of etcd has a value that it refuses, on all three nodes. The first that is corrected has no quorum.
cluster: three
break:
  - node: all
    run: add_flag etcd --quota-backend-bytes=8GB
wait:
  - node: all
    until: crashed etcd
expect:
  reason: InvalidFlagValue
  mentions: ["quota-backend-bytes"]
  plan: fix-flag
