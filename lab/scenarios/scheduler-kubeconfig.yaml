about: scheduler.conf names a context that it does not have.
cluster: one
break:
  - run: |
      edit /etc/kubernetes/scheduler.conf 's/^(current-context:).*/\1 production/'
      kill_pod kube-scheduler
wait:
  - until: crashed kube-scheduler
expect:
  reason: KubeconfigInvalid
  mentions: ["scheduler.conf"]
  plan: reissue
