about: A flag with a typo was added to kubeadm-config, and kubeadm wrote it into the manifest.
cluster: one
break:
  - run: |
      coldplane kubeadm-config / --set-arg kube-controller-manager:terminated-pod-gc-treshold=100 --out /tmp/typo.yaml
      kubeadm init phase upload-config kubeadm --config /tmp/typo.yaml
      kubeadm init phase control-plane controller-manager --config /tmp/typo.yaml
      rm /tmp/typo.yaml
wait:
  - until: crashed kube-controller-manager
expect:
  reason: UnknownFlag
  mentions: ["terminated-pod-gc-treshold"]
  plan: fix-flag
  afterwards:
    - run: |
        kubectl get -n kube-system configmap kubeadm-config -o yaml >/tmp/stored
        grep terminated-pod-gc-threshold /tmp/stored
        test -z "$(grep treshold /tmp/stored)"
