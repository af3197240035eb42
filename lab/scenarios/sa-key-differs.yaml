about: One of three nodes has a service account key of its own.
cluster: three
break:
  - run: make_ssh_key
  - node: all
    run: allow_ssh
  - node: cp3
    run: |
      openssl genrsa -out $pki/sa.key 2048
      openssl pkey -pubout -in $pki/sa.key -out $pki/sa.pub
      kill_pod kube-apiserver kube-controller-manager
wait:
  - run: sleep 5
  - node: cp3
    until: |
      api_ready
expect:
  reason: ServiceAccountKeyDiffers
  plan: align-key
