about: The API server's key is not that of its certificate.
cluster: one
break:
  - run: |
      openssl genrsa -out $pki/apiserver.key 2048
      kill_pod kube-apiserver
wait:
  - until: crashed kube-apiserver && api_down
expect:
  reason: KeyMismatch
  mentions: ["apiserver"]
  plan: reissue
