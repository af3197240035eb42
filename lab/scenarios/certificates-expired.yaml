about: Every certificate that kubeadm renews has expired.
cluster: one
break:
  - run: |
      expire_certificates
      kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  # kubeadm does not issue the certificates for an external etcd, so the API server starts there.
  - until: logged kube-apiserver 'certificate has expired' && api_down || logged kube-controller-manager 'certificate has expired'
expect:
  reason: CertificateExpired
  plan: renew-certificates
terminal:
  commands:
    - kubectl get nodes --request-timeout 5s
    - kubeadm certs check-expiration
  plan: renew-certificates
