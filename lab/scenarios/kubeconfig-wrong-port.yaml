about: The kubeconfig of kube-scheduler names a port where nothing listens.
cluster: one
break:
  - run: |
      edit /etc/kubernetes/scheduler.conf '/server:/s/:6443/:6444/'
      kill_pod kube-scheduler
wait:
  - until: |
      logged kube-scheduler '6444.*connection refused'
  - run: sleep 30
expect:
  reason: WrongEndpoint
  mentions: ["6444"]
  plan: fix-address
