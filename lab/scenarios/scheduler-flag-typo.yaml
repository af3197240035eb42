about: A flag of the scheduler is misspelled.
cluster: one
break:
  - run: edit $manifests/kube-scheduler.yaml 's/--leader-elect=/--leader-elcet=/'
wait:
  - until: crashed kube-scheduler
expect:
  reason: UnknownFlag
  mentions: ["leader-elcet"]
  plan: fix-flag
