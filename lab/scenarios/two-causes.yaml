about: The scheduler and the controller manager each have a misspelled flag. Each cause gets a plan.
cluster: one
break:
  - run: |
      edit $manifests/kube-scheduler.yaml 's/--leader-elect=true/--leader-elcet=true/'
      edit $manifests/kube-controller-manager.yaml 's/--leader-elect=true/--leader-eletc=true/'
wait:
  - until: crashed kube-scheduler && crashed kube-controller-manager
expect:
  reason: UnknownFlag
  plan: fix-flag
