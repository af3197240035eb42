about: etcd is stopped by a signal.
cluster: one
break:
  - run: |
      pkill -STOP -x etcd
wait:
  - until: |
      api_down
expect:
  reason: Stopped
  mentions: ["etcd"]
  plan: resume-process
