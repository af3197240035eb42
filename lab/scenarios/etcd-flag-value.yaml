about: A flag of etcd has a value that it refuses.
cluster: one
break:
  - run: add_flag etcd --quota-backend-bytes=8GB
wait:
  - until: crashed etcd && api_down
expect:
  reason: InvalidFlagValue
  mentions: ["quota-backend-bytes"]
  plan: fix-flag
