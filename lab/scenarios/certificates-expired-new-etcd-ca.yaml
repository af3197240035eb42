about: All certificates expired. The operator gave etcd a new CA, and renewed only apiserver.crt and admin.conf.
cluster: one
break:
  - run: |
      fetch_kubeadm_config
      expire_certificates
      mv $pki/etcd /root/etcd-pki
      for name in ca server peer healthcheck-client; do kubeadm init phase certs etcd-$name --config $kubeadm_config; done
      kubeadm certs renew apiserver --config $kubeadm_config
      kubeadm certs renew admin.conf --config $kubeadm_config
      kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  - until: etcdctl endpoint health && crashed kube-apiserver && api_down
expect:
  reason: CertificateExpired
  plan: renew-certificates
  afterwards:
    - run: openssl verify -CAfile $pki/etcd/ca.crt $pki/apiserver-etcd-client.crt
