about: The ClusterRoleBinding of kube-scheduler is deleted.
cluster: one
break:
  - run: |
      kubectl delete clusterrolebinding system:kube-scheduler
      kill_pod kube-scheduler
wait:
  - until: |
      logged kube-scheduler 'cannot list resource \\?"pods'
  - run: sleep 40
expect:
  reason: Forbidden
  mentions: ["system:kube-scheduler"]
  plan: restore-binding
  afterwards:
    - run: kubectl get clusterrolebinding system:kube-scheduler
