about: ca.crt was overwritten with the certificate of another CA.
cluster: one
break:
  - run: |
      cp $pki/front-proxy-ca.crt $pki/ca.crt
      kill_pod kube-apiserver kube-controller-manager
wait:
  - until: crashed kube-controller-manager || logged kube-controller-manager 'Unauthorized|private key does not match'
expect:
  reason: KeyMismatch
  plan: restore-file
