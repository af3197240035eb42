about: The ClusterRoleBinding of admin.conf is deleted.
cluster: one
break:
  - run: |
      kubectl delete clusterrolebinding kubeadm:cluster-admins
wait:
  - until: |
      kubectl get nodes 2>&1 | grep Forbidden
expect:
  reason: Forbidden
  mentions: ["kubeadm:cluster-admins"]
  plan: restore-binding
