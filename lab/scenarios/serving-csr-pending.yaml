about: Nobody approves the request of a kubelet for its serving certificate.
cluster: one
break:
  - run: |
      echo 'serverTLSBootstrap: true' >>/var/lib/kubelet/config.yaml
      rm /var/lib/kubelet/pki/kubelet.{crt,key}
      systemctl restart kubelet
wait:
  - until: |
      kubectl get csr | grep Pending
  - until: kubectl get --raw /api/v1/nodes/cp1/proxy/healthz 2>&1 | grep tls
  - run: sleep 40
expect:
  reason: InvalidCertificate
  plan: approve-csrs
  afterwards:
    - until: kubectl get --raw /api/v1/nodes/cp1/proxy/healthz
