about: The kubelet's config.yaml was deleted on a node with kubeadm patches.
cluster: one
break:
  - run: |
      mkdir -p /etc/kubernetes/patches
      echo 'maxPods: 77' > /etc/kubernetes/patches/kubeletconfiguration.yaml
      kubeadm upgrade node phase kubelet-config --patches /etc/kubernetes/patches
  - baseline: true
  - run: |
      rm /var/lib/kubelet/config.yaml
      systemctl restart kubelet
wait:
  - until: logged kubelet 'failed to load [Kk]ubelet config file'
expect:
  reason: KubeletDown|FileUnreadable|InvalidConfigFile
  plan: kubelet-config
  afterwards:
    - run: "grep 'maxPods: 77' /var/lib/kubelet/config.yaml"
