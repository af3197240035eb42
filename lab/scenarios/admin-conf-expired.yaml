about: Only admin.conf has expired, which needs no restart.
cluster: one
break:
  - run: |
      lab expire /etc/kubernetes/admin.conf
      install -D -m 600 $KUBECONFIG /root/.kube/config
      crictl ps -q --name '^etcd$' >/root/etcd-container
wait:
  - until: '! kubectl get nodes'
expect:
  reason: CertificateExpired
  plan: renew-certificates
  afterwards:
    - run: kubectl --kubeconfig /root/.kube/config get nodes
    - run: crictl ps -q --name '^etcd$' | cmp - /root/etcd-container
