about: The kubelet's config.yaml was deleted and no container runs, as after a reboot.
cluster: one
break:
  - run: |
      rm /var/lib/kubelet/config.yaml
      systemctl restart kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver etcd
      crictl rmp --all --force
wait:
  - until: api_down && logged kubelet 'failed to load [Kk]ubelet config file'
expect:
  reason: KubeletDown|FileUnreadable
  mentions: ["config.yaml"]
  plan: kubelet-config
