about: The kubelet was stopped and its pods are gone.
cluster: one
break:
  - run: |
      systemctl stop kubelet
      kill_pod kube-scheduler kube-controller-manager kube-apiserver etcd
      crictl rmp --all --force
wait:
  - until: api_down
expect:
  reason: KubeletDown
  plan: start-service
