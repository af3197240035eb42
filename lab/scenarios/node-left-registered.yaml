about: A control plane node was reset and switched off, and its Node was not deleted.
cluster: three
break:
  - node: cp3
    run: kubeadm reset --force
  - node: cp3
    powerOff: true
wait:
  - until: kubectl get node cp3 | grep NotReady
expect:
  reason: NodeLeftOver
  mentions: [cp3]
  plan: finish-removal
  remains: MembersDown # two voters tolerate no loss
