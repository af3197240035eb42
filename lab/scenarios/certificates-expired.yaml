about: Every certificate that kubeadm renews has expired.
cluster: one
break:
  - run: |
      expire_certificates
      kill_pod etcd kube-apiserver kube-controller-manager kube-scheduler
wait:
  - until: logged kube-apiserver 'certificate has expired' && api_down
expect:
  reason: CertificateExpired
  plan: renew-certificates
terminal:
  commands:
    - kubectl get nodes --request-timeout 5s
    - kubeadm certs check-expiration
  plan: renew-certificates
