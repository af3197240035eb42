about: A port range is written with a colon.
cluster: one
break:
  - run: |
      add_flag kube-apiserver --service-node-port-range=20000:32767
wait:
  - until: |
      crashed kube-apiserver
expect:
  reason: InvalidFlagValue
  mentions: ["service-node-port-range"]
  plan: fix-flag
  afterwards:
    - run: pgrep -f 'port-range=20000-32767'
