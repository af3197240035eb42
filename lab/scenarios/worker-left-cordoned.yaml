about: The only worker was drained, and never uncordoned.
cluster: one
options:
  livedIn: true
break:
  - run: kubectl drain w1 --ignore-daemonsets --force --delete-emptydir-data --grace-period 1
wait:
  - run: sleep 55
expect:
  reason: PodsNotScheduled
  plan: uncordon
