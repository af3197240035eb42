about: The service account key was replaced at once, and the pods that call the API were not restarted.
cluster: one
options:
  livedIn: true
break:
  - run: |
      openssl genrsa -out $pki/sa.key 2048
      openssl rsa -in $pki/sa.key -pubout -out $pki/sa.pub
      kill_pod kube-apiserver kube-controller-manager
wait:
  - until: logged kube-apiserver 'invalid signature'
  - run: sleep 75
expect:
  reason: KeyRotated
  plan: renew-tokens
