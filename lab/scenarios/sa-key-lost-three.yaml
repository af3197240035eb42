about: One of three nodes has lost the private service account key.
cluster: three
break:
  - run: make_ssh_key
  - node: all
    run: allow_ssh
  - node: cp2
    run: |
      rm $pki/sa.key
      kill_pod kube-apiserver
wait:
  - node: cp2
    until: |
      crashed kube-apiserver
expect:
  reason: FileUnreadable
  mentions: ["sa.key"]
  plan: restore-file
