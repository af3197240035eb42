about: A flag with a typo was added to kubeadm-config, and kubeadm wrote it into the manifest.
cluster: one
break:
  - run: |
      fetch_kubeadm_config
      arg='- {name: terminated-pod-gc-treshold, value: "100"}'
      grep -q v1beta4 $kubeadm_config || arg='  terminated-pod-gc-treshold: "100"'
      edit $kubeadm_config "/^controllerManager:/,/extraArgs:/s/extraArgs:/&\n  $arg/"
      kubeadm init phase upload-config kubeadm --config $kubeadm_config
      kubeadm init phase control-plane controller-manager --config $kubeadm_config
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
