about: The cluster CA was replaced. The scheduler and the kubelet still have the old one.
cluster: one
break:
  - run: |
      fetch_kubeadm_config
      rm $pki/ca.* $pki/apiserver.* $pki/apiserver-kubelet-client.* /etc/kubernetes/{admin,super-admin,controller-manager}.conf
      kubeadm init phase certs all --config $kubeadm_config
      for user in admin super-admin controller-manager; do kubeadm init phase kubeconfig $user --config $kubeadm_config; done
      kill_pod kube-apiserver kube-controller-manager
wait:
  - until: api_ready && logged kubelet x509
expect:
  reason: CAReplaced
  mentions: [scheduler.conf, kubelet.conf]
  plan: finish-ca-replacement
