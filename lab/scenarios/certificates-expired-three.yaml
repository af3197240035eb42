about: Every certificate that kubeadm renews has expired, on all three nodes.
cluster: three
break:
  - node: all
    run: |
      lab expire $pki/{apiserver*,front-proxy-client,etcd/server,etcd/peer,etcd/healthcheck-client}.crt
      lab expire /etc/kubernetes/{*admin,controller-manager,scheduler}.conf
      kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  - node: all
    until: logged etcd 'certificate has expired' && crashed kube-apiserver
expect:
  reason: CertificateExpired
  plan: renew-certificates
