about: Every certificate that kubeadm renews has expired, on all three nodes.
cluster: three
break:
  - node: all
    run: |
      expire_certificates
      kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  - node: all
    until: logged etcd 'certificate has expired' && crashed kube-apiserver
expect:
  reason: CertificateExpired
  plan: renew-certificates
