about: admin.conf was pointed at localhost, for which kubeadm does not issue the API server's certificate.
cluster: one
break:
  - run: "sed -i 's|server: https://.*:6443|server: https://localhost:6443|' /etc/kubernetes/admin.conf"
wait:
  - until: kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes 2>&1 | grep 'not localhost'
expect:
  reason: CertificateNameMismatch
  mentions: ["localhost"]
  plan: reissue
