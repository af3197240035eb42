about: admin.conf was pointed at 127.0.0.1, for which kubeadm does not issue the API server's certificate.
cluster: one
break:
  - run: "sed -i 's|server: https://.*:6443|server: https://127.0.0.1:6443|' /etc/kubernetes/admin.conf"
wait:
  - until: kubectl --kubeconfig /etc/kubernetes/admin.conf get nodes 2>&1 | grep 'not 127.0.0.1'
expect:
  reason: CertificateNameMismatch
  mentions: ["127.0.0.1"]
  plan: reissue
