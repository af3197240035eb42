about: The CA certificate is empty.
cluster: one
break:
  - run: |
      truncate -s 0 $pki/ca.crt
      kill_pod kube-apiserver
wait:
  - until: |
      crashed kube-apiserver
expect:
  reason: FileUnreadable|KeyMismatch
  mentions: ["ca.crt"]
  plan: restore-file
